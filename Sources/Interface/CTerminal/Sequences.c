// Parses the escape sequences that ncurses doesn't recognize, whose letters would otherwise arrive as key
// presses and trigger commands. It decodes mouse reports, bracketed pastes and common keys regardless of
// TERM, and discards everything else.
#include "Internal.h"
#include <stdlib.h>
#include <string.h>

typedef enum {
  GROUND,           // not in a sequence
  CONTROL_SEQUENCE, // after ESC [
  SINGLE_SHIFT,     // after ESC O
  STRING,           // in a control string, such as OSC or DCS
  STRING_ESCAPE,    // after an ESC inside a control string
  X10_MOUSE,        // after ESC [ M
  PASTE,            // in a bracketed paste
} sequence_state;

enum { max_gap_ms = 100 }; // a longer pause between bytes abandons the sequence
static sequence_state state;
static char parameters[24];
static size_t parameter_count;
static int64_t last_byte_time;

static const char paste_terminator[] = "\033[201~";
static size_t terminator_matched; // how many characters of the terminator have arrived
static uint32_t *paste_buffer;
static size_t paste_length;
static size_t paste_capacity;

static const ct_event no_event = {.kind = CT_NO_EVENT};

static ct_event key_event(ct_key code) {
  return (ct_event){.kind = code == CT_NO_KEY ? CT_NO_EVENT : CT_KEY, .code = code};
}

static ct_key key_for_final_byte(char final) {
  switch (final) {
  case 'A': return CT_UP;
  case 'B': return CT_DOWN;
  case 'C': return CT_RIGHT;
  case 'D': return CT_LEFT;
  case 'F': return CT_END;
  case 'H': return CT_HOME;
  case 'M': return state == SINGLE_SHIFT ? CT_ENTER : CT_NO_KEY;
  case 'P': case 'Q': case 'R': case 'S':
    return state == SINGLE_SHIFT ? CT_FUNCTION + 1 + (ct_key)(final - 'P') : CT_NO_KEY;
  case 'Z': return CT_BACK_TAB;
  default: return CT_NO_KEY;
  }
}

uint32_t ct_keypad_character(wint_t final) {
  if (final == 'X') return '=';
  // The final bytes j to y stand for * + , - . / and the ten digits, in ASCII order.
  return final >= 'j' && final <= 'y' ? final - 'j' + '*' : 0;
}

/// Decodes `ESC O final`.
static ct_event parse_single_shift(wint_t final) {
  uint32_t character = ct_keypad_character(final);
  if (character) return (ct_event){.kind = CT_CHARACTER, .code = character};
  return key_event(final < 0x80 ? key_for_final_byte((char)final) : CT_NO_KEY);
}

/// Decodes the number in `ESC [ number ~`.
static ct_key key_for_number(int number) {
  switch (number) {
  case 1: case 7: return CT_HOME;
  case 3: return CT_DELETE;
  case 4: case 8: return CT_END;
  case 5: return CT_PAGE_UP;
  case 6: return CT_PAGE_DOWN;
  case 11: case 12: case 13: case 14: case 15: return CT_FUNCTION + (ct_key)(number - 10);
  case 17: case 18: case 19: case 20: case 21: return CT_FUNCTION + (ct_key)(number - 11);
  case 23: case 24: return CT_FUNCTION + (ct_key)(number - 12);
  default: return CT_NO_KEY;
  }
}

/// Builds a mouse event. `button` uses xterm's encoding, and `column` and `row` are one-based.
static ct_event mouse_event(long button, bool is_release, long column, long row) {
  enum { modifiers = 4 | 8 | 16, motion = 32, wheel = 64, max_coordinate = 10000 };
  ct_mouse_action action;
  switch (button & ~(long)modifiers) {
  case 0: action = is_release ? CT_RELEASE : CT_PRESS; break;
  case motion: action = CT_DRAG; break;
  case wheel: action = CT_WHEEL_UP; break;
  case wheel + 1: action = CT_WHEEL_DOWN; break;
  default: return no_event;
  }
  if (column < 1 || row < 1 || column > max_coordinate || row > max_coordinate) return no_event;
  return (ct_event){CT_MOUSE, action, (int32_t)column - 1, (int32_t)row - 1};
}

/// Parses the parameters of an SGR mouse report, `<button;column;row`. The final byte is m for a release, and
/// M otherwise.
static ct_event parse_sgr_mouse(bool is_release) {
  char *end = parameters;
  long values[3];
  for (int i = 0; i < 3; i++) {
    if (*end != (i == 0 ? '<' : ';')) return no_event;
    values[i] = strtol(end + 1, &end, 10);
  }
  return *end == 0 ? mouse_event(values[0], is_release, values[1], values[2]) : no_event;
}

/// Parses an X10 mouse report: three bytes, each offset by 32. It can't go past column 95, but some terminals
/// support nothing else.
static ct_event parse_x10_mouse(void) {
  long button = parameters[0] - 32;
  bool is_release = (button & ~28L) == 3; // X10 doesn't say which button was released
  return mouse_event(is_release ? 0 : button, is_release, parameters[1] - 32, parameters[2] - 32);
}

static ct_event end_control_sequence(char final) {
  parameters[parameter_count] = 0;
  if (parameters[0] == '?' && final == 'c') ct_mark_responses_complete();
  if (parameter_count == sizeof parameters - 1) return no_event; // longer than any sequence we recognize
  if (final == '~') return strchr(parameters, ';') ? no_event : key_event(key_for_number(atoi(parameters)));
  if (parameters[0] == '<' && (final == 'M' || final == 'm')) return parse_sgr_mouse(final == 'm');
  return parameter_count == 0 ? key_event(key_for_final_byte(final)) : no_event;
}

// MARK: Pasted text

const uint32_t *ct_pasted_text(void) { return paste_buffer; }
bool ct_sequence_is_paste(void) { return state == PASTE; }

static void append_to_paste(uint32_t character) {
  if (paste_length == CT_MAX_PASTE_LENGTH) return;
  if (paste_length == paste_capacity) {
    size_t capacity = paste_capacity > 0 ? 2 * paste_capacity : 1024;
    uint32_t *resized = realloc(paste_buffer, capacity * sizeof *resized);
    if (!resized) return;
    paste_buffer = resized;
    paste_capacity = capacity;
  }
  paste_buffer[paste_length++] = character;
}

static ct_event continue_paste(uint32_t character, bool follows_pause) {
  // A dropped connection can lose the terminator, so a Ctrl-C typed after a pause abandons the paste.
  if (character == ASCII_CTRL_C && follows_pause) {
    state = GROUND;
    return (ct_event){.kind = CT_CHARACTER, .code = ASCII_CTRL_C};
  }
  if (character == (uint32_t)paste_terminator[terminator_matched]) {
    if (++terminator_matched < sizeof paste_terminator - 1) return no_event;
    state = GROUND;
    return (ct_event){.kind = CT_PASTE, .code = (uint32_t)paste_length};
  }
  // The partial match wasn't the terminator after all. Keep it as text, minus the ESC.
  for (size_t i = 1; i < terminator_matched; i++) append_to_paste((uint32_t)paste_terminator[i]);
  terminator_matched = character == ASCII_ESC ? 1 : 0;
  if (terminator_matched == 0) append_to_paste(character);
  return no_event;
}

// MARK: Sequences

/// Whether `character` could come next in a response to one of the queries in ct_query_terminal.
static bool could_continue_response(wint_t character) {
  if (character == 0 || character >= 0x80) return false;
  if (state == CONTROL_SEQUENCE) return strchr("0123456789;?$yRc", (int)character);
  static const char color_characters[] = "0123456789abcdefABCDEFrg:;/#\033\\\a";
  return (state == STRING || state == STRING_ESCAPE) && strchr(color_characters, (int)character);
}

bool ct_sequence_accepts(wint_t character) {
  // A paste never times out, because it can arrive slowly and none of it may turn into key presses. A
  // response to a query can also arrive in fragments, with arbitrary delays between them.
  bool follows_pause = state != PASTE && ct_now_ms() - last_byte_time > max_gap_ms;
  if (follows_pause && !(ct_is_awaiting_responses() && could_continue_response(character))) state = GROUND;
  return state != GROUND;
}

void ct_sequence_begin(wint_t introducer) {
  last_byte_time = ct_now_ms();
  parameter_count = 0;
  if (introducer == '[') state = CONTROL_SEQUENCE;
  else if (introducer == 'O') state = SINGLE_SHIFT;
  else if (introducer > 0 && introducer < 0x80 && strchr("]P_^X", (int)introducer)) state = STRING;
  // Anything else is Alt plus a key, which we don't use.
}

ct_event ct_sequence_continue(wint_t character) {
  int64_t now = ct_now_ms();
  bool follows_pause = now - last_byte_time > max_gap_ms;
  last_byte_time = now;
  ct_event event = no_event;
  switch (state) {
  case PASTE: return continue_paste(character, follows_pause);
  case STRING: // terminated by BEL or ST (ESC backslash)
    if (character == ASCII_BEL) state = GROUND;
    if (character == ASCII_ESC) state = STRING_ESCAPE;
    return no_event;
  case STRING_ESCAPE:
    state = character == '\\' ? GROUND : STRING;
    return no_event;
  case SINGLE_SHIFT:
    event = parse_single_shift(character);
    break;
  case X10_MOUSE:
    parameters[parameter_count++] = character < 0x80 ? (char)character : 0;
    if (parameter_count < 3) return no_event;
    event = parse_x10_mouse();
    break;
  default:
    if (character >= 0x20 && character <= 0x3F) {
      if (parameter_count < sizeof parameters - 1) parameters[parameter_count++] = (char)character;
      return no_event;
    }
    if (character == 'M' && parameter_count == 0) {
      state = X10_MOUSE;
      return no_event;
    }
    if (character == '~' && parameter_count == 3 && memcmp(parameters, "200", 3) == 0) {
      state = PASTE;
      paste_length = 0;
      terminator_matched = 0;
      return no_event;
    }
    if (character < 0x80) event = end_control_sequence((char)character);
  }
  state = GROUND;
  return event;
}

// Turns characters into events, by working out where each escape sequence starts and ends.
//
// ESC is both a key and the start of a sequence, and timing can't tell them apart: tmux joins two keys, and a
// slow link splits one. So we hold characters back for as long as they could be a sequence. If they turn out
// not to be, we release them as the keys that were typed. Alt and a key also come out as Esc and that key.
// A finished sequence is never released, even one that we don't know, since its letters would make moves.
//
// Esc alone can't wait for that. It acts as soon as the input runs dry, and we keep watching for the rest.
//
// The decoder reads neither the terminal nor the clock, so that the tests can try every split.
#include "Internal.h"
#include <stdlib.h>
#include <string.h>

enum {
  pause_ms = 100,             // characters that are further apart may have been typed separately
  escape_timeout_ms = 300,    // how long Esc waits while it could be the start of a response
  sequence_timeout_ms = 1000, // how long we wait for the next character of a sequence
};

#define DIGITS "0123456789"

ct_decoder *ct_decoder_create(int64_t response_deadline) {
  ct_decoder *decoder = calloc(1, sizeof *decoder);
  if (decoder) decoder->response_deadline = response_deadline;
  return decoder;
}

void ct_decoder_destroy(ct_decoder *decoder) {
  free(decoder->paste.text);
  free(decoder);
}

static bool is_one_of(uint32_t character, const char *set) {
  return character > 0 && character < 0x80 && strchr(set, (int)character);
}

static bool is_letter(uint32_t character) {
  return (character >= 'A' && character <= 'Z') || (character >= 'a' && character <= 'z');
}

// MARK: Finished events

static void emit(ct_decoder *decoder, ct_event event) {
  if (event.kind == CT_NO_EVENT || decoder->event_count == CT_MAX_EVENTS) return;
  decoder->events[decoder->event_count++] = event;
}

static void emit_character(ct_decoder *decoder, uint32_t character) {
  emit(decoder, (ct_event){.kind = CT_CHARACTER, .code = character});
}

static void emit_escape(ct_decoder *decoder) {
  if (!decoder->has_escape_acted) emit(decoder, ct_key_event(CT_ESCAPE));
  decoder->has_escape_acted = true;
}

ct_event ct_decoder_take(ct_decoder *decoder) {
  if (decoder->event_count == 0) return (ct_event){.kind = CT_NO_EVENT};
  ct_event event = decoder->events[0];
  decoder->event_count--;
  memmove(decoder->events, decoder->events + 1, decoder->event_count * sizeof event);
  return event;
}

// MARK: Held characters

static void begin(ct_decoder *decoder) {
  decoder->state = CT_AFTER_ESCAPE;
  decoder->has_escape_acted = false;
  decoder->held_count = 0;
  memset(decoder->held, 0, sizeof decoder->held);
}

static void hold(ct_decoder *decoder, uint32_t character) {
  if (decoder->held_count < CT_MAX_HELD) decoder->held[decoder->held_count++] = (char)character;
}

/// Whether a person might have typed what we're holding, as in `Esc [ 3`.
static bool looks_typed(const ct_decoder *decoder) {
  const char *parameters = decoder->held + 1;
  return parameters[strspn(parameters, DIGITS "[")] == 0;
}

/// Gives up on an unfinished sequence.
static void abandon(ct_decoder *decoder) {
  if (decoder->state != CT_GROUND && looks_typed(decoder)) {
    emit_escape(decoder);
    for (size_t i = 0; i < decoder->held_count; i++) emit_character(decoder, (uint32_t)decoder->held[i]);
  }
  decoder->state = CT_GROUND;
}

static void finish(ct_decoder *decoder, ct_event event) {
  decoder->state = CT_GROUND;
  // Esc may have closed the dialog that a click or Enter was meant for, and uncovered a move.
  bool is_click = event.kind == CT_MOUSE && event.code == CT_PRESS;
  bool is_enter = event.kind == CT_KEY && event.code == CT_ENTER;
  if (!decoder->has_escape_acted || !(is_click || is_enter)) emit(decoder, event);
}

// MARK: Sequences
// Each of these functions returns whether the character belongs to the sequence.

static bool continue_escape(ct_decoder *decoder, uint32_t character) {
  if (!is_one_of(character, "[O]P")) return false;
  decoder->state = is_one_of(character, "[O") ? CT_IN_SEQUENCE : CT_BEFORE_STRING;
  hold(decoder, character);
  return true;
}

static bool is_parameter(const ct_decoder *decoder, uint32_t character) {
  if (!looks_typed(decoder)) return character >= ' ' && character <= '?';
  if (strcmp(decoder->held, "[[") == 0) return false;
  return is_one_of(character, strcmp(decoder->held, "[") == 0 ? DIGITS "<=>?[" : DIGITS ";");
}

static bool is_final(const ct_decoder *decoder, uint32_t character) {
  if (!looks_typed(decoder)) return character >= '@' && character <= '~';
  if (strcmp(decoder->held, "[[") == 0) return is_one_of(character, "ABCDE");
  if (decoder->held[0] == 'O') return is_letter(character) && character != 'O';
  return is_letter(character) || is_one_of(character, "~^$@"); // rxvt ends modified keys with the last three
}

static bool continue_sequence(ct_decoder *decoder, uint32_t character, bool follows_pause) {
  if (is_parameter(decoder, character)) {
    hold(decoder, character);
  } else if (!is_final(decoder, character)) {
    return false;
  } else if (character == 'M' && strcmp(decoder->held, "[") == 0) {
    hold(decoder, character);
    decoder->state = CT_IN_X10_MOUSE;
  } else if (character == '~' && strcmp(decoder->held, "[200") == 0) {
    ct_paste_begin(&decoder->paste);
    decoder->state = CT_IN_PASTE;
  } else {
    if (character == 'c' && decoder->held[1] == '?') decoder->response_deadline = 0; // the last response
    // Three characters that came one at a time could just as well be three keys.
    bool is_ambiguous = decoder->has_escape_acted && follows_pause && decoder->held_count == 1;
    if (is_ambiguous || decoder->held_count == CT_MAX_HELD) decoder->state = CT_GROUND;
    else finish(decoder, ct_parse_sequence(decoder->held, (char)character));
  }
  return true;
}

static bool continue_x10_mouse(ct_decoder *decoder, uint32_t character) {
  if (character < ' ') return false;
  hold(decoder, character < 0x80 ? character : 0);
  if (decoder->held_count == strlen("[M") + 3) finish(decoder, ct_parse_x10_mouse(decoder->held + 2));
  return true;
}

/// `]` and `P` are keys too, so it takes a number and a separator to show that a string has begun.
static bool continue_string_prefix(ct_decoder *decoder, uint32_t character) {
  if (decoder->held_count > 1 && is_one_of(character, ";$")) decoder->state = CT_IN_STRING;
  else if (!is_one_of(character, DIGITS)) return false;
  hold(decoder, character);
  return true;
}

static bool continue_string(ct_decoder *decoder, uint32_t character) {
  if (character == ASCII_BEL) decoder->state = CT_GROUND;
  else if (character == ASCII_ESC) decoder->state = CT_ENDING_STRING;
  else return character >= ' ';
  return true;
}

static bool end_string(ct_decoder *decoder, uint32_t character) {
  if (character == '\\') {
    decoder->state = CT_GROUND;
    return true;
  }
  begin(decoder); // the string was cut off, and its ESC starts something else
  return continue_escape(decoder, character);
}

static bool continue_paste(ct_decoder *decoder, uint32_t character, bool follows_pause) {
  // A dropped connection can lose the terminator, so a Ctrl-C typed after a pause abandons the paste.
  if (character == ASCII_CTRL_C && follows_pause) {
    decoder->state = CT_GROUND;
    return false;
  }
  if (ct_paste_continue(&decoder->paste, character)) {
    finish(decoder, (ct_event){.kind = CT_PASTE, .code = (uint32_t)decoder->paste.length});
  }
  return true;
}

static bool consume(ct_decoder *decoder, uint32_t character, bool follows_pause) {
  switch (decoder->state) {
  case CT_AFTER_ESCAPE: return continue_escape(decoder, character);
  case CT_IN_SEQUENCE: return continue_sequence(decoder, character, follows_pause);
  case CT_IN_X10_MOUSE: return continue_x10_mouse(decoder, character);
  case CT_BEFORE_STRING: return continue_string_prefix(decoder, character);
  case CT_IN_STRING: return continue_string(decoder, character);
  case CT_ENDING_STRING: return end_string(decoder, character);
  case CT_IN_PASTE: return continue_paste(decoder, character, follows_pause);
  default: return false;
  }
}

// MARK: Input and time

/// Whether we may be in a response to ct_query_terminal, whose fragments can be any distance apart.
static bool could_be_response(const ct_decoder *decoder) {
  if (decoder->last_time >= decoder->response_deadline || decoder->state == CT_IN_PASTE) return false;
  return decoder->state == CT_AFTER_ESCAPE || is_one_of((uint32_t)decoder->held[0], "[]");
}

static bool could_continue_response(const ct_decoder *decoder, uint32_t character) {
  if (decoder->state == CT_AFTER_ESCAPE) return is_one_of(character, "[]");
  if (decoder->held[0] == '[') return is_one_of(character, DIGITS ";?$yRc");
  return is_one_of(character, DIGITS "abcdefABCDEFrg:;/#\033\\\a");
}

void ct_decoder_feed(ct_decoder *decoder, uint32_t character, int64_t now) {
  int64_t gap = now - decoder->last_time;
  if (gap > sequence_timeout_ms && could_be_response(decoder)) {
    if (!could_continue_response(decoder, character)) abandon(decoder);
  }
  decoder->last_time = now;
  if (consume(decoder, character, gap > pause_ms)) return;
  abandon(decoder);
  if (character == ASCII_ESC) begin(decoder);
  else emit_character(decoder, character);
}

void ct_decoder_feed_key(ct_decoder *decoder, ct_key key) {
  if (decoder->state == CT_IN_PASTE) return;
  if (decoder->state == CT_IN_X10_MOUSE && key == CT_BACKSPACE) { // column 95 has the same byte
    continue_x10_mouse(decoder, ASCII_DEL);
    return;
  }
  abandon(decoder);
  emit(decoder, ct_key_event(key));
}

static bool is_holding_lone_escape(const ct_decoder *decoder) {
  return decoder->state == CT_AFTER_ESCAPE && !decoder->has_escape_acted;
}

int64_t ct_decoder_deadline(const ct_decoder *decoder) {
  // A paste never times out, because it can arrive slowly and none of it may turn into key presses.
  if (decoder->state == CT_GROUND || decoder->state == CT_IN_PASTE) return CT_NEVER;
  if (is_holding_lone_escape(decoder)) {
    return decoder->last_time + (could_be_response(decoder) ? escape_timeout_ms : 0);
  }
  if (could_be_response(decoder)) return decoder->response_deadline + sequence_timeout_ms;
  return decoder->last_time + (decoder->state == CT_BEFORE_STRING ? 0 : sequence_timeout_ms);
}

void ct_decoder_idle(ct_decoder *decoder, int64_t now) {
  while (now >= ct_decoder_deadline(decoder)) {
    if (is_holding_lone_escape(decoder)) emit_escape(decoder);
    else abandon(decoder);
  }
}

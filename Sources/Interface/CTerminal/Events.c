// Merges key presses, resizes and signals into a single event stream.
#define _GNU_SOURCE
#include "Internal.h"
#include <curses.h>
#include <poll.h>
#include <time.h>
#include <unistd.h>

int64_t ct_now_ms(void) {
  struct timespec now;
  clock_gettime(CLOCK_MONOTONIC, &now);
  return (int64_t)now.tv_sec * 1000 + now.tv_nsec / 1000000;
}

static const ct_event no_event = {.kind = CT_NO_EVENT};

/// The number of consecutive times that ncurses reported no input. The first empty read can leave input
/// buffered after a malformed character. After the second, we stop reading until poll reports new input,
/// because an empty read costs as much time as the simulation does.
static int empty_reads;
static const int max_empty_reads = 2;

void ct_events_expect_input(void) { empty_reads = 0; }

static ct_decoder decoder;

void ct_events_expect_responses(int64_t deadline) { decoder.response_deadline = deadline; }
const uint32_t *ct_pasted_text(void) { return decoder.paste.text; }

/// Translates an ncurses key code.
static ct_key translate_key(wint_t code) {
  if (code > KEY_F0 && code <= KEY_F(12)) return CT_FUNCTION + (code - KEY_F0);
  switch (code) {
  case KEY_UP: return CT_UP;
  case KEY_DOWN: return CT_DOWN;
  case KEY_LEFT: return CT_LEFT;
  case KEY_RIGHT: return CT_RIGHT;
  case KEY_HOME: case KEY_FIND: return CT_HOME;
  case KEY_END: case KEY_SELECT: return CT_END;
  case KEY_PPAGE: return CT_PAGE_UP;
  case KEY_NPAGE: return CT_PAGE_DOWN;
  case KEY_ENTER: return CT_ENTER;
  case KEY_BTAB: return CT_BACK_TAB;
  case KEY_BACKSPACE: return CT_BACKSPACE;
  case KEY_DC: return CT_DELETE;
  default: return CT_NO_KEY;
  }
}

/// Reads the next character or key, starting with anything typed before the screen opened.
static int read_character(wint_t *code) {
  return ct_take_typeahead(code) ? OK : get_wch(code);
}

/// Returns a key that the decoder has stopped holding back, or CT_NO_EVENT.
static ct_event take_overdue_event(void) {
  int64_t now = ct_now_ms();
  // If we've been busy, the rest of a sequence may have arrived in time, and still be unread.
  struct pollfd input = {.fd = STDIN_FILENO, .events = POLLIN};
  if (now >= ct_decoder_deadline(&decoder) && poll(&input, 1, 0) == 0) ct_decoder_idle(&decoder, now);
  return ct_decoder_take(&decoder);
}

// MARK: The event stream

/// Returns the next event that has already arrived, or CT_NO_EVENT.
static ct_event read_event(void) {
  for (int failures = 0; failures < 2;) {
    int signal = ct_signals_take_termination();
    if (signal) return (ct_event){.kind = CT_SIGNAL, .code = (uint32_t)signal};
    if (ct_signals_take_suspend()) return (ct_event){.kind = CT_CHARACTER, .code = ASCII_CTRL_Z};
    if (ct_signals_take_resize()) {
      ct_restore_program_modes(); // after an uncatchable SIGSTOP, the shell's modes are in effect
      ct_update_size();
      return (ct_event){.kind = CT_RESIZED};
    }
    ct_event event = ct_decoder_take(&decoder);
    if (event.kind != CT_NO_EVENT) return event;
    if (empty_reads >= max_empty_reads) return take_overdue_event();
    wint_t code;
    int result = read_character(&code);
    if (result == ERR) {
      failures++; // malformed UTF-8 is also an error, and more input may follow it
      continue;
    }
    failures = 0;
    if (result == KEY_CODE_YES) ct_decoder_feed_key(&decoder, translate_key(code));
    else ct_decoder_feed(&decoder, (uint32_t)code, ct_now_ms());
  }
  empty_reads++;
  return take_overdue_event();
}

static bool is_drag(ct_event event) { return event.kind == CT_MOUSE && event.code == CT_DRAG; }

/// Like read_event, but collapses consecutive mouse drags into the most recent one.
static ct_event next_coalesced_event(void) {
  static ct_event lookahead; // the event that followed the last drag
  ct_event event = lookahead.kind == CT_NO_EVENT ? read_event() : lookahead;
  lookahead = no_event;
  while (is_drag(event)) {
    lookahead = read_event();
    if (!is_drag(lookahead)) return event;
    event = lookahead;
    lookahead = no_event;
  }
  return event;
}

ct_event ct_next_event(int timeout_ms) {
  int64_t deadline = ct_now_ms() + timeout_ms;
  for (bool has_polled = false;; has_polled = true) {
    ct_event event = next_coalesced_event();
    if (event.kind != CT_NO_EVENT) return event;
    int64_t remaining_ms = timeout_ms < 0 ? -1 : deadline - ct_now_ms();
    if (timeout_ms >= 0 && remaining_ms <= 0) {
      if (has_polled) return event;
      remaining_ms = 0;
    }
    if (ct_decoder_deadline(&decoder) != CT_NEVER) {
      int64_t hold_ms = ct_decoder_deadline(&decoder) - ct_now_ms();
      if (remaining_ms < 0 || hold_ms < remaining_ms) remaining_ms = hold_ms > 0 ? hold_ms : 0;
    }
    struct pollfd sources[] = {
      {.fd = STDIN_FILENO, .events = POLLIN},
      {.fd = ct_signals_wake_descriptor(), .events = POLLIN},
      {.fd = ct_output_is_pending() ? ct_output_descriptor() : -1, .events = POLLOUT}};
    if (poll(sources, 3, (int)remaining_ms) <= 0) continue;
    if (sources[0].revents) empty_reads = 0;
    if (sources[1].revents) ct_signals_drain();
    if (sources[2].revents) ct_output_flush(0);
    if (sources[0].revents & (POLLHUP | POLLERR | POLLNVAL)) {
      if (ct_signals_is_terminating()) return next_coalesced_event(); // already reported, so don't spin
      ct_signals_hang_up();
    }
  }
}

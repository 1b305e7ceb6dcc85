// Direct lookups in the terminfo database. Only this file includes term.h, because it defines macros with
// names like `lines` and `columns`.
#include "Internal.h"
#include <curses.h>
#include <string.h>
#include <term.h>

static bool has_capability(const char *capability) {
  const char *value = tigetstr((char *)capability);
  return value != NULL && value != (char *)-1;
}

/// Checks that terminfo has an entry for `name` (or TERM, if NULL) and that the terminal can move its cursor.
/// Leaves no state behind.
ct_open_result ct_terminfo_check(const char *name, int terminal) {
  int status = 0;
  if (setupterm((char *)name, terminal, &status) != OK || status != 1) return CT_UNKNOWN_TERMINAL;
  bool can_move_cursor = has_capability("cup");
  del_curterm(cur_term);
  return can_move_cursor ? CT_OPENED : CT_DUMB_TERMINAL;
}

bool ct_terminfo_has_mouse(void) { return has_capability("kmous"); }
bool ct_terminfo_has_alternate_screen(void) { return has_capability("rmcup"); }

/// The number of indexed colors. A direct-color terminal interprets any higher number as an RGB value.
int ct_terminfo_indexed_color_count(void) {
  enum { direct_color_count = 1 << 24, ansi_color_count = 8 };
  int colors = tigetnum("colors");
  if (colors < direct_color_count) return colors;
  int indexed = tigetnum("CO");
  return indexed > ansi_color_count ? indexed : ansi_color_count;
}

// The buffer that append_byte fills. It's global because tputs passes no context to its callback.
static char *output;
static size_t output_length;
static size_t output_capacity;

static int append_byte(int byte) {
  if (output_length < output_capacity) output[output_length++] = (char)byte;
  return byte;
}

/// Writes the escape sequences that restore the shell's screen into `bytes`. Returns their length.
size_t ct_terminfo_restore_sequence(char *bytes, size_t capacity, bool is_xterm_like) {
  static const char *const capabilities[] = {"sgr0", "op", "cnorm", "rmkx", "cup", "el", "rmcup"};
  output = bytes;
  output_length = 0;
  output_capacity = capacity;
  const char *prefix = is_xterm_like ? CT_CANCEL CT_END_SYNC CT_MOUSE_OFF CT_PASTE_OFF : CT_CANCEL;
  while (*prefix) append_byte(*prefix++);
  for (size_t i = 0; i < sizeof capabilities / sizeof *capabilities; i++) {
    if (!has_capability(capabilities[i])) continue;
    const char *sequence = tigetstr((char *)capabilities[i]);
    // Without an alternate screen, the shell prompt should appear below our last frame.
    if (strcmp(capabilities[i], "cup") == 0) sequence = tiparm(sequence, LINES - 1, 0);
    tputs(sequence, 1, append_byte);
  }
  append_byte('\r');
  return output_length;
}

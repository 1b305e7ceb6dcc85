// Opens and closes the ncurses screen, and draws cells on it.
#define _GNU_SOURCE
#include "Internal.h"
#include <curses.h>
#include <fcntl.h>
#include <langinfo.h>
#include <locale.h>
#include <poll.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <termios.h>
#include <unistd.h>
#ifdef __APPLE__
#include <xlocale.h>
#endif

static SCREEN *screen;
static FILE *input_file;
static const char *fallback_term;
static bool supports_unicode;
static bool has_wide_box_characters;
static bool uses_color;
static bool cursor_visible;
static int cursor_column;
static int cursor_row;
static int indexed_color_count;
static int32_t background_color;
static struct termios program_modes;

static cchar_t *row_buffer;
static int row_capacity;

// MARK: Locale

static bool is_utf8(void) { return strcmp(nl_langinfo(CODESET), "UTF-8") == 0; }

bool ct_locale_is_utf8(void) {
  locale_t locale = newlocale(LC_CTYPE_MASK, "", (locale_t)0);
  if (!locale) return false;
  locale_t previous = uselocale(locale);
  bool result = is_utf8();
  uselocale(previous);
  freelocale(locale);
  return result;
}

/// Selects the locale. Without UTF-8, ncurses draws every non-ASCII character as a blank.
static void choose_locale(bool wants_unicode) {
  static const char *const candidates[] = {"C.UTF-8", "C.utf8", "en_US.UTF-8"};
  setlocale(LC_CTYPE, "");
  for (size_t i = 0; wants_unicode && !is_utf8() && i < sizeof candidates / sizeof *candidates; i++) {
    setlocale(LC_CTYPE, candidates[i]);
  }
  supports_unicode = is_utf8();
}

// MARK: Color pairs

/// A slot in the open-addressing hash table that maps two colors to an ncurses color pair.
typedef struct {
  uint32_t colors; // foreground + 1 and background + 1, 16 bits each, or 0 if the slot is free
  int pair;
} pair_slot;
enum { pair_slot_count = 4096 };
static pair_slot pairs[pair_slot_count];
static int pair_count;

/// Converts an xterm palette index to the terminal's color number: the index itself, or an RGB value.
static int terminal_color(int index) {
  static const int bright[] = {0x7F7F7F, 0xFF0000, 0x00FF00, 0xFFFF00,
                               0x5C5CFF, 0xFF00FF, 0x00FFFF, 0xFFFFFF};
  static const int levels[] = {0, 95, 135, 175, 215, 255};
  if (index < indexed_color_count) return index;
  if (index < 16) return bright[index - 8];
  if (index >= 232) return (8 + 10 * (index - 232)) * 0x010101;
  int cube = index - 16;
  return levels[cube / 36] << 16 | levels[cube / 6 % 6] << 8 | levels[cube % 6];
}

#ifdef __APPLE__
// macOS ships ncurses 6.0, which has no extended colors: a cell can only refer to 256 pairs, and a color is
// a palette index, never an RGB value.
static bool define_pair(int pair, int foreground, int background) {
  return pair < 256 && init_pair((short)pair, (short)foreground, (short)background) != ERR;
}

static void set_cell(cchar_t *cell, const wchar_t *text, attr_t attributes, int pair) {
  setcchar(cell, text, attributes, (short)pair, NULL);
}
#else
static bool define_pair(int pair, int foreground, int background) {
  return init_extended_pair(pair, foreground, background) != ERR;
}

static void set_cell(cchar_t *cell, const wchar_t *text, attr_t attributes, int pair) {
  setcchar(cell, text, attributes, 0, &pair);
}
#endif

/// Returns the color pair for two colors, defining it on first use. Falls back to pair 0 (the default colors)
/// if the colors aren't supported or we run out of pairs.
static int pair_for(int foreground, int background) {
  if (!uses_color || (foreground < 0 && background < 0)) return 0;
  if (foreground >= COLORS || background >= COLORS) return 0;
  uint32_t colors = (uint32_t)(foreground + 1) << 16 | (uint32_t)(background + 1);
  uint32_t slot = colors * 2654435761u >> 20; // Knuth's multiplicative hash, reduced to 12 bits
  while (pairs[slot].colors != 0 && pairs[slot].colors != colors) slot = (slot + 1) % pair_slot_count;
  if (pairs[slot].colors == colors) return pairs[slot].pair;
  if (pair_count + 1 >= COLOR_PAIRS || pair_count + 1 >= pair_slot_count) return 0;
  if (!define_pair(pair_count + 1, terminal_color(foreground), terminal_color(background))) return 0;
  pair_count++;
  pairs[slot] = (pair_slot){colors, pair_count};
  return pair_count;
}

static void start_colors(bool monochrome) {
  memset(pairs, 0, sizeof pairs);
  pair_count = 0;
  indexed_color_count = ct_terminfo_indexed_color_count();
  // If the terminal can't use its default colors, all text would get a black background, so go monochrome.
  uses_color = !monochrome && has_colors() && start_color() == OK && use_default_colors() == OK;
}

/// Restores the shell's screen and modes.
static void leave_screen(void) {
  if (isendwin()) return;
  if (!ct_terminfo_has_alternate_screen()) { // put the shell prompt below the last frame
    move(LINES - 1, 0);
    clrtoeol();
    refresh();
  }
  curs_set(1);
  endwin();
  ct_output_send_final();
  ct_guard_restore_shell_modes(); // endwin can't do this, because its descriptor isn't a terminal
}

void ct_restore_program_modes(void) { tcsetattr(ct_output_descriptor(), TCSANOW, &program_modes); }

// MARK: Opening and closing

static void release_resources(void) {
  ct_signals_uninstall();
  ct_output_close();
  if (input_file) fclose(input_file);
  input_file = NULL;
}

/// Whether `name` is an xterm-compatible terminal that is too new for many terminfo databases.
static bool is_modern_terminal(const char *name) {
  static const char *const modern_names[] = {"kitty",     "foot",    "wezterm", "ghostty",
                                             "alacritty", "contour", "rio",     "-direct"};
  for (size_t i = 0; i < sizeof modern_names / sizeof *modern_names; i++) {
    if (strstr(name, modern_names[i])) return true;
  }
  return false;
}

static ct_open_result find_terminfo_entry(void) {
  const char *name = getenv("TERM");
  fallback_term = NULL;
  if (!name || !*name) return CT_UNKNOWN_TERMINAL;
  ct_open_result result = ct_terminfo_check(NULL, STDOUT_FILENO);
  if (result == CT_UNKNOWN_TERMINAL && is_modern_terminal(name)) {
    fallback_term = "xterm-256color";
    result = ct_terminfo_check(fallback_term, STDOUT_FILENO);
  }
  return result;
}

const char *ct_suggested_term(void) {
  // Each row is a TERM prefix followed by the entries to try. The last row matches any terminal.
  static const char *const families[][4] = {{"screen", "screen-256color", "screen"},
                                            {"tmux", "tmux-256color", "screen-256color", "screen"},
                                            {"rxvt", "rxvt-unicode-256color", "rxvt"},
                                            {"linux", "linux"},
                                            {"vte", "xterm-256color", "xterm"},
                                            {"vt", "vt220", "vt100"},
                                            {"", "xterm-256color", "xterm", "vt100"}};
  const char *name = getenv("TERM");
  for (size_t i = 0; i < sizeof families / sizeof *families; i++) {
    if (strncmp(name ? name : "", families[i][0], strlen(families[i][0])) != 0) continue;
    for (size_t j = 1; j < 4 && families[i][j]; j++) {
      if (ct_terminfo_check(families[i][j], STDOUT_FILENO) == CT_OPENED) return families[i][j];
    }
  }
  return NULL;
}

/// Leaves the numeric keypad to Sequences.c, because terminfo entries disagree about it: they describe its
/// keys as function keys, as keypad corners, or not at all.
static void undefine_keypad_keys(void) {
  for (char final = 'A'; final <= 'z'; final++) {
    if (ct_keypad_character((wint_t)final)) define_key((char[]){'\033', 'O', final, 0}, 0);
  }
}

static void configure_input(void) {
  raw();
  noecho();
  nonl();
  intrflush(stdscr, FALSE);
  tcgetattr(ct_output_descriptor(), &program_modes);
  ct_output_start_capture();
  keypad(stdscr, TRUE);
  nodelay(stdscr, TRUE);
  typeahead(-1);
  leaveok(stdscr, FALSE); // magnifiers and screen readers follow the cursor
  set_escdelay(25);
  keyok(KEY_MOUSE, FALSE);   // Sequences.c parses mouse reports
  keyok(KEY_SUSPEND, FALSE); // report Ctrl-Z as a character, even on the Linux console
  define_key("\033[Z", KEY_BTAB); // the Linux console sends this, despite what terminfo says
  undefine_keypad_keys();
}

ct_open_result ct_open(ct_options options) {
  static bool has_exit_handler;
  if (screen) return CT_OPENED;
  if (!isatty(STDIN_FILENO) || !isatty(STDOUT_FILENO)) return CT_NOT_A_TERMINAL;
  choose_locale(options.unicode);
  ct_open_result lookup = find_terminfo_entry();
  if (lookup != CT_OPENED) return lookup;
  int input = fcntl(STDIN_FILENO, F_DUPFD_CLOEXEC, 3);
  if (input >= 0) input_file = fdopen(input, "r");
  FILE *output_file = ct_output_open();
  if (!input_file || !output_file || !ct_signals_install()) {
    release_resources();
    return CT_SYSTEM_ERROR;
  }
  int terminal = ct_output_descriptor();
  ct_guard_arm(terminal);
  ct_query_results results = {.background = -1};
  if (options.is_xterm_like) {
    results = ct_query_terminal(terminal, options.query_modes, supports_unicode && options.unicode);
  }
  ct_events_expect_responses(results.response_deadline);
  background_color = results.background;
  has_wide_box_characters = results.has_wide_box_characters;
  ct_output_set_synchronized(results.supports_sync);
  ct_output_set_bracketed_paste(options.is_xterm_like);
  screen = newterm((char *)fallback_term, output_file, input_file);
  if (!screen) {
    ct_guard_disarm();
    release_resources();
    return CT_UNKNOWN_TERMINAL;
  }
  char bytes[512];
  size_t length = ct_terminfo_restore_sequence(bytes, sizeof bytes, options.is_xterm_like);
  ct_guard_set_restore_sequence(bytes, length);
  configure_input();
  start_colors(options.monochrome);
  cursor_visible = false;
  ct_events_expect_input();
  ct_update_size(); // LINES and COLUMNS in the environment may describe another window
  ct_capture_stderr(options.log_path);
  if (!has_exit_handler) has_exit_handler = atexit(ct_close) == 0;
  return CT_OPENED;
}

void ct_close(void) {
  if (!screen) return;
  bool owns_terminal = !isendwin();
  leave_screen();
  // Many terminals don't bracket pasted text. Don't let the shell run the rest of a paste as a command.
  if (owns_terminal && !ct_signals_is_terminating()) tcflush(STDIN_FILENO, TCIFLUSH);
  ct_guard_disarm();
  ct_replay_stderr();
  delscreen(screen);
  screen = NULL;
  release_resources();
}

const char *ct_fallback_term(void) { return fallback_term; }
bool ct_supports_unicode(void) { return supports_unicode; }
bool ct_has_wide_box_characters(void) { return has_wide_box_characters; }
int32_t ct_background_color(void) { return background_color; }

int ct_color_count(void) {
  int count = screen ? tigetnum("colors") : 0;
  return count > 0 ? count : 0;
}

// MARK: Size

void ct_get_size(int *columns, int *rows) {
  *columns = screen ? getmaxx(stdscr) : 0;
  *rows = screen ? getmaxy(stdscr) : 0;
}

/// Reads the terminal's current size and forces a full redraw, because some terminals reflow text on resize.
void ct_update_size(void) {
  struct winsize size;
  if (ioctl(ct_output_descriptor(), TIOCGWINSZ, &size) == 0 && size.ws_row > 0 && size.ws_col > 0) {
    bool has_changed = size.ws_row != getmaxy(stdscr) || size.ws_col != getmaxx(stdscr);
    if (has_changed) resize_term(size.ws_row, size.ws_col);
  }
  ct_output_invalidate_modes();
  ct_repaint();
}

// MARK: Drawing

static attr_t curses_attributes(uint32_t bits) {
  return ((bits & CT_BOLD) ? A_BOLD : A_NORMAL) | ((bits & CT_DIM) ? A_DIM : A_NORMAL)
         | ((bits & CT_UNDERLINE) ? A_UNDERLINE : A_NORMAL) | ((bits & CT_REVERSE) ? A_REVERSE : A_NORMAL);
}

void ct_put(int column, int row, const ct_cell *cells, int count) {
  if (!screen || count <= 0) return;
  if (count > row_capacity) {
    cchar_t *resized = realloc(row_buffer, (size_t)count * sizeof *resized);
    if (!resized) return;
    row_buffer = resized;
    row_capacity = count;
  }
  for (int i = 0; i < count; i++) {
    bool has_same_style = i > 0 && cells[i].foreground == cells[i - 1].foreground &&
                          cells[i].background == cells[i - 1].background &&
                          cells[i].attributes == cells[i - 1].attributes;
    if (has_same_style && !cells[i].marks && !cells[i - 1].marks) {
      row_buffer[i] = row_buffer[i - 1];
      row_buffer[i].chars[0] = (wchar_t)cells[i].scalar;
      continue;
    }
    int pair = pair_for(cells[i].foreground, cells[i].background);
    wchar_t text[5] = {(wchar_t)cells[i].scalar};
    for (int mark = 0; mark < 3; mark++) text[1 + mark] = (wchar_t)(cells[i].marks >> (21 * mark) & 0x1FFFFF);
    set_cell(&row_buffer[i], text, curses_attributes(cells[i].attributes), pair);
  }
  mvadd_wchnstr(row, column, row_buffer, count);
}

void ct_erase(void) {
  if (screen) werase(stdscr);
}

void ct_set_cursor(int column, int row, bool visible) {
  cursor_column = column;
  cursor_row = row;
  cursor_visible = visible;
}

void ct_repaint(void) {
  if (screen) clearok(curscr, TRUE);
}

bool ct_is_writable(void) {
  if (!screen || (isendwin() && ct_signals_is_terminating())) return false;
  if (!ct_output_flush(0)) return false;
  struct pollfd output = {.fd = ct_output_descriptor(), .events = POLLOUT};
  return poll(&output, 1, 0) == 1 && (output.revents & POLLOUT);
}

void ct_present(void) {
  if (!screen) return;
  if (isendwin()) keypad(stdscr, TRUE); // re-enable keypad mode after a suspend
  curs_set(cursor_visible ? 1 : 0);
  move(cursor_row, cursor_column);
  wnoutrefresh(stdscr);
  doupdate();
  ct_output_send_frame();
}

void ct_suspend(void) {
  if (!screen) return;
  leave_screen();
  ct_signals_suspend_group();
  if (ct_signals_is_terminating()) return; // we're about to exit, so leave the terminal to the shell
  ct_restore_program_modes();
  ct_events_expect_input();
  ct_update_size(); // the next frame restores the screen
}

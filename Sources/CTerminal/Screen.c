// Opens and closes the screen with ncurses, and draws cells on it.
#define _GNU_SOURCE
#define NCURSES_WIDECHAR 1
#include "Parts.h"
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

static SCREEN *screen;
static FILE *input_file;
static const char *substitute;
static bool unicode, widens, in_color, cursor_visible;
static int cursor_column, cursor_row;
static int indexed_colors;
static int32_t background;
static struct termios program_modes;

static cchar_t *row_buffer;
static int row_capacity;

// MARK: Locale

static bool is_utf8(void) { return strcmp(nl_langinfo(CODESET), "UTF-8") == 0; }

/// Chooses the character set. Without UTF-8, ncurses draws a blank for every character beyond ASCII.
static void choose_locale(bool wants_unicode) {
  static const char *const candidates[] = {"C.UTF-8", "C.utf8", "en_US.UTF-8"};
  setlocale(LC_CTYPE, "");
  for (size_t i = 0; wants_unicode && !is_utf8() && i < sizeof candidates / sizeof *candidates; i++) {
    setlocale(LC_CTYPE, candidates[i]);
  }
  unicode = is_utf8();
}

// MARK: Colour pairs

typedef struct {
  uint32_t colors; // foreground + 1 and background + 1, 16 bits each; 0: the slot is free
  int pair;
} pair_slot;
enum { pair_slots = 4096 };
static pair_slot pairs[pair_slots];
static int pair_count;

/// The terminal's number for a colour of xterm's palette: the same index, or an RGB value.
static int terminal_color(int index) {
  static const int bright[] = {0x7F7F7F, 0xFF0000, 0x00FF00, 0xFFFF00,
                               0x5C5CFF, 0xFF00FF, 0x00FFFF, 0xFFFFFF};
  static const int levels[] = {0, 95, 135, 175, 215, 255};
  if (index < indexed_colors) return index;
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

/// The number of the colour pair; 0, the terminal's default colours, when no pair is left.
static int pair_for(int foreground, int background) {
  if (!in_color || (foreground < 0 && background < 0)) return 0;
  if (foreground >= COLORS || background >= COLORS) return 0;
  uint32_t colors = (uint32_t)(foreground + 1) << 16 | (uint32_t)(background + 1);
  uint32_t slot = colors * 2654435761u >> 20;
  while (pairs[slot].colors != 0 && pairs[slot].colors != colors) slot = (slot + 1) % pair_slots;
  if (pairs[slot].colors == colors) return pairs[slot].pair;
  if (pair_count + 1 >= COLOR_PAIRS || pair_count + 1 >= pair_slots) return 0;
  int front = terminal_color(foreground), back = terminal_color(background);
  if (!define_pair(pair_count + 1, front, back)) return 0;
  pair_count++;
  pairs[slot] = (pair_slot){colors, pair_count};
  return pair_count;
}

static void start_colors(bool monochrome) {
  memset(pairs, 0, sizeof pairs);
  pair_count = 0;
  indexed_colors = ct_indexed_colors();
  // Without default colours every text would have a black box, so then we use no colours.
  in_color = !monochrome && has_colors() && start_color() == OK && use_default_colors() == OK;
}

/// Restores the shell's screen and modes.
static void leave(void) {
  if (isendwin()) return;
  if (!ct_describes_second_screen()) { // the shell continues below the last frame
    move(LINES - 1, 0);
    clrtoeol();
    refresh();
  }
  curs_set(1);
  endwin();
  ct_output_send_last();
  ct_guard_set_shell_modes(); // endwin could not do it, because its descriptor is no terminal
}

void ct_set_program_modes(void) { tcsetattr(ct_output_descriptor(), TCSANOW, &program_modes); }

// MARK: Opening and closing

static void release(void) {
  ct_signals_release();
  ct_output_close();
  if (input_file) fclose(input_file);
  input_file = NULL;
}

/// Whether `name` is a terminal that behaves like xterm, but is newer than many terminfo databases.
static bool looks_modern(const char *name) {
  static const char *const known[] = {"kitty", "foot", "wezterm", "ghostty", "alacritty", "contour", "rio",
                                      "-direct"};
  for (size_t i = 0; i < sizeof known / sizeof *known; i++) {
    if (strstr(name, known[i])) return true;
  }
  return false;
}

static ct_open_result find_description(void) {
  const char *name = getenv("TERM");
  substitute = NULL;
  if (!name || !*name) return CT_UNKNOWN_TERMINAL;
  ct_open_result result = ct_describe_terminal(NULL, STDOUT_FILENO);
  if (result == CT_UNKNOWN_TERMINAL && looks_modern(name)) {
    substitute = "xterm-256color";
    result = ct_describe_terminal(substitute, STDOUT_FILENO);
  }
  return result;
}

const char *ct_known_terminal(void) {
  // Each family begins with its own names. The last names suit almost every window.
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
      if (ct_describe_terminal(families[i][j], STDOUT_FILENO) == CT_OPENED) return families[i][j];
    }
  }
  return NULL;
}

/// Leaves the number pad to Sequences.c. Terminfo entries disagree about it: they describe its keys as
/// function keys, as corners of the pad, or not at all.
static void undefine_number_pad(void) {
  for (char final = 'A'; final <= 'z'; final++) {
    if (ct_number_pad_character((wint_t)final)) define_key((char[]){'\033', 'O', final, 0}, 0);
  }
}

static void set_modes(void) {
  raw();
  noecho();
  nonl();
  intrflush(stdscr, FALSE);
  tcgetattr(ct_output_descriptor(), &program_modes);
  ct_output_collect();
  keypad(stdscr, TRUE);
  nodelay(stdscr, TRUE);
  typeahead(-1);
  leaveok(stdscr, FALSE); // magnifiers and screen readers follow the cursor
  set_escdelay(25);
  keyok(KEY_MOUSE, FALSE);   // Sequences.c reads the mouse
  keyok(KEY_SUSPEND, FALSE); // report Ctrl-Z as a character, also on the Linux console
  define_key("\033[Z", KEY_BTAB); // the Linux console sends it, although terminfo says otherwise
  undefine_number_pad();
}

ct_open_result ct_open(ct_options options) {
  static bool closes_at_exit;
  if (screen) return CT_OPENED;
  if (!isatty(STDIN_FILENO) || !isatty(STDOUT_FILENO)) return CT_NOT_A_TERMINAL;
  choose_locale(options.unicode);
  ct_open_result description = find_description();
  if (description != CT_OPENED) return description;
  int input = fcntl(STDIN_FILENO, F_DUPFD_CLOEXEC, 3);
  if (input >= 0) input_file = fdopen(input, "r");
  FILE *output_file = ct_output_open();
  if (!input_file || !output_file || !ct_signals_catch()) {
    release();
    return CT_SYSTEM_ERROR;
  }
  int terminal = ct_output_descriptor();
  ct_guard_arm(terminal);
  ct_answers answers = {.background = -1};
  if (options.like_xterm) answers = ct_ask(terminal, options.asks_modes, unicode && options.unicode);
  background = answers.background;
  widens = answers.widens;
  ct_output_synchronize(answers.synchronizes);
  ct_output_mark_pastes(options.like_xterm);
  screen = newterm((char *)substitute, output_file, input_file);
  if (!screen) {
    ct_guard_disarm();
    release();
    return CT_UNKNOWN_TERMINAL;
  }
  char bytes[512];
  ct_guard_set_sequence(bytes, ct_restore_sequence(bytes, sizeof bytes, options.like_xterm));
  set_modes();
  start_colors(options.monochrome);
  cursor_visible = false;
  ct_events_begin();
  ct_follow_size(); // LINES and COLUMNS in the environment may be those of another window
  ct_capture_errors(options.log_path);
  if (!closes_at_exit) closes_at_exit = atexit(ct_close) == 0;
  return CT_OPENED;
}

void ct_close(void) {
  if (!screen) return;
  bool has_terminal = !isendwin();
  leave();
  // Many terminals do not mark pasted text. The rest of it must not become a command of the shell.
  if (has_terminal && !ct_signals_stopping()) tcflush(STDIN_FILENO, TCIFLUSH);
  ct_guard_disarm();
  ct_replay_errors();
  delscreen(screen);
  screen = NULL;
  release();
}

const char *ct_substitute(void) { return substitute; }
bool ct_unicode(void) { return unicode; }
bool ct_widens(void) { return widens; }
int32_t ct_background(void) { return background; }

int ct_colors(void) {
  int count = screen ? tigetnum("colors") : 0;
  return count > 0 ? count : 0;
}

// MARK: Size

void ct_size(int *columns, int *rows) {
  *columns = screen ? getmaxx(stdscr) : 0;
  *rows = screen ? getmaxy(stdscr) : 0;
}

/// Adopts the terminal's size and redraws everything, because some terminals move text when they are resized.
void ct_follow_size(void) {
  struct winsize size;
  if (ioctl(ct_output_descriptor(), TIOCGWINSZ, &size) == 0 && size.ws_row > 0 && size.ws_col > 0) {
    bool differs = size.ws_row != getmaxy(stdscr) || size.ws_col != getmaxx(stdscr);
    if (differs) resize_term(size.ws_row, size.ws_col);
  }
  ct_output_forget_modes();
  ct_repaint();
}

// MARK: Drawing

static attr_t attributes_of(uint32_t bits) {
  return ((bits & CT_BOLD) ? A_BOLD : A_NORMAL) | ((bits & CT_DIM) ? A_DIM : A_NORMAL)
         | ((bits & CT_UNDERLINE) ? A_UNDERLINE : A_NORMAL) | ((bits & CT_REVERSE) ? A_REVERSE : A_NORMAL);
}

void ct_put(int column, int row, const ct_cell *cells, int count) {
  if (!screen || count <= 0) return;
  if (count > row_capacity) {
    cchar_t *larger = realloc(row_buffer, (size_t)count * sizeof *larger);
    if (!larger) return;
    row_buffer = larger;
    row_capacity = count;
  }
  for (int i = 0; i < count; i++) {
    bool looks_the_same = i > 0 && cells[i].foreground == cells[i - 1].foreground &&
                          cells[i].background == cells[i - 1].background &&
                          cells[i].attributes == cells[i - 1].attributes;
    if (looks_the_same) {
      row_buffer[i] = row_buffer[i - 1];
      row_buffer[i].chars[0] = (wchar_t)cells[i].scalar;
      continue;
    }
    int pair = pair_for(cells[i].foreground, cells[i].background);
    wchar_t text[2] = {(wchar_t)cells[i].scalar, 0};
    set_cell(&row_buffer[i], text, attributes_of(cells[i].attributes), pair);
  }
  mvadd_wchnstr(row, column, row_buffer, count);
}

void ct_erase(void) {
  if (screen) werase(stdscr);
}

void ct_cursor(int column, int row, bool visible) {
  cursor_column = column;
  cursor_row = row;
  cursor_visible = visible;
}

void ct_repaint(void) {
  if (screen) clearok(curscr, TRUE);
}

bool ct_writable(void) {
  if (!screen || (isendwin() && ct_signals_stopping())) return false;
  if (!ct_output_flush(0)) return false;
  struct pollfd output = {.fd = ct_output_descriptor(), .events = POLLOUT};
  return poll(&output, 1, 0) == 1 && (output.revents & POLLOUT);
}

void ct_present(void) {
  if (!screen) return;
  if (isendwin()) keypad(stdscr, TRUE); // sends the escape sequence for the keypad again
  curs_set(cursor_visible ? 1 : 0);
  move(cursor_row, cursor_column);
  wnoutrefresh(stdscr);
  doupdate();
  ct_output_send();
}

void ct_suspend(void) {
  if (!screen) return;
  leave();
  ct_signals_stop_group();
  if (ct_signals_stopping()) return; // the program must end, and the shell has the terminal
  ct_set_program_modes();
  ct_events_begin();
  ct_follow_size(); // the next frame restores the screen
}

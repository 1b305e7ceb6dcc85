// A plain C interface to the terminal: ncurses, signals and the crash guard. A process has
// only one terminal, so there is no handle. Nothing from curses.h is visible here. Call all functions from
// one thread; only the crash guard may run on others.
#pragma once
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h> // memcmp, which CursesTerminal uses to find changed cells

// MARK: Opening and closing

typedef enum {
  CT_OPENED,
  CT_NOT_A_TERMINAL,   // standard input or output is a pipe or a file
  CT_UNKNOWN_TERMINAL, // TERM is not set or not in the terminfo database
  CT_DUMB_TERMINAL,    // the cursor cannot be moved, so there is no screen
  CT_SYSTEM_ERROR,     // no file descriptors or memory left
} ct_open_result;

typedef struct {
  const char *log_path; // standard error goes there while the screen is open; NULL: into memory
  bool monochrome;      // never send a colour, whatever the terminal can do
  bool unicode;         // look for a UTF-8 locale even when the environment names none
  bool like_xterm;      // the terminal accepts queries and mouse reports
  bool asks_modes;      // it also accepts queries for its modes
} ct_options;

ct_open_result ct_open(ct_options options);

/// Closes the screen and restores modes, signals and standard error. Then prints what was written to
/// standard error. Drops the keys that nobody has read, because the shell would take them as a command.
void ct_close(void);

/// The terminfo entry that is used because there is none for TERM, or NULL.
const char *ct_substitute(void);

/// A type of terminal that this machine knows and that is like TERM, or NULL when it knows none.
const char *ct_known_terminal(void);

/// The number of colours of the terminal: 0, 8, 16, 256 or more.
int ct_colors(void);

/// Whether terminfo says how the terminal reports the mouse.
bool ct_describes_mouse(void);

/// The background colour that the terminal answered, as 0xRRGGBB; -1 when it did not answer.
int32_t ct_background(void);

/// Whether characters beyond ASCII can be shown (the locale in use is UTF-8).
bool ct_unicode(void);

/// Whether the terminal draws box characters two cells wide, as some do for Chinese, Japanese and Korean.
bool ct_widens(void);

void ct_size(int *columns, int *rows);

// MARK: Drawing

enum { CT_BOLD = 1, CT_DIM = 2, CT_UNDERLINE = 4, CT_REVERSE = 8 };

typedef struct {
  uint32_t scalar;
  int16_t foreground, background; // indices of xterm's palette of 256; -1: the default colour
  uint32_t attributes;
} ct_cell;

/// Whether the terminal accepts output now and has received the whole last frame. If not, skip this frame.
bool ct_writable(void);

/// Draws `count` cells in `row`, from `column` on. ct_present sends them.
void ct_put(int column, int row, const ct_cell *cells, int count);

/// Clears every cell. ct_present sends the change.
void ct_erase(void);

/// Sets the position of the cursor after the next frame, and whether it is visible.
void ct_cursor(int column, int row, bool visible);

/// Sends the changes since the last frame with one write(2). ct_next_event later sends what the terminal
/// did not accept.
void ct_present(void);

/// Makes the next frame clear the terminal and send everything.
void ct_repaint(void);

/// Turns mouse reports on or off, from the next frame on. They are off while another program
/// has the terminal.
void ct_mouse(bool is_on);

/// Sends `bytes` with the next frame. They must not change what the screen shows.
void ct_put_aside(const char *bytes, size_t count);

/// The output of ct_present so far.
typedef struct {
  uint64_t frames, writes, bytes;
} ct_traffic;
ct_traffic ct_sent(void);

/// Closes the screen and stops the process group, as Ctrl-Z does. When the process is continued, opens
/// the screen again.
void ct_suspend(void);

// MARK: Keys and signals

typedef enum {
  CT_NOTHING,   // timeout
  CT_CHARACTER, // code: a Unicode scalar, control characters included
  CT_KEY,       // code: a ct_key
  CT_MOUSE,     // code: a ct_mouse_action, at column and row
  CT_PASTE,     // code: the number of characters that ct_pasted has
  CT_RESIZED,   // the size may have changed, or the program was continued: draw everything
  CT_SIGNAL,    // code: SIGTERM, SIGHUP or SIGINT; finish, then call ct_close and exit by that signal
} ct_event_kind;

typedef enum {
  CT_NO_KEY, CT_UP, CT_DOWN, CT_LEFT, CT_RIGHT, CT_HOME, CT_END, CT_PAGE_UP, CT_PAGE_DOWN,
  CT_ENTER, CT_ESCAPE, CT_BACK_TAB, CT_BACKSPACE, CT_DELETE,
  CT_FUNCTION = 100, // CT_FUNCTION + 1 ... CT_FUNCTION + 12
} ct_key;

/// The actions of the left button and of the wheel.
typedef enum { CT_PRESS, CT_DRAG, CT_RELEASE, CT_WHEEL_UP, CT_WHEEL_DOWN } ct_mouse_action;

typedef struct {
  ct_event_kind kind;
  uint32_t code;
  int32_t column, row; // counted from 0
} ct_event;

/// Waits for the next event, at most for `milliseconds`, or forever when that is negative.
ct_event ct_next_event(int milliseconds);

/// The characters of the last CT_PASTE, as Unicode scalars. They are valid until the next event. Of a longer
/// text there are only the first CT_LONGEST_PASTE.
const uint32_t *ct_pasted(void);
enum { CT_LONGEST_PASTE = 1 << 18 };

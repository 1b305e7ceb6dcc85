// A plain C interface to the terminal, covering ncurses, signals and the crash guard. A process has only one
// terminal, so there is no handle, and nothing from curses.h is exposed. Call every function from the same
// thread; only the crash guard may run on another.
#pragma once
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h> // memcmp, which CursesTerminal uses to find changed cells

// MARK: Opening and closing

typedef enum {
  CT_OPENED,
  CT_NOT_A_TERMINAL,   // standard input or output is a pipe or a file
  CT_UNKNOWN_TERMINAL, // TERM is unset or isn't in the terminfo database
  CT_DUMB_TERMINAL,    // the terminal can't move its cursor
  CT_SYSTEM_ERROR,     // out of file descriptors or memory
} ct_open_result;

typedef struct {
  const char *log_path; // receives standard error while the screen is open; NULL buffers it in memory
  bool monochrome;      // never use color, even if the terminal supports it
  bool unicode;         // look for a UTF-8 locale even if the environment doesn't specify one
  bool is_xterm_like;   // the terminal supports queries and mouse reporting
  bool query_modes;     // it also supports mode queries (DECRQM)
} ct_options;

/// Whether the environment's locale is installed, and is UTF-8. The screen doesn't have to be open.
bool ct_locale_is_utf8(void);

/// Switches the terminal to full-screen mode. Does nothing if the screen is already open.
ct_open_result ct_open(ct_options options);

/// Closes the screen, restores the terminal modes and signal handlers, and prints the captured standard
/// error. Discards unread input, which the shell would otherwise run as a command.
void ct_close(void);

/// The terminfo entry used in place of an unknown TERM, or NULL if no fallback was needed.
const char *ct_fallback_term(void);

/// The installed terminfo entry that is closest to TERM, or NULL if there is none.
const char *ct_suggested_term(void);

/// The number of colors that the terminal supports: 0, 8, 16, 256 or more.
int ct_color_count(void);

/// Whether the terminfo entry describes mouse reports (kmous).
bool ct_terminfo_has_mouse(void);

/// The terminal's background color as 0xRRGGBB, or -1 if it didn't report one.
int32_t ct_background_color(void);

/// Whether the locale is UTF-8, so that non-ASCII characters can be displayed.
bool ct_supports_unicode(void);

/// Whether box-drawing characters are two cells wide, as they are in some East Asian configurations.
bool ct_has_wide_box_characters(void);

void ct_get_size(int *columns, int *rows);

// MARK: Drawing

enum { CT_BOLD = 1, CT_DIM = 2, CT_UNDERLINE = 4, CT_REVERSE = 8 };

typedef struct {
  uint32_t scalar;
  uint64_t marks;     // up to three combining marks of 21 bits each, starting at the low bit
  int16_t foreground; // an index into xterm's 256-color palette, or -1 for the default color
  int16_t background; // likewise
  uint32_t attributes;
} ct_cell;

/// Whether the previous frame has been sent in full and the terminal is ready for more. If not, skip a frame.
bool ct_is_writable(void);

/// Draws `count` characters of any width in `row`, starting at `column`. Nothing is sent until ct_present.
void ct_put(int column, int row, const ct_cell *cells, int count);

/// Clears every cell. Nothing is sent until ct_present.
void ct_erase(void);

/// Sets the cursor's position and visibility for the next frame.
void ct_set_cursor(int column, int row, bool visible);

/// Sends the changes since the previous frame in a single write(2). If the terminal doesn't accept all of it,
/// ct_next_event sends the rest later.
void ct_present(void);

/// Makes the next frame clear the terminal and redraw everything.
void ct_repaint(void);

/// Turns mouse reporting on or off, starting with the next frame. It is always off while we are suspended.
void ct_set_mouse_reporting(bool is_on);

/// Running totals of the output sent to the terminal.
typedef struct {
  uint64_t frames;
  uint64_t writes;
  uint64_t bytes;
} ct_output_stats;

ct_output_stats ct_get_output_stats(void);

/// Restores the terminal and stops the process group, like Ctrl-Z. Reopens the screen on resume.
void ct_suspend(void);

// MARK: Keys and signals

typedef enum {
  CT_NO_EVENT,  // the wait timed out
  CT_CHARACTER, // code: a Unicode scalar, control characters included
  CT_KEY,       // code: a ct_key
  CT_MOUSE,     // code: a ct_mouse_action, at column and row
  CT_PASTE,     // code: the number of characters in ct_pasted_text
  CT_RESIZED,   // the size may have changed, or the program was resumed; redraw everything
  CT_SIGNAL,    // code: SIGTERM, SIGHUP or SIGINT; clean up, call ct_close, then re-raise the signal
} ct_event_kind;

typedef enum {
  CT_NO_KEY, CT_UP, CT_DOWN, CT_LEFT, CT_RIGHT, CT_HOME, CT_END, CT_PAGE_UP, CT_PAGE_DOWN,
  CT_ENTER, CT_ESCAPE, CT_BACK_TAB, CT_BACKSPACE, CT_DELETE,
  CT_FUNCTION = 100, // CT_FUNCTION + 1 ... CT_FUNCTION + 12
} ct_key;

/// What the left mouse button or the wheel did.
typedef enum { CT_PRESS, CT_DRAG, CT_RELEASE, CT_WHEEL_UP, CT_WHEEL_DOWN } ct_mouse_action;

typedef struct {
  ct_event_kind kind;
  uint32_t code;
  int32_t column; // zero-based
  int32_t row;    // zero-based
} ct_event;

/// Waits up to `timeout_ms` for the next event. A negative timeout waits indefinitely.
ct_event ct_next_event(int timeout_ms);

/// The text of the most recent CT_PASTE as Unicode scalars, truncated to CT_MAX_PASTE_LENGTH. The pointer is
/// valid until the next event.
const uint32_t *ct_pasted_text(void);
enum { CT_MAX_PASTE_LENGTH = 1 << 18 };

// MARK: Decoding

/// The part of ct_next_event that turns characters into events. It needs no terminal, so tests can make their
/// own. Times are in milliseconds. Take all of its events before feeding it again.
typedef struct ct_decoder ct_decoder;

/// Responses from the terminal may arrive until `response_deadline`. Pass 0 if none are due.
ct_decoder *ct_decoder_create(int64_t response_deadline);
void ct_decoder_destroy(ct_decoder *decoder);
void ct_decoder_feed(ct_decoder *decoder, uint32_t character, int64_t now);

/// Tells the decoder that no more input has arrived by `now`.
void ct_decoder_idle(ct_decoder *decoder, int64_t now);

/// Returns the next finished event, or CT_NO_EVENT.
ct_event ct_decoder_take(ct_decoder *decoder);

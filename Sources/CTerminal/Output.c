// Sends each frame to the terminal in one piece. ncurses alone would send it in about twenty pieces, which
// users see as tearing, so it writes the frame into memory first. The output never blocks: what the terminal
// does not accept is kept, and there is no next frame until it is sent.
#define _GNU_SOURCE
#include "CPlatform.h"
#include "Parts.h"
#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

static int terminal = -1; // frames are sent here
static int canvas = -1;   // ncurses takes this for the terminal
static int memory = -1;   // the memory file that collects its output
static FILE *canvas_file;

/// A buffer of bytes that are sent in this order.
typedef struct {
  char *bytes;
  size_t count, capacity;
} queue;
static queue unsent; // the output so far; its first `sent` bytes are out already
static size_t sent;
static queue aside; // extra bytes for the next frame
static bool synchronizes;
static ct_traffic traffic;

/// A mode of the terminal that ncurses does not know.
typedef struct {
  const char *on, *off;
  bool is_wanted;
  enum { MODE_OFF, MODE_ON, MODE_UNKNOWN } state; // in the terminal
} private_mode;
enum { mode_count = 2 };
static private_mode modes[mode_count] = {{.on = CT_MOUSE_ON, .off = CT_MOUSE_OFF},
                                         {.on = CT_PASTE_ON, .off = CT_PASTE_OFF}};
static private_mode *const mouse = &modes[0], *const pastes = &modes[1];

enum { patience_in_milliseconds = 1000, patience_at_a_signal = 200 };

static void append(queue *queue, const char *bytes, size_t count) {
  if (queue->count + count > queue->capacity) {
    size_t capacity = 2 * (queue->count + count);
    char *larger = realloc(queue->bytes, capacity);
    if (!larger) return;
    queue->bytes = larger;
    queue->capacity = capacity;
  }
  if (count > 0) memcpy(queue->bytes + queue->count, bytes, count);
  queue->count += count;
}

static void append_text(queue *queue, const char *text) { append(queue, text, strlen(text)); }

/// Opens the terminal a second time, in non-blocking mode. Standard output must stay as it is, because the
/// shell uses it too.
static int open_terminal(void) {
  char name[128];
  int opened = -1;
  if (ttyname_r(STDOUT_FILENO, name, sizeof name) == 0) {
    opened = open(name, O_WRONLY | O_NONBLOCK | O_NOCTTY | O_CLOEXEC);
  }
  return opened >= 0 ? opened : fcntl(STDOUT_FILENO, F_DUPFD_CLOEXEC, 3);
}

/// Returns the file for the output of ncurses, or NULL when no file descriptors are left.
FILE *ct_output_open(void) {
  terminal = open_terminal();
  canvas = fcntl(STDOUT_FILENO, F_DUPFD_CLOEXEC, 3);
  memory = platform_open_anonymous_file("frame");
  if (terminal < 0 || canvas < 0 || memory < 0) return NULL;
  unsent.count = aside.count = sent = 0;
  synchronizes = false;
  for (int i = 0; i < mode_count; i++) {
    modes[i].is_wanted = false;
    modes[i].state = MODE_OFF;
  }
  traffic = (ct_traffic){0};
  canvas_file = fdopen(canvas, "w");
  return canvas_file;
}

void ct_output_close(void) {
  if (canvas_file) fclose(canvas_file); else if (canvas >= 0) close(canvas);
  if (terminal >= 0) close(terminal);
  if (memory >= 0) close(memory);
  canvas_file = NULL;
  terminal = canvas = memory = -1;
}

int ct_output_descriptor(void) { return terminal; }
void ct_output_synchronize(bool is_on) { synchronizes = is_on; }
void ct_output_mark_pastes(bool is_on) { pastes->is_wanted = is_on; }
bool ct_output_waits(void) { return sent < unsent.count; }

/// Sends the unsent bytes for at most `milliseconds`. Returns true when none are left, or when the
/// terminal is gone.
bool ct_output_flush(int milliseconds) {
  int64_t deadline = ct_milliseconds() + milliseconds;
  while (ct_output_waits()) {
    ssize_t written = write(terminal, unsent.bytes + sent, unsent.count - sent);
    if (written > 0) {
      traffic.writes++;
      sent += (size_t)written;
    } else if (errno == EAGAIN) {
      int64_t left = deadline - ct_milliseconds();
      if (left <= 0) return false;
      struct pollfd output = {.fd = terminal, .events = POLLOUT};
      poll(&output, 1, (int)left);
    } else if (errno != EINTR) {
      break; // the terminal is gone: the next poll reports it
    }
  }
  unsent.count = sent = 0;
  return true;
}

/// Redirects all further output of ncurses into memory. Set the terminal's modes before, because ncurses has
/// no terminal after this.
void ct_output_collect(void) {
  dup2(memory, canvas);
  fcntl(canvas, F_SETFD, FD_CLOEXEC);
}

/// The number of bytes that ncurses has written since the last frame. The file may have old bytes behind
/// them. Keeping its pages costs less than to free them for every frame.
static off_t collected_count(void) { return lseek(memory, 0, SEEK_CUR); }

/// Appends the collected bytes to `queue`. `count` must be the number of all of them.
static void append_collected(queue *queue, off_t count) {
  char piece[4096];
  for (off_t offset = 0; offset < count;) {
    size_t wanted = count - offset < (off_t)sizeof piece ? (size_t)(count - offset) : sizeof piece;
    ssize_t length = pread(memory, piece, wanted, offset);
    if (length <= 0) break;
    append(queue, piece, (size_t)length);
    offset += length;
  }
  lseek(memory, 0, SEEK_SET);
}

/// Sends the collected frame with the extra bytes for it. Does nothing when there is nothing to send.
void ct_output_send(void) {
  size_t before = unsent.count;
  for (private_mode *mode = modes; mode < modes + mode_count; mode++) {
    if (mode->state == (mode->is_wanted ? MODE_ON : MODE_OFF)) continue;
    append_text(&unsent, mode->is_wanted ? mode->on : mode->off);
    mode->state = mode->is_wanted ? MODE_ON : MODE_OFF;
  }
  append(&unsent, aside.bytes, aside.count);
  aside.count = 0;
  off_t collected = collected_count();
  if (collected > 0) {
    if (synchronizes) append_text(&unsent, CT_FRAME_BEGINS);
    append_collected(&unsent, collected);
    if (synchronizes) append_text(&unsent, CT_FRAME_ENDS);
  }
  if (unsent.count == before) return;
  traffic.frames++;
  traffic.bytes += unsent.count - before;
  ct_output_flush(0);
}

/// Sends the last output before the shell gets the terminal. It does not wait long for a terminal that
/// accepts no output. Then it drops the rest of the frame that was sent in part.
void ct_output_send_last(void) {
  int patience = ct_signals_stopping() ? patience_at_a_signal : patience_in_milliseconds;
  if (!ct_output_flush(patience)) {
    unsent.count = sent = 0;
    append_text(&unsent, CT_CANCEL);
  }
  if (synchronizes) append_text(&unsent, CT_FRAME_ENDS);
  for (private_mode *mode = modes; mode < modes + mode_count; mode++) {
    if (mode->state != MODE_OFF) append_text(&unsent, mode->off);
    mode->state = MODE_OFF;
  }
  append_collected(&unsent, collected_count());
  traffic.frames++;
  traffic.bytes += unsent.count;
  if (!ct_output_flush(ct_signals_stopping() ? 0 : patience)) unsent.count = sent = 0;
}

/// Marks the modes that ncurses does not know as changed, because another program may have changed them. The
/// next frame sets them again.
void ct_output_forget_modes(void) {
  for (private_mode *mode = modes; mode < modes + mode_count; mode++) {
    if (mode->state == MODE_ON) mode->state = MODE_UNKNOWN;
  }
}

void ct_mouse(bool is_on) { mouse->is_wanted = is_on; }

void ct_put_aside(const char *bytes, size_t count) { append(&aside, bytes, count); }

ct_traffic ct_sent(void) { return traffic; }

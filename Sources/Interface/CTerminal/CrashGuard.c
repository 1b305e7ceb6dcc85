// Restores the terminal after a crash, and prints the captured standard error on it. A signal handler may
// only call async-signal-safe functions, so the restore sequence is prepared when the screen opens.
#define _GNU_SOURCE
#include "CPlatform.h"
#include "Internal.h"
#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <string.h>
#include <termios.h>
#include <unistd.h>

static const int fatal_signals[] = {SIGSEGV, SIGILL, SIGTRAP, SIGABRT, SIGBUS, SIGFPE, SIGQUIT};
enum { fatal_count = sizeof fatal_signals / sizeof *fatal_signals, restore_timeout_ms = 200 };

static struct sigaction previous_actions[fatal_count];
static volatile sig_atomic_t is_armed;
static int terminal = -1;
static struct termios shell_modes;
static bool has_shell_modes;
static char restore_sequence[512];
static size_t restore_sequence_length;

static int original_stderr = -1;
static int capture_file = -1;
static off_t capture_offset; // where our output starts in the log

static void write_all(int descriptor, const char *bytes, size_t count) {
  while (count > 0) {
    ssize_t written = write(descriptor, bytes, count);
    if (written < 0 && errno == EINTR) continue;
    if (written <= 0) return;
    bytes += written;
    count -= (size_t)written;
  }
}

void ct_guard_restore_shell_modes(void) {
  if (has_shell_modes) tcsetattr(terminal, TCSANOW, &shell_modes);
}

/// Restores the terminal. Only the first call has an effect.
void ct_guard_restore(void) {
  if (!is_armed) return;
  is_armed = 0;
  signal(SIGTTOU, SIG_IGN); // otherwise, setting the modes from the background would stop the process
  struct pollfd output = {.fd = terminal, .events = POLLOUT};
  if (poll(&output, 1, restore_timeout_ms) == 1) {
    write_all(terminal, restore_sequence, restore_sequence_length);
  }
  ct_guard_restore_shell_modes();
  ct_replay_stderr();
}

/// Whether returning from the handler triggers the signal again. A real fault does, which lets the previous
/// handler (Swift's backtrace) see the original fault.
static bool repeats_on_return(int number, const siginfo_t *info) {
#ifdef __APPLE__
  // Darwin's si_code doesn't reliably distinguish a fault from kill(2), and raising a fault again is safe.
  (void)number;
  (void)info;
  return false;
#else
  return info->si_code > 0 && number != SIGTRAP && number != SIGABRT && number != SIGQUIT;
#endif
}

static void on_fatal(int number, siginfo_t *info, void *context) {
  (void)context;
  int saved_errno = errno;
  ct_guard_restore();
  for (int i = 0; i < fatal_count; i++) {
    if (fatal_signals[i] == number) sigaction(number, &previous_actions[i], NULL);
  }
  if (!repeats_on_return(number, info)) raise(number);
  errno = saved_errno;
}

/// Saves the terminal modes and installs handlers for the fatal signals. Call it before starting ncurses.
void ct_guard_arm(int descriptor) {
  terminal = descriptor;
  restore_sequence_length = 0;
  has_shell_modes = tcgetattr(terminal, &shell_modes) == 0;
  stack_t current;
  if (sigaltstack(NULL, &current) == 0 && (current.ss_flags & SS_DISABLE)) {
    static char stack_memory[64 * 1024];
    stack_t signal_stack = {.ss_sp = stack_memory, .ss_size = sizeof stack_memory};
    sigaltstack(&signal_stack, NULL);
  }
  struct sigaction action = {.sa_sigaction = on_fatal, .sa_flags = SA_ONSTACK | SA_SIGINFO};
  sigemptyset(&action.sa_mask);
  for (int i = 0; i < fatal_count; i++) sigaction(fatal_signals[i], &action, &previous_actions[i]);
  is_armed = 1;
}

void ct_guard_set_restore_sequence(const char *bytes, size_t count) {
  if (count > sizeof restore_sequence) count = sizeof restore_sequence;
  memcpy(restore_sequence, bytes, count);
  restore_sequence_length = count;
}

void ct_guard_disarm(void) {
  if (terminal < 0) return;
  is_armed = 0;
  for (int i = 0; i < fatal_count; i++) sigaction(fatal_signals[i], &previous_actions[i], NULL);
  terminal = -1;
}

/// Redirects standard error to the log, or to an anonymous file, so that it can't corrupt the screen. Does
/// nothing if standard error isn't a terminal.
void ct_capture_stderr(const char *log_path) {
  if (!isatty(STDERR_FILENO)) return;
  int file = -1;
  if (log_path) file = open(log_path, O_RDWR | O_CREAT | O_APPEND | O_CLOEXEC | O_NOFOLLOW, 0600);
  // Reject a log that isn't seekable. A pipe that nobody reads would block the program once it fills up.
  if (file >= 0 && lseek(file, 0, SEEK_END) < 0) {
    close(file);
    file = -1;
  }
  if (file < 0) file = platform_open_anonymous_file("stderr");
  if (file < 0) return;
  int original = fcntl(STDERR_FILENO, F_DUPFD_CLOEXEC, 3);
  if (original < 0) {
    close(file);
    return;
  }
  capture_offset = lseek(file, 0, SEEK_END);
  capture_file = file;
  original_stderr = original;
  dup2(file, STDERR_FILENO);
}

/// Restores standard error, and prints everything that was captured in the meantime.
void ct_replay_stderr(void) {
  if (original_stderr < 0) return;
  dup2(original_stderr, STDERR_FILENO);
  close(original_stderr);
  original_stderr = -1;
  char buffer[1024];
  off_t offset = capture_offset;
  ssize_t count;
  while ((count = pread(capture_file, buffer, sizeof buffer, offset)) > 0) {
    write_all(STDERR_FILENO, buffer, (size_t)count);
    offset += count;
  }
  close(capture_file);
  capture_file = -1;
}

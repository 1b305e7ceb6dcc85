// Terminal sizes, and running a program on a pseudo-terminal. This avoids forkpty, which isn't in POSIX.
#define _GNU_SOURCE
#include "CPlatform.h"
#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <stdlib.h>
#include <sys/ioctl.h>
#include <unistd.h>

/// Opens the child's end of a pseudo-terminal, given our end.
static int open_child_end(int terminal) {
  char name[128];
  if (ptsname_r(terminal, name, sizeof name) != 0) return -1;
  return open(name, O_RDWR | O_NOCTTY | O_CLOEXEC);
}

/// Runs in the child. Starts a session on the terminal and drops everything inherited from the parent.
static _Noreturn void exec_on_terminal(
  int child_end, const char *path, char *const arguments[], char *const environment[]) {
  setsid();
  ioctl(child_end, TIOCSCTTY, 0);
  for (int stream = 0; stream < 3; stream++) dup2(child_end, stream);
  for (int descriptor = 3; descriptor < 1024; descriptor++) close(descriptor);
  sigset_t no_signals;
  sigemptyset(&no_signals);
  sigprocmask(SIG_SETMASK, &no_signals, NULL);
  for (int number = 1; number < 32; number++) signal(number, SIG_DFL);
  execve(path, arguments, environment);
  _exit(127);
}

int platform_pty_spawn(
  const char *path, char *const arguments[], char *const environment[], int columns, int rows,
  pid_t *process) {
  int terminal = posix_openpt(O_RDWR | O_NOCTTY);
  if (terminal < 0) return -1;
  fcntl(terminal, F_SETFD, FD_CLOEXEC);
  bool is_unlocked = grantpt(terminal) == 0 && unlockpt(terminal) == 0;
  int child_end = is_unlocked ? open_child_end(terminal) : -1;
  bool is_ready = child_end >= 0 && platform_pty_resize(child_end, columns, rows) == 0;
  pid_t child = is_ready ? fork() : -1;
  if (child == 0) exec_on_terminal(child_end, path, arguments, environment);
  int error = errno;
  if (child_end >= 0) close(child_end);
  if (child < 0) {
    close(terminal);
    errno = error;
    return -1;
  }
  *process = child;
  return terminal;
}

int platform_pty_unread_bytes(int terminal) {
  int child_end = open_child_end(terminal);
  if (child_end < 0) return -1;
  int count = 0;
  int result = ioctl(child_end, FIONREAD, &count);
  close(child_end);
  return result == 0 ? count : -1;
}

int platform_pty_resize(int terminal, int columns, int rows) {
  struct winsize size = {.ws_row = (unsigned short)rows, .ws_col = (unsigned short)columns};
  return ioctl(terminal, TIOCSWINSZ, &size);
}

int platform_terminal_columns(int terminal) {
  struct winsize size;
  return ioctl(terminal, TIOCGWINSZ, &size) == 0 ? size.ws_col : -1;
}

// Terminal sizes, and running a program on a pseudo-terminal. This avoids forkpty, which isn't in POSIX.
#define _GNU_SOURCE
#include "CPlatform.h"
#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <stdlib.h>
#include <sys/ioctl.h>
#include <unistd.h>

/// Opens the program's end of a pseudo-terminal, given our end.
static int open_program_end(int terminal) {
  char name[128];
  if (ptsname_r(terminal, name, sizeof name) != 0) return -1;
  return open(name, O_RDWR | O_NOCTTY | O_CLOEXEC);
}

/// Runs in the child. Starts a session on the terminal and drops everything inherited from the parent.
static _Noreturn void exec_on(int end, const char *path, char *const arguments[], char *const environment[]) {
  setsid();
  ioctl(end, TIOCSCTTY, 0);
  for (int stream = 0; stream < 3; stream++) dup2(end, stream);
  for (int descriptor = 3; descriptor < 1024; descriptor++) close(descriptor);
  sigset_t none;
  sigemptyset(&none);
  sigprocmask(SIG_SETMASK, &none, NULL);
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
  int end = grantpt(terminal) == 0 && unlockpt(terminal) == 0 ? open_program_end(terminal) : -1;
  pid_t child = end >= 0 && platform_pty_resize(end, columns, rows) == 0 ? fork() : -1;
  if (child == 0) exec_on(end, path, arguments, environment);
  int error = errno;
  if (end >= 0) close(end);
  if (child < 0) {
    close(terminal);
    errno = error;
    return -1;
  }
  *process = child;
  return terminal;
}

int platform_pty_unread_bytes(int terminal) {
  int end = open_program_end(terminal);
  if (end < 0) return -1;
  int count = 0;
  int result = ioctl(end, FIONREAD, &count);
  close(end);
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

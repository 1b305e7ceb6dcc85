// Finds out whether virtual time can work here. Containers and hardened systems often deny part of it.
#include "VirtualTime.h"

#if HAS_VIRTUAL_TIME
#include <errno.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <sys/ptrace.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

/// Waits until the gate closes, installs the filter and makes a call that it traps.
static _Noreturn void be_traced(int gate[2]) {
  char byte;
  close(gate[1]);
  if (read(gate[0], &byte, 1) != 0 || !calls_install_filter()) _exit(errno);
  syscall(SYS_getpid);
  _exit(ENOSYS);
}

static const char *try_copying_descriptor(pid_t child, int descriptor) {
  int pidfd = (int)syscall(SYS_pidfd_open, child, 0);
  if (pidfd < 0) return "pidfd_open";
  int copy = (int)syscall(SYS_pidfd_getfd, pidfd, descriptor, 0);
  close(pidfd);
  if (copy < 0) return "pidfd_getfd";
  close(copy);
  return NULL;
}

/// Opens the gate and returns the name of the first feature that fails, with `errno` set, or NULL.
static const char *try_tracing(pid_t child, int gate[2]) {
  long result = ptrace(PTRACE_SEIZE, child, 0, PTRACE_O_TRACESECCOMP | PTRACE_O_EXITKILL);
  close(gate[1]);
  if (result != 0) return "ptrace";
  siginfo_t event;
  if (waitid(P_PID, (id_t)child, &event, WEXITED | WSTOPPED | WNOWAIT) != 0) return "waitid";
  if (event.si_code != CLD_TRAPPED) {
    errno = event.si_code == CLD_EXITED ? event.si_status : EPERM;
    return "seccomp";
  }
  Thread thread = {.id = child};
  int value;
  if (!thread_read(&thread, (Address)gate, &value, sizeof value)) return "process_vm_readv";
  if (!thread_write(&thread, (Address)gate, &value, sizeof value)) return "process_vm_writev";
  ProcessStatus status;
  if (!read_process_status(child, &status)) return "/proc";
  return try_copying_descriptor(child, gate[0]);
}

const char *virtual_time_obstacle(void) {
  int gate[2];
  if (pipe(gate) != 0) return "there are too many open files";
  pid_t child = fork();
  if (child < 0) return "there are too many processes";
  if (child == 0) be_traced(gate);
  const char *feature = try_tracing(child, gate);
  static char reason[128];
  if (feature) snprintf(reason, sizeof reason, "this system doesn't allow %s (%s)", feature, strerror(errno));
  close(gate[0]);
  kill(child, SIGKILL);
  while (waitpid(child, NULL, 0) == child) continue;
  return feature ? reason : NULL;
}

#endif

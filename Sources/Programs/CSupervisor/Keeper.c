// In real time, nothing in the kernel ties the program's life to ours, and SIGKILL leaves us no chance to
// clean up. So the program runs under a keeper, whose only job is to outlive the supervisor and kill what's
// left. If the keeper is killed instead, the supervisor inherits its descendants and does the same.
#include "Supervisor.h"
#include <fcntl.h>
#include <signal.h>
#include <sys/select.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>
#ifdef __linux__
#include <sys/prctl.h>
#endif

static void interrupt_wait(int number) { (void)number; }

/// Reaps children until the program ends or the supervisor hangs up.
static void watch(pid_t program, int connection) {
  // SIGCHLD is blocked except during pselect, so it can't slip in between the check and the wait.
  sigset_t child_signal;
  sigset_t usual_mask;
  sigemptyset(&child_signal);
  sigaddset(&child_signal, SIGCHLD);
  sigprocmask(SIG_BLOCK, &child_signal, &usual_mask);
  signal(SIGCHLD, interrupt_wait);
  fd_set readable;
  do {
    int status;
    for (pid_t child; (child = waitpid(-1, &status, WNOHANG)) > 0;) {
      if (child != program) continue;
      send(connection, &status, sizeof status, 0);
      return;
    }
    FD_ZERO(&readable);
    FD_SET(connection, &readable);
  } while (pselect(connection + 1, &readable, NULL, NULL, NULL, &usual_mask) < 0);
}

static _Noreturn void keep(const Options *options, int connection) {
  // With a session and a name of its own, the keeper also survives `killall -9 netsplit`.
  setsid();
#ifdef __linux__
  prctl(PR_SET_NAME, "node-keeper");
#endif
  tree_adopt_orphans();
  // Let go of the supervisor's streams, so that netsplit sees them close when the supervisor dies.
  pipes_attach();
  pid_t program = fork();
  if (program == 0) launch_become_program(options, false);
  if (program < 0) _exit(1);
  watch(program, connection);
  tree_signal(getpid(), SIGKILL);
  kill(-program, SIGKILL);
  tree_kill_descendants();
  _exit(0);
}

Keeper keeper_start(const Options *options) {
  int ends[2];
  if (socketpair(AF_UNIX, SOCK_STREAM, 0, ends) != 0) protocol_fail_call("socketpair");
  fcntl(ends[1], F_SETFD, FD_CLOEXEC);
  pid_t keeper = fork();
  if (keeper < 0) protocol_fail_call("fork");
  if (keeper == 0) {
    close(ends[0]);
    keep(options, ends[1]);
  }
  close(ends[1]);
  fcntl(ends[0], F_SETFL, O_NONBLOCK);
  return (Keeper){keeper, ends[0]};
}

// The system calls that an isolated node can't make, and what a process that grades a student's program does
// to protect itself and the machine.
#include "Supervisor.h"
#include "CSupervisor.h"
#include <grp.h>
#include <signal.h>
#include <sys/resource.h>
#include <unistd.h>

#ifdef __linux__
#include <errno.h>
#include <fcntl.h>
#include <linux/audit.h>
#include <linux/filter.h>
#include <linux/sched.h>
#include <linux/seccomp.h>
#include <stddef.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/syscall.h>

#ifdef __aarch64__
#define NATIVE_ARCHITECTURE AUDIT_ARCH_AARCH64
#else
#define NATIVE_ARCHITECTURE AUDIT_ARCH_X86_64
#endif
/// Calls with this bit belong to the x32 interface, which has its own numbers.
#define X32_CALL_BIT 0x40000000
// This is newer than the headers of some systems that we build on.
#ifndef SYS_setxattrat
#define SYS_setxattrat 463
#endif
#ifndef SYS_openat2
#define SYS_openat2 437
#endif

// A jump gives the number of instructions to skip if its test is true, and then if it's false.
#define LOAD(field) BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(struct seccomp_data, field))
#define ALLOW BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ALLOW)
#define FAIL(error) BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ERRNO | (error))
#define REFUSE(call, error) BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, call, 0, 1), FAIL(error)
/// Refuses a call if one of its arguments passes a test: BPF_JEQ, or BPF_JSET for having any of the bits.
#define REFUSE_IF(call, argument, test, value) \
  BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, call, 0, 4), LOAD(args[argument]), \
      BPF_JUMP(BPF_JMP | test | BPF_K, value, 0, 1), FAIL(EPERM), ALLOW
/// Refuses to truncate a file while opening it, unless that's for writing, which Landlock checks.
#define REFUSE_TRUNCATING(call, flags) \
  BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, call, 0, 6), LOAD(args[flags]), \
      BPF_STMT(BPF_ALU | BPF_AND | BPF_K, O_ACCMODE | O_TRUNC), \
      BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, O_RDONLY | O_TRUNC, 1, 0), \
      BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, O_ACCMODE | O_TRUNC, 0, 1), FAIL(EACCES), ALLOW

static bool install(struct sock_filter *instructions, unsigned short count) {
  if (prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) != 0) return false;
  return prctl(PR_SET_SECCOMP, SECCOMP_MODE_FILTER, &(struct sock_fprog){count, instructions}) == 0;
}

/// Forbids, for us and our descendants, the calls that would get around a sandbox's limits.
static bool filter_grader(void) {
  struct sock_filter instructions[] = {
      LOAD(arch),
      BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, NATIVE_ARCHITECTURE, 1, 0),
      FAIL(ENOSYS),
      LOAD(nr),
      BPF_JUMP(BPF_JMP | BPF_JGE | BPF_K, X32_CALL_BIT, 0, 1),
      FAIL(ENOSYS),
      // A program could otherwise starve its judge of descriptors or CPU time, which would blind it.
      REFUSE_IF(SYS_prlimit64, 0, BPF_JSET, 0xFFFFFFFF),
      REFUSE(SYS_setpriority, EPERM),
      REFUSE(SYS_sched_setscheduler, EPERM),
      REFUSE(SYS_sched_setattr, EPERM),
      // No namespace hides the teacher's keyring.
      REFUSE(SYS_keyctl, EPERM),
      REFUSE(SYS_add_key, EPERM),
      REFUSE(SYS_request_key, EPERM),
      // Nor does one cut a virtual machine off from its host. io_uring is another way to open a socket.
      REFUSE_IF(SYS_socket, 0, BPF_JEQ, AF_VSOCK),
      REFUSE(SYS_io_uring_setup, ENOSYS),
      // In a new user namespace, a program could mount a disk of any size. A filter can't read the flags of
      // clone3, but its callers fall back to clone.
      REFUSE_IF(SYS_unshare, 0, BPF_JSET, CLONE_NEWUSER),
      REFUSE_IF(SYS_clone, 0, BPF_JSET, CLONE_NEWUSER),
      REFUSE(SYS_clone3, ENOSYS),
      ALLOW,
  };
  return install(instructions, COUNT(instructions));
}

bool confinement_filter_node(bool traps_sockets) {
  // This also refuses the calls of other architectures.
  if (!filter_grader()) return false;
  struct sock_filter instructions[] = {
      LOAD(nr),
      BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, SYS_socket, 0, 1),
      BPF_STMT(BPF_RET | BPF_K, traps_sockets ? SECCOMP_RET_TRACE : SECCOMP_RET_ERRNO | EACCES),
      REFUSE(SYS_bind, EACCES),
      // Runtimes need pairs of stream sockets. Half of a datagram pair could send to any address.
      REFUSE_IF(SYS_socketpair, 1, BPF_JSET, SOCK_DGRAM),
      REFUSE(SYS_shmget, EACCES),
      REFUSE(SYS_msgget, EACCES),
      REFUSE(SYS_semget, EACCES),
      REFUSE(SYS_mq_open, EACCES),
      // Landlock doesn't cover extended attributes, which hold data as well as a file does.
      REFUSE(SYS_setxattr, ENOTSUP),
      REFUSE(SYS_lsetxattr, ENOTSUP),
      REFUSE(SYS_fsetxattr, ENOTSUP),
      REFUSE(SYS_setxattrat, ENOTSUP),
      REFUSE(SYS_removexattr, ENOTSUP),
      REFUSE(SYS_lremovexattr, ENOTSUP),
      REFUSE(SYS_fremovexattr, ENOTSUP),
      // A node could pin its judge to one core. Runtimes pin their own threads, so this seems to succeed.
      REFUSE(SYS_sched_setaffinity, 0),
      ALLOW,
  };
  return install(instructions, COUNT(instructions));
}

bool confinement_filter_truncation(void) {
  struct sock_filter instructions[] = {
      LOAD(nr),
      REFUSE(SYS_truncate, EACCES),
#ifdef SYS_open
      REFUSE_TRUNCATING(SYS_open, 1),
#endif
      REFUSE_TRUNCATING(SYS_openat, 2),
      // A filter can't read the flags of openat2, but its callers fall back to openat.
      REFUSE(SYS_openat2, ENOSYS),
      ALLOW,
  };
  return install(instructions, COUNT(instructions));
}
#endif

bool supervisor_confine(uint32_t user, int max_tasks) {
  // Even without its capabilities, root owns the system's files and is exempt from the limit on processes.
  if (geteuid() == 0 && (setgroups(0, NULL) != 0 || setgid(user) != 0 || setuid(user) != 0)) return false;
  // This only fails if the limit is lower already.
  if (max_tasks > 0) setrlimit(RLIMIT_NPROC, &(struct rlimit){(rlim_t)max_tasks, (rlim_t)max_tasks});
  launch_close_inherited_descriptors();
  tree_adopt_orphans();
#ifdef __linux__
  // Switching users has undone bubblewrap's --die-with-parent.
  prctl(PR_SET_PDEATHSIG, SIGKILL, 0, 0, 0);
  return prctl(PR_SET_DUMPABLE, 0, 0, 0, 0) == 0 && filter_grader();
#else
  return true;
#endif
}

int64_t supervisor_measure_descendants(int *thread_count) {
  Usage usage = tree_usage(getpid());
  *thread_count = usage.thread_count;
  return usage.memory_bytes;
}

void supervisor_kill_descendants(void) { tree_signal(getpid(), SIGKILL); }

void supervisor_end_descendants(void) { tree_kill_descendants(); }

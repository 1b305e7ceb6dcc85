// The system calls that we trap. All others go straight to the kernel, at full speed.
#include "VirtualTime.h"

#if HAS_VIRTUAL_TIME
#include <errno.h>
#include <linux/audit.h>
#include <linux/filter.h>
#include <linux/sched.h>
#include <linux/seccomp.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/ptrace.h>
#include <sys/syscall.h>

// These are newer than the headers of some systems that we build on.
#ifndef SYS_epoll_pwait2
#define SYS_epoll_pwait2 441
#endif
#ifndef SYS_futex_waitv
#define SYS_futex_waitv 449
#endif

static void handle_getpid(Thread *thread) { thread_answer(thread, thread->process->virtual_id); }

static void handle_gettid(Thread *thread) { thread_answer(thread, thread->virtual_id); }

/// Runtimes size their thread pools by the number of cores, so every machine has to look the same.
static void handle_sched_getaffinity(Thread *thread) {
  uint64_t mask = 1;
  if (thread->arguments[1] < sizeof mask) {
    thread_answer(thread, -EINVAL);
    return;
  }
  bool has_written = thread_write(thread, thread->arguments[2], &mask, sizeof mask);
  thread_answer(thread, has_written ? (int64_t)sizeof mask : -EFAULT);
}

static void handle_getcpu(Thread *thread) {
  thread_write_zeros(thread, thread->arguments[0], sizeof(unsigned));
  thread_write_zeros(thread, thread->arguments[1], sizeof(unsigned));
  thread_answer(thread, 0);
}

static void handle_exit(Thread *thread) {
  if (thread->id != thread->process->id || thread->process->thread_count == 1) return;
  ptrace(PTRACE_CONT, thread->id, 0, 0);
  scheduler_wait(thread, EXITED, NEVER);
}

static void handle_exit_group(Thread *thread) { thread->process->is_dying = true; }

static void pretend_to_succeed(Thread *thread) { thread_answer(thread, 0); }

/// Runtimes expect some calls to be missing on older kernels, and fall back on ones that we can handle.
static void pretend_to_be_missing(Thread *thread) { thread_answer(thread, -ENOSYS); }

static const struct {
  long number;
  void (*handle)(Thread *thread);
} trapped_calls[] = {
    {SYS_clock_gettime, handle_clock_gettime},
    {SYS_gettimeofday, handle_gettimeofday},
    {SYS_time, handle_time},
    {SYS_times, handle_times},
    {SYS_getrusage, handle_getrusage},
    {SYS_nanosleep, handle_nanosleep},
    {SYS_clock_nanosleep, handle_clock_nanosleep},
    {SYS_sched_yield, handle_sched_yield},

    {SYS_futex, handle_futex},
    {SYS_getrandom, handle_getrandom},

    {SYS_read, handle_read},
    {SYS_readv, handle_read},
    {SYS_recvfrom, handle_read},
    {SYS_recvmsg, handle_read},
    {SYS_accept, handle_read},
    {SYS_accept4, handle_read},
    {SYS_poll, handle_poll},
    {SYS_ppoll, handle_poll},
    {SYS_select, handle_select},
    {SYS_pselect6, handle_select},
    {SYS_epoll_wait, handle_epoll_wait},
    {SYS_epoll_pwait, handle_epoll_wait},
    {SYS_epoll_ctl, handle_epoll_ctl},

    {SYS_alarm, handle_alarm},
    {SYS_setitimer, handle_setitimer},
    {SYS_timer_create, handle_timer_create},
    {SYS_timer_settime, handle_timer_settime},
    {SYS_timer_delete, handle_timer_delete},
    {SYS_timerfd_create, handle_timerfd_create},
    {SYS_timerfd_settime, handle_timerfd_settime},

    {SYS_kill, handle_kill},
    {SYS_tkill, handle_kill},
    {SYS_tgkill, handle_kill},
    {SYS_pause, handle_signal_wait},
    {SYS_rt_sigsuspend, handle_signal_wait},
    {SYS_rt_sigtimedwait, handle_signal_wait},
    {SYS_wait4, handle_child_wait},
    {SYS_waitid, handle_child_wait},

    {SYS_getpid, handle_getpid},
    {SYS_gettid, handle_gettid},
    {SYS_getcpu, handle_getcpu},
    {SYS_sched_getaffinity, handle_sched_getaffinity},
    {SYS_sched_setaffinity, pretend_to_succeed},
    {SYS_exit, handle_exit},
    {SYS_exit_group, handle_exit_group},

    // A simulated crash can't lose what the kernel has, so there's no need to wait for the real disk.
    {SYS_fsync, pretend_to_succeed},
    {SYS_fdatasync, pretend_to_succeed},

    {SYS_epoll_pwait2, pretend_to_be_missing},
    {SYS_futex_waitv, pretend_to_be_missing},
    {SYS_io_uring_setup, pretend_to_be_missing},
    {SYS_rseq, pretend_to_be_missing},
};

/// Refuses to create a child that we wouldn't trace, since it would survive if we were killed. A filter can't
/// see the flags of clone3, so that seems to be missing, and the C library falls back on clone.
static bool forbid_untraced_children(void) {
  enum { CLONE_ON_I386 = 120, CLONE3 = 435, X32_BIT = 0x40000000 };
  struct sock_filter instructions[] = {
      BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(struct seccomp_data, nr)),
      BPF_STMT(BPF_ALU | BPF_AND | BPF_K, ~(uint32_t)X32_BIT),
      BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, CLONE3, 0, 1),
      BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ERRNO | ENOSYS),
      BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, SYS_clone, 3, 0),
      BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, CLONE_ON_I386, 0, 5),
      BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(struct seccomp_data, arch)),
      BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, AUDIT_ARCH_I386, 0, 3),
      BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(struct seccomp_data, args[0])),
      BPF_JUMP(BPF_JMP | BPF_JSET | BPF_K, CLONE_UNTRACED, 0, 1),
      BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ERRNO | EPERM),
      BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ALLOW),
  };
  struct sock_fprog filter = {COUNT(instructions), instructions};
  return prctl(PR_SET_SECCOMP, SECCOMP_MODE_FILTER, &filter) == 0;
}

bool calls_install_filter(void) {
  enum { CALL_COUNT = COUNT(trapped_calls), FIRST_TEST = 3, ALLOW = FIRST_TEST + CALL_COUNT, TRAP };
  // A jump gives the number of instructions to skip if its test is true, and then if it's false.
  struct sock_filter instructions[] = {
      BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(struct seccomp_data, arch)),
      BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, AUDIT_ARCH_X86_64, 0, CALL_COUNT + 1),
      BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(struct seccomp_data, nr)),
      [ALLOW] = BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ALLOW),
      [TRAP] = BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_TRACE),
  };
  for (int index = 0; index < CALL_COUNT; index++) {
    uint32_t number = (uint32_t)trapped_calls[index].number;
    instructions[FIRST_TEST + index] =
        (struct sock_filter)BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, number, (uint8_t)(CALL_COUNT - index), 0);
  }
  struct sock_fprog filter = {COUNT(instructions), instructions};
  // Giving up setuid programs is what lets us install a filter without being root.
  if (prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) != 0) return false;
  return forbid_untraced_children() && prctl(PR_SET_SECCOMP, SECCOMP_MODE_FILTER, &filter) == 0;
}

void calls_handle(Thread *thread) {
  thread_load_registers(thread);
  const struct user_regs_struct *registers = &thread->registers;
  uint64_t arguments[] = {registers->rdi, registers->rsi, registers->rdx,
                          registers->r10, registers->r8,  registers->r9};
  memcpy(thread->arguments, arguments, sizeof arguments);
  thread->call = (long)registers->orig_rax;
  for (size_t index = 0; index < COUNT(trapped_calls); index++) {
    if (trapped_calls[index].number != thread->call) continue;
    trapped_calls[index].handle(thread);
    return;
  }
  // A seed has to give the same run with and without isolation, so these don't use up the thread's turn.
  if (refusals_handle(thread)) thread->call_count--;
}

void calls_time_out(Thread *thread) {
  switch (thread->state) {
  case SLEEPING:
    thread_answer(thread, 0);
    break;
  case AWAITING_FUTEX:
  case AWAITING_LOCK:
    thread_answer(thread, -ETIMEDOUT);
    break;
  case AWAITING_SIGNAL:
    thread_answer(thread, -EAGAIN);
    break;
  case AWAITING_DESCRIPTORS:
    descriptors_time_out(thread);
    break;
  default:
    thread_wake(thread);
  }
}

#endif

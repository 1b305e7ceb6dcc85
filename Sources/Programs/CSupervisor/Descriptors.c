// The calls that wait for a descriptor. We poll our own copies of the descriptors, and let the call through
// to the kernel only once it can't block.
#include "VirtualTime.h"

#if HAS_VIRTUAL_TIME
#include <errno.h>
#include <fcntl.h>
#include <sys/select.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/sysmacros.h>
#include <unistd.h>

int descriptors_copy(const Thread *thread, int descriptor) {
  int copy = (int)syscall(SYS_pidfd_getfd, thread->process->pidfd, descriptor, 0);
  if (copy < 0 && errno == EMFILE) {
    protocol_fail("too-many-tasks", "it waited for too many files and sockets at once");
  }
  if (copy >= 0) startup_note_descriptor(thread->process, copy);
  return copy;
}

/// Adds a descriptor to those that the thread waits for, and returns our copy, or -1 if it isn't open.
static int watch(Thread *thread, int descriptor, short events) {
  struct pollfd entry = {descriptors_copy(thread, descriptor), events, 0};
  if (entry.fd >= 0) buffer_append(&thread->watched, &entry, sizeof entry);
  return entry.fd;
}

static size_t watched_count(const Thread *thread) { return thread->watched.count / sizeof(struct pollfd); }

bool descriptors_are_ready(const Thread *thread) {
  int count;
  do {
    count = poll((struct pollfd *)thread->watched.bytes, watched_count(thread), 0);
  } while (count < 0 && errno == EINTR);
  return count > 0;
}

void descriptors_unwatch(Thread *thread) {
  const struct pollfd *entries = (struct pollfd *)thread->watched.bytes;
  for (size_t index = 0; index < watched_count(thread); index++) close(entries[index].fd);
  thread->watched.count = 0;
}

/// Lets the call through if a watched descriptor is ready, and otherwise has the thread wait.
static void await_watched(Thread *thread, Nanoseconds timeout) {
  if (descriptors_are_ready(thread)) {
    scheduler_note_progress(thread);
    thread_wake(thread);
    return;
  }
  if (signals_temporary_mask(thread)) may_have_signals = true;
  scheduler_wait(thread, AWAITING_DESCRIPTORS, deadline_after(thread, timeout));
}

// MARK: Reading

static bool is_random_device(const struct stat *file) {
  return S_ISCHR(file->st_mode) && (file->st_rdev == makedev(1, 8) || file->st_rdev == makedev(1, 9));
}

static bool is_nonblocking(const Thread *thread, int copy) {
  if (thread->call == SYS_recvfrom && thread->arguments[3] & MSG_DONTWAIT) return true;
  if (thread->call == SYS_recvmsg && thread->arguments[2] & MSG_DONTWAIT) return true;
  return fcntl(copy, F_GETFL) & O_NONBLOCK;
}

void handle_read(Thread *thread) {
  int copy = watch(thread, (int)thread->arguments[0], POLLIN);
  struct stat file;
  if (copy < 0 || fstat(copy, &file) != 0 || S_ISREG(file.st_mode)) {
    thread_wake(thread);
  } else if (thread->call == SYS_read && is_random_device(&file)) {
    thread_answer(thread, random_fill(thread, thread->arguments[1], thread->arguments[2]));
  } else if (is_nonblocking(thread, copy) && !descriptors_are_ready(thread)) {
    thread_answer(thread, -EAGAIN);
    scheduler_note_poll(thread, NAPPING);
  } else {
    await_watched(thread, NEVER);
  }
}

// MARK: poll, select and epoll

static Address poll_entry_address(const Thread *thread, size_t index) {
  return thread->arguments[0] + index * sizeof(struct pollfd);
}

void handle_poll(Thread *thread) {
  for (size_t index = 0; index < (unsigned)thread->arguments[1]; index++) {
    struct pollfd entry;
    bool is_readable = thread_read(thread, poll_entry_address(thread, index), &entry, sizeof entry);
    if (!is_readable || (entry.fd >= 0 && watch(thread, entry.fd, entry.events) < 0)) {
      // The kernel will report the mistake right away.
      thread_wake(thread);
      return;
    }
  }
  uint64_t timeout = thread->arguments[2];
  bool has_timespec = thread->call == SYS_ppoll;
  await_watched(thread, has_timespec ? read_time(thread, timeout, TIMESPEC) : (int)timeout * MILLISECOND);
}

/// What select's three sets wait for. They're its arguments 1 to 3.
static const short select_events[] = {POLLIN, POLLOUT, POLLPRI};

static int select_limit(const Thread *thread) {
  return (int)max(0, min((int)thread->arguments[0], FD_SETSIZE));
}

static size_t select_set_size(const Thread *thread) {
  return (size_t)(select_limit(thread) + NFDBITS - 1) / NFDBITS * sizeof(fd_mask);
}

void handle_select(Thread *thread) {
  for (size_t index = 0; index < COUNT(select_events); index++) {
    fd_set set;
    if (!thread_read(thread, thread->arguments[1 + index], &set, select_set_size(thread))) continue;
    for (int descriptor = 0; descriptor < select_limit(thread); descriptor++) {
      if (!FD_ISSET(descriptor, &set) || watch(thread, descriptor, select_events[index]) >= 0) continue;
      thread_wake(thread);
      return;
    }
  }
  TimeFormat format = thread->call == SYS_select ? TIMEVAL : TIMESPEC;
  await_watched(thread, read_time(thread, thread->arguments[4], format));
}

void handle_epoll_wait(Thread *thread) {
  // An epoll descriptor is readable whenever it has events to report.
  if (watch(thread, (int)thread->arguments[0], POLLIN) < 0) return;
  await_watched(thread, (int)thread->arguments[3] * MILLISECOND);
}

void handle_epoll_ctl(Thread *thread) {
  // This is how an event loop first shows interest in stdin, which copying the descriptor takes note of.
  if (!is_starting_up) return;
  int copy = descriptors_copy(thread, (int)thread->arguments[2]);
  if (copy >= 0) close(copy);
}

void descriptors_time_out(Thread *thread) {
  if (thread->call == SYS_select || thread->call == SYS_pselect6) {
    for (size_t index = 0; index < COUNT(select_events); index++) {
      thread_write_zeros(thread, thread->arguments[1 + index], select_set_size(thread));
    }
    write_time(thread, thread->arguments[4], TIMESPEC, 0);
  } else if (thread->call == SYS_poll || thread->call == SYS_ppoll) {
    for (size_t index = 0; index < (unsigned)thread->arguments[1]; index++) {
      Address events = poll_entry_address(thread, index) + offsetof(struct pollfd, revents);
      thread_write_zeros(thread, events, sizeof(short));
    }
  }
  thread_answer(thread, 0);
}

#endif

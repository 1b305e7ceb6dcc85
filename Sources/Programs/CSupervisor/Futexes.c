// Futexes, which every lock and condition variable is built on. We keep the queues ourselves, so that we know
// who's waiting and decide who wakes. A futex works only within one process.
#include "VirtualTime.h"

#if HAS_VIRTUAL_TIME
#include <errno.h>
#include <linux/futex.h>
#include <time.h>

/// The arguments of the futex call, by position. Some operations use TIMEOUT as a second count.
enum { WORD, OPERATION, VALUE, TIMEOUT, SECOND_WORD, THIRD_VALUE };

static uint64_t next_ticket;

static Thread *first_waiter(const Process *process, ThreadState state, Address address, uint32_t bitset) {
  Thread *first = NULL;
  for (int index = 0; index < thread_count; index++) {
    Thread *thread = threads[index];
    if (thread->state != state || thread->process != process) continue;
    if (thread->futex.address != address || !(thread->futex.bitset & bitset)) continue;
    if (!first || thread->futex.ticket < first->futex.ticket) first = thread;
  }
  return first;
}

static void enqueue(Thread *thread, ThreadState state, uint32_t bitset, Nanoseconds deadline) {
  thread->futex.address = thread->arguments[WORD];
  thread->futex.bitset = bitset;
  thread->futex.ticket = next_ticket++;
  scheduler_wait(thread, state, deadline);
}

/// Reads the futex's word. If that fails, it answers the call and returns false.
static bool read_word(Thread *thread, uint32_t *word) {
  if (thread_read(thread, thread->arguments[WORD], word, sizeof *word)) return true;
  thread_answer(thread, -EFAULT);
  return false;
}

/// Returns whether the word still has the value that the caller saw. If not, it answers the call.
static bool check_word(Thread *thread, uint64_t expected) {
  uint32_t word;
  if (!read_word(thread, &word)) return false;
  if (word != (uint32_t)expected) thread_answer(thread, -EAGAIN);
  return word == (uint32_t)expected;
}

// MARK: Waiting and waking

static void wait_on_word(Thread *thread, uint32_t bitset, bool is_absolute) {
  if (!check_word(thread, thread->arguments[VALUE])) return;
  Nanoseconds time = read_time(thread, thread->arguments[TIMEOUT], TIMESPEC);
  clockid_t clock = thread->arguments[OPERATION] & FUTEX_CLOCK_REALTIME ? CLOCK_REALTIME : CLOCK_MONOTONIC;
  Nanoseconds deadline = is_absolute ? deadline_at(thread, clock, time) : deadline_after(thread, time);
  enqueue(thread, AWAITING_FUTEX, bitset, deadline);
}

/// Wakes as many waiters as the caller asked for, and returns how many there were.
static int wake(const Thread *caller, uint32_t bitset) {
  int count = 0;
  for (; count < (int)caller->arguments[VALUE]; count++) {
    Thread *waiter = first_waiter(caller->process, AWAITING_FUTEX, caller->arguments[WORD], bitset);
    if (!waiter) break;
    thread_answer(waiter, 0);
  }
  return count;
}

static void requeue(Thread *thread) {
  Address source = thread->arguments[WORD];
  Address target = thread->arguments[SECOND_WORD];
  int woken_count = wake(thread, FUTEX_BITSET_MATCH_ANY);
  int moved_count = 0;
  for (; source != target && moved_count < (int)thread->arguments[TIMEOUT]; moved_count++) {
    Thread *waiter = first_waiter(thread->process, AWAITING_FUTEX, source, FUTEX_BITSET_MATCH_ANY);
    if (!waiter) break;
    waiter->futex.address = target;
  }
  thread_answer(thread, woken_count + moved_count);
}

void futexes_wake_joiners(const Thread *ended) {
  // The kernel has cleared the word that holds the thread's ID, but it woke its own queue instead of ours.
  for (int index = 0; index < thread_count; index++) {
    Thread *thread = threads[index];
    if (thread->state != AWAITING_FUTEX || thread->process != ended->process) continue;
    uint32_t word;
    bool is_cleared = thread->arguments[VALUE] != 0 &&
                      thread_read(thread, thread->futex.address, &word, sizeof word) && word == 0;
    if (is_cleared) thread_answer(thread, 0);
  }
}

// MARK: Priority-inheritance locks

// Swift's Mutex and Dispatch use these. The word holds the owner's ID, and a flag if anyone is waiting.

static void write_word(const Thread *thread, uint32_t word) {
  thread_write(thread, thread->arguments[WORD], &word, sizeof word);
}

static void lock(Thread *thread, bool may_wait) {
  uint32_t word;
  if (!read_word(thread, &word)) return;
  pid_t owner = word & FUTEX_TID_MASK;
  if (owner == 0) {
    write_word(thread, word | (uint32_t)thread->virtual_id);
    thread_answer(thread, 0);
  } else if (owner == thread->virtual_id) {
    thread_answer(thread, -EDEADLK);
  } else if (may_wait) {
    write_word(thread, word | FUTEX_WAITERS);
    Nanoseconds time = read_time(thread, thread->arguments[TIMEOUT], TIMESPEC);
    enqueue(thread, AWAITING_LOCK, FUTEX_BITSET_MATCH_ANY, deadline_at(thread, CLOCK_REALTIME, time));
  } else {
    thread_answer(thread, -EAGAIN);
    scheduler_note_poll(thread, NAPPING);
  }
}

static void unlock(Thread *thread) {
  Address address = thread->arguments[WORD];
  Thread *heir = first_waiter(thread->process, AWAITING_LOCK, address, FUTEX_BITSET_MATCH_ANY);
  write_word(thread, heir ? (uint32_t)heir->virtual_id | FUTEX_WAITERS : 0);
  if (heir) thread_answer(heir, 0);
  thread_answer(thread, 0);
}

void handle_futex(Thread *thread) {
  int operation = (int)thread->arguments[OPERATION] & FUTEX_CMD_MASK;
  uint32_t third_value = (uint32_t)thread->arguments[THIRD_VALUE];
  switch (operation) {
  case FUTEX_WAIT:
    wait_on_word(thread, FUTEX_BITSET_MATCH_ANY, false);
    break;
  case FUTEX_WAIT_BITSET:
    wait_on_word(thread, third_value, true);
    break;
  case FUTEX_WAKE:
    thread_answer(thread, wake(thread, FUTEX_BITSET_MATCH_ANY));
    break;
  case FUTEX_WAKE_BITSET:
    thread_answer(thread, wake(thread, third_value));
    break;
  case FUTEX_REQUEUE:
    requeue(thread);
    break;
  case FUTEX_CMP_REQUEUE:
    if (check_word(thread, third_value)) requeue(thread);
    break;
  case FUTEX_LOCK_PI:
  case FUTEX_TRYLOCK_PI:
    lock(thread, operation == FUTEX_LOCK_PI);
    break;
  case FUTEX_UNLOCK_PI:
    unlock(thread);
    break;
  default:
    protocol_warn(WARN_UNSUPPORTED, "futex operation %d doesn't work in virtual time", operation);
    thread_answer(thread, -ENOSYS);
  }
}

#endif

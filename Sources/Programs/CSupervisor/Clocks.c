// The clocks that the program sees, and its sleeps.
#include "VirtualTime.h"

#if HAS_VIRTUAL_TIME
#include <errno.h>
#include <string.h>
#include <sys/resource.h>
#include <sys/times.h>
#include <time.h>

/// What the wall clock shows at the start of a run: January 1, 2025, UTC.
static const Nanoseconds start_date = 1735689600 * SECOND;
/// What the monotonic clock shows when the program starts. Some runtimes treat 0 as "not set".
static const Nanoseconds start_uptime = 1000 * SECOND;
/// Each reading moves the process's clock on by this much, so that no two readings are equal.
static const Nanoseconds reading_duration = 100;
/// Linux stretches short sleeps by about as much.
static const Nanoseconds shortest_sleep = 50 * MICROSECOND;
/// About a century. Anything longer is a way of saying "forever", and could overflow.
static const Nanoseconds longest_time = NEVER / 3;

static Nanoseconds wall_clock_origin;

void clocks_start(const Options *options) {
  // Programs often seed their generator with the time, so the nodes' clocks mustn't agree to the nanosecond.
  uint64_t state = options->seed;
  Nanoseconds skew = (Nanoseconds)(random_next(&state) % MILLISECOND);
  wall_clock_origin = start_date + options->wall_clock_offset + skew;
}

/// Returns what a clock would have shown at virtual time 0.
static Nanoseconds origin(const Thread *thread, clockid_t clock) {
  Nanoseconds epoch = thread->process->epoch;
  switch (clock) {
  case CLOCK_REALTIME:
  case CLOCK_REALTIME_COARSE:
  case CLOCK_REALTIME_ALARM:
  case CLOCK_TAI:
    return wall_clock_origin - epoch;
  case CLOCK_PROCESS_CPUTIME_ID:
  case CLOCK_THREAD_CPUTIME_ID:
    return -epoch;
  default:
    // The negative IDs are the CPU clocks of particular threads and processes.
    return (clock < 0 ? 0 : start_uptime) - epoch;
  }
}

static Nanoseconds local_now(const Thread *thread) { return max(virtual_now, thread->process->last_reading); }

static Nanoseconds read_clock(Thread *thread, clockid_t clock) {
  thread->process->last_reading = local_now(thread) + reading_duration;
  return origin(thread, clock) + thread->process->last_reading;
}

// MARK: Deadlines

Nanoseconds deadline_after(const Thread *thread, Nanoseconds duration) {
  if (duration < 0 || duration > longest_time) return NEVER;
  if (duration == 0) return virtual_now;
  // The protocol counts whole microseconds, and a timer must never fire early.
  return (local_now(thread) + duration + MICROSECOND - 1) / MICROSECOND * MICROSECOND;
}

Nanoseconds deadline_at(const Thread *thread, clockid_t clock, Nanoseconds reading) {
  if (reading == NEVER) return NEVER;
  return deadline_after(thread, max(0, reading - origin(thread, clock) - local_now(thread)));
}

clockid_t clock_of_reading(Nanoseconds reading) {
  return reading > start_date / 2 ? CLOCK_REALTIME : CLOCK_MONOTONIC;
}

Nanoseconds read_time(const Thread *thread, Address address, TimeFormat format) {
  struct timespec time;
  if (!thread_read(thread, address, &time, sizeof time) || time.tv_sec > 2 * longest_time / SECOND) {
    return NEVER;
  }
  if (time.tv_sec < 0 || time.tv_nsec < 0) return 0;
  return time.tv_sec * SECOND + min(time.tv_nsec, SECOND) * format;
}

void write_time(const Thread *thread, Address address, TimeFormat format, Nanoseconds time) {
  struct timespec fields = {time / SECOND, time % SECOND / format};
  thread_write(thread, address, &fields, sizeof fields);
}

// MARK: Reading the time

static void answer_reading(Thread *thread, int64_t result) {
  thread_answer(thread, result);
  scheduler_note_clock_reading(thread);
}

void handle_clock_gettime(Thread *thread) {
  write_time(thread, thread->arguments[1], TIMESPEC, read_clock(thread, (clockid_t)thread->arguments[0]));
  answer_reading(thread, 0);
}

void handle_gettimeofday(Thread *thread) {
  write_time(thread, thread->arguments[0], TIMEVAL, read_clock(thread, CLOCK_REALTIME));
  answer_reading(thread, 0);
}

void handle_time(Thread *thread) {
  time_t seconds = read_clock(thread, CLOCK_REALTIME) / SECOND;
  thread_write(thread, thread->arguments[0], &seconds, sizeof seconds);
  answer_reading(thread, seconds);
}

void handle_times(Thread *thread) {
  const Nanoseconds clock_tick = 10 * MILLISECOND;
  thread_write_zeros(thread, thread->arguments[0], sizeof(struct tms));
  answer_reading(thread, read_clock(thread, CLOCK_MONOTONIC) / clock_tick);
}

void handle_getrusage(Thread *thread) {
  thread_write_zeros(thread, thread->arguments[1], sizeof(struct rusage));
  thread_answer(thread, 0);
}

bool emulate_timestamp_counter(Thread *thread) {
  static const uint8_t rdtsc[] = {0x0F, 0x31};
  static const uint8_t rdtscp[] = {0x0F, 0x01, 0xF9};
  struct user_regs_struct *registers = &thread->registers;
  uint8_t code[sizeof rdtscp];
  thread_load_registers(thread);
  if (!thread_read(thread, registers->rip, code, sizeof code)) return false;
  if (memcmp(code, rdtsc, sizeof rdtsc) == 0) {
    registers->rip += sizeof rdtsc;
  } else if (memcmp(code, rdtscp, sizeof rdtscp) == 0) {
    registers->rip += sizeof rdtscp;
    registers->rcx = 0;
  } else {
    return false;
  }
  // The counter runs at 1 GHz. Its high half goes in rdx, and its low half in rax, like a call's result.
  uint64_t count = (uint64_t)read_clock(thread, CLOCK_MONOTONIC);
  registers->rdx = count >> 32;
  answer_reading(thread, (uint32_t)count);
  return true;
}

// MARK: Sleeping

static void sleep_until(Thread *thread, Nanoseconds deadline) {
  if (deadline > virtual_now) deadline = max(deadline, deadline_after(thread, shortest_sleep));
  scheduler_wait(thread, SLEEPING, deadline);
}

void handle_nanosleep(Thread *thread) {
  sleep_until(thread, deadline_after(thread, read_time(thread, thread->arguments[0], TIMESPEC)));
}

void handle_clock_nanosleep(Thread *thread) {
  clockid_t clock = (clockid_t)thread->arguments[0];
  bool is_absolute = thread->arguments[1] & TIMER_ABSTIME;
  Nanoseconds time = read_time(thread, thread->arguments[2], TIMESPEC);
  sleep_until(thread, is_absolute ? deadline_at(thread, clock, time) : deadline_after(thread, time));
}

void handle_sched_yield(Thread *thread) { scheduler_note_poll(thread, SLEEPING); }

#endif

// Everything that the program takes to be random, all derived from the seed.
#include "VirtualTime.h"

#if HAS_VIRTUAL_TIME
#include <errno.h>

/// Linux never uses an ID above 2^22, and a futex has room for 30 bits of one.
enum { FIRST_VIRTUAL_ID = 1 << 23, VIRTUAL_ID_COUNT = 1 << 29 };
/// Like the kernel, we may return fewer bytes than a huge request asks for.
enum { MAX_RANDOM_BYTES = 1 << 25 };

static uint64_t run_seed;

void random_start(uint64_t seed) { run_seed = seed; }

/// SplitMix64, from Steele, Lea and Flood, Fast Splittable Pseudorandom Number Generators, OOPSLA 2014.
uint64_t random_next(uint64_t *state) {
  *state += 0x9E3779B97F4A7C15;
  uint64_t value = *state;
  value = (value ^ (value >> 30)) * 0xBF58476D1CE4E5B9;
  value = (value ^ (value >> 27)) * 0x94D049BB133111EB;
  return value ^ (value >> 31);
}

uint64_t random_state_for(const char *name) {
  // Counting by name gives two runs of one tool different sequences, whatever else ran in between.
  static uint16_t run_counts[4096];
  uint64_t hash = 0;
  for (const char *letter = name; *letter; letter++) hash = 31 * hash + (uint8_t)*letter;
  uint64_t state = run_seed;
  state = random_next(&state) ^ run_counts[hash % COUNT(run_counts)]++;
  state = random_next(&state) ^ hash;
  return random_next(&state);
}

pid_t random_id(Process *process) {
  return FIRST_VIRTUAL_ID + (pid_t)(random_next(&process->random_state) % VIRTUAL_ID_COUNT);
}

int64_t random_fill(Thread *thread, Address address, size_t count) {
  uint64_t words[512];
  if (count > MAX_RANDOM_BYTES) count = MAX_RANDOM_BYTES;
  for (size_t done = 0; done < count; done += sizeof words) {
    size_t size = (size_t)min(sizeof words, count - done);
    for (size_t index = 0; index * sizeof *words < size; index++) {
      words[index] = random_next(&thread->process->random_state);
    }
    if (!thread_write(thread, address + done, words, size)) return -EFAULT;
  }
  return (int64_t)count;
}

void handle_getrandom(Thread *thread) {
  thread_answer(thread, random_fill(thread, thread->arguments[0], thread->arguments[1]));
}

#endif

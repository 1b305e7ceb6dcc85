// What happens before time 0.
//
// The command is often a launcher, such as `go run` or a version manager's shim, whose work depends on its
// caches. None of that may show in the run. So time 0 comes when the program first looks at its stdin, and
// whatever is executed before then starts with fresh clocks and a random sequence of its own.
#include "VirtualTime.h"

#if HAS_VIRTUAL_TIME
#include <elf.h>

/// A longer wait than this is the program's own timer, and not a runtime's housekeeping.
static const Nanoseconds longest_startup_wait = 10 * MILLISECOND + 100 * MICROSECOND;
static const Nanoseconds longest_startup = 10 * SECOND;
/// Each step of a build gets its own allowance of CPU time, up to this many steps.
enum { MAX_BUILD_STEPS = 500 };

bool is_starting_up = true;
static bool has_looked_at_input;

void startup_note_descriptor(const Process *process, int copy) {
  if (!is_starting_up || has_looked_at_input || !pipes_is_program_input(copy)) return;
  has_looked_at_input = true;
  for (Thread *parent; (parent = thread_find(process->parent)); process = parent->process) {
    parent->process->is_launcher = true;
  }
}

bool startup_includes(Nanoseconds deadline) {
  if (has_looked_at_input || pipes_output_count() > 0) return false;
  return deadline <= min(virtual_now + longest_startup_wait, longest_startup);
}

static void start_afresh(Thread *thread) {
  static int step_count;
  if (++step_count <= MAX_BUILD_STEPS) watchdog_end_busy_period();
  char name[32] = "";
  read_process_file(thread->id, "comm", name, sizeof name);
  Process *process = thread->process;
  process->random_state = random_state_for(name);
  process->epoch = virtual_now;
  process->last_reading = virtual_now;
  process->virtual_id = random_id(process);
  thread->virtual_id = process->virtual_id;
  thread->call_count = 0;
  scheduler_note_progress(thread);
}

/// Returns the address of the auxiliary vector, which follows argc, argv and the environment on the stack.
static Address find_auxiliary_vector(Thread *thread) {
  thread_load_registers(thread);
  Address address = thread->registers.rsp + sizeof(uint64_t);
  Address pointer;
  for (int lists = 0; lists < 2 && thread_read(thread, address, &pointer, sizeof pointer);) {
    if (!pointer) lists++;
    address += sizeof pointer;
  }
  return address;
}

void startup_prepare_image(Thread *thread) {
  if (is_starting_up) start_afresh(thread);
  Elf64_auxv_t entry;
  for (Address address = find_auxiliary_vector(thread);; address += sizeof entry) {
    if (!thread_read(thread, address, &entry, sizeof entry) || entry.a_type == AT_NULL) return;
    // The kernel gives every program 16 random bytes, which Go uses as its seed.
    if (entry.a_type == AT_RANDOM) random_fill(thread, entry.a_un.a_val, 16);
    // Without the vDSO, reading the clock takes a system call, which we can trap.
    if (entry.a_type == AT_SYSINFO_EHDR) {
      entry.a_type = AT_IGNORE;
      thread_write(thread, address, &entry, sizeof entry);
    }
  }
}

#endif

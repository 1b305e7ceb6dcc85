// The tables of threads and processes, and access to a stopped thread's memory and registers.
#include "VirtualTime.h"

#if HAS_VIRTUAL_TIME
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ptrace.h>
#include <sys/syscall.h>
#include <sys/uio.h>
#include <unistd.h>

Thread *threads[MAX_THREADS];
int thread_count;
Process *processes[MAX_PROCESSES];
int process_count;

static void *allocate(size_t size) {
  void *memory = calloc(1, size);
  if (!memory) protocol_fail_call("calloc");
  return memory;
}

Thread *process_add(pid_t id, Process *parent) {
  processes_forget_reaped();
  limits_check_usage((Usage){.process_count = process_count + 1});
  Process *process = allocate(sizeof *process);
  processes[process_count++] = process;
  process->id = id;
  process->pidfd = (int)syscall(SYS_pidfd_open, id, 0);
  if (process->pidfd < 0) protocol_fail_call("pidfd_open");
  if (parent) {
    process->parent = parent->id;
    process->random_state = random_next(&parent->random_state);
    process->epoch = parent->epoch;
    process->last_reading = parent->last_reading;
  }
  Thread *thread = thread_add(id, process);
  process->virtual_id = thread->virtual_id;
  return thread;
}

void processes_forget_reaped(void) {
  for (int index = process_count - 1; index >= 0; index--) {
    Process *process = processes[index];
    if (process->thread_count > 0 || kill(process->id, 0) == 0) continue;
    free(process);
    processes[index] = processes[--process_count];
  }
}

Thread *thread_add(pid_t id, Process *process) {
  limits_check_usage((Usage){.thread_count = thread_count + 1});
  Thread *thread = allocate(sizeof *thread);
  *thread = (Thread){
      .id = id, .virtual_id = random_id(process), .process = process, .deadline = NEVER, .core = -1};
  threads[thread_count++] = thread;
  process->thread_count++;
  return thread;
}

void thread_remove(Thread *thread) {
  int index = 0;
  while (threads[index] != thread) index++;
  thread_count--;
  memmove(&threads[index], &threads[index + 1], (size_t)(thread_count - index) * sizeof *threads);
  Process *process = thread->process;
  if (--process->thread_count == 0) {
    process->is_dying = false;
    close(process->pidfd);
    timers_remove_all(process);
  }
  descriptors_unwatch(thread);
  free(thread->watched.bytes);
  free(thread);
}

Thread *thread_find(pid_t id) {
  for (int index = 0; index < thread_count; index++) {
    if (threads[index]->id == id || threads[index]->virtual_id == id) return threads[index];
  }
  return NULL;
}

// MARK: Memory and registers

bool thread_read(const Thread *thread, Address address, void *bytes, size_t count) {
  struct iovec local = {bytes, count};
  struct iovec remote = {(void *)address, count};
  return address && process_vm_readv(thread->id, &local, 1, &remote, 1, 0) == (ssize_t)count;
}

bool thread_write(const Thread *thread, Address address, const void *bytes, size_t count) {
  struct iovec local = {(void *)bytes, count};
  struct iovec remote = {(void *)address, count};
  return address && process_vm_writev(thread->id, &local, 1, &remote, 1, 0) == (ssize_t)count;
}

void thread_write_zeros(const Thread *thread, Address address, size_t count) {
  static const char zeros[256];
  for (size_t done = 0; address && done < count; done += sizeof zeros) {
    if (!thread_write(thread, address + done, zeros, (size_t)min(sizeof zeros, count - done))) return;
  }
}

void thread_load_registers(Thread *thread) { ptrace(PTRACE_GETREGS, thread->id, 0, &thread->registers); }

void thread_store_registers(const Thread *thread) {
  ptrace(PTRACE_SETREGS, thread->id, 0, &thread->registers);
}

void thread_wake(Thread *thread) {
  descriptors_unwatch(thread);
  thread->state = RUNNABLE;
  thread->deadline = NEVER;
}

void thread_answer(Thread *thread, int64_t result) {
  // The kernel skips a call whose number is -1.
  thread->registers.orig_rax = (uint64_t)-1;
  thread->registers.rax = (uint64_t)result;
  thread_store_registers(thread);
  thread_wake(thread);
}

#endif

// The system calls that differ between Linux and Darwin, or that Swift can't make directly. They're written
// in C so that Tests/Scripts/darwin-headers can check the Darwin branches without a Mac. The Platform module wraps
// and documents most of them. Unless noted, a function that fails returns -1 and sets errno.
#pragma once
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <sys/types.h>

// MARK: Characters.c

/// Returns how many columns a Unicode scalar takes, whatever the user's locale, or -1 if it isn't printable.
int platform_character_width(uint32_t scalar);

// MARK: Coprocesses.c

/// Starts a program whose standard input and output are a socket, and returns our end of it.
int platform_coprocess_spawn(
  char *const arguments[], char *const environment[], const char *directory, pid_t *process);
ssize_t platform_coprocess_send(int socket, const void *bytes, size_t count);

// MARK: Files.c

/// Opens a seekable file that has no name and is closed on exec. `label` only helps with debugging.
int platform_open_anonymous_file(const char *label);
int platform_sync_file(int descriptor);

// MARK: Memory.c

void platform_keep_freed_memory(void);
void platform_limit_heap_growth(void);
int64_t platform_peak_resident_bytes(void);

// MARK: Processes.c

/// Returns the absolute path of the executable, which the caller frees, or NULL.
char *platform_copy_executable_path(void);
int64_t platform_cpu_nanoseconds(pid_t process);
/// popen for reading, and pclose. Swift marks both as unavailable on Darwin.
FILE *platform_popen(const char *command);
void platform_pclose(FILE *stream);
/// Returns whether the thread started.
bool platform_detach_thread(void *(*body)(void *), void *argument);

// MARK: Signals.c

void platform_catch_stop_signals(void);
/// Returns the last signal caught since platform_catch_stop_signals, or 0.
int platform_received_stop_signal(void);
_Noreturn void platform_exit_by_signal(int number);

// MARK: Terminals.c

/// Starts a program on a new pseudo-terminal, and returns our end of it.
int platform_pty_spawn(
  const char *path, char *const arguments[], char *const environment[], int columns, int rows,
  pid_t *process);
int platform_pty_resize(int terminal, int columns, int rows);
int platform_pty_unread_bytes(int terminal);
int platform_terminal_columns(int terminal);

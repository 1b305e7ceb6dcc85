// Declarations shared by the files of this target, but not exposed to Swift.
#pragma once
#include "CTerminal.h"
#include <stddef.h>
#include <stdio.h>
#include <wchar.h>

// Control characters
enum { ASCII_CTRL_C = 3, ASCII_BEL = 7, ASCII_CTRL_Z = 26, ASCII_ESC = 27 };

// Terminfo.c
ct_open_result ct_terminfo_check(const char *name, int terminal);
bool ct_terminfo_has_alternate_screen(void);
int ct_terminfo_indexed_color_count(void);
size_t ct_terminfo_restore_sequence(char *bytes, size_t capacity, bool is_xterm_like);

// CrashGuard.c
void ct_guard_arm(int terminal);
void ct_guard_set_restore_sequence(const char *bytes, size_t count);
void ct_guard_disarm(void);
void ct_guard_restore_shell_modes(void); // the modes saved by ct_guard_arm; async-signal-safe
void ct_guard_restore(void); // async-signal-safe
void ct_capture_stderr(const char *log_path);
void ct_replay_stderr(void); // async-signal-safe

// Signals.c
bool ct_signals_install(void);
void ct_signals_uninstall(void);
int ct_signals_wake_descriptor(void);
void ct_signals_drain(void);
int ct_signals_take_termination(void);
bool ct_signals_is_terminating(void);
void ct_signals_hang_up(void);
bool ct_signals_take_resize(void);
bool ct_signals_take_suspend(void);
void ct_signals_suspend_group(void);

// Output.c
#define CT_CANCEL "\030" // cancels an unfinished escape sequence
#define CT_MOUSE_ON "\033[?1002h\033[?1006h"
#define CT_MOUSE_OFF "\033[?1002l\033[?1006l"
#define CT_PASTE_ON "\033[?2004h" // bracketed paste: the terminal marks where pasted text starts and ends
#define CT_PASTE_OFF "\033[?2004l"
#define CT_BEGIN_SYNC "\033[?2026h" // synchronized output: the terminal defers drawing until CT_END_SYNC
#define CT_END_SYNC "\033[?2026l"
FILE *ct_output_open(void);
void ct_output_close(void);
int ct_output_descriptor(void);
void ct_output_set_synchronized(bool is_on);
void ct_output_set_bracketed_paste(bool is_on);
bool ct_output_is_pending(void);
bool ct_output_flush(int timeout_ms);
void ct_output_start_capture(void);
void ct_output_send_frame(void);
void ct_output_send_final(void);
void ct_output_invalidate_modes(void);

// Queries.c
typedef struct {
  int32_t background;           // 0xRRGGBB, or -1 if the terminal didn't respond
  bool supports_sync;           // the terminal supports synchronized output
  bool has_wide_box_characters; // box-drawing characters are two cells wide
} ct_query_results;
ct_query_results ct_query_terminal(int terminal, bool query_modes, bool query_width);
bool ct_take_typeahead(wint_t *character); // the next character typed during ct_query_terminal
bool ct_is_awaiting_responses(void); // responses may still arrive, possibly in fragments
void ct_mark_responses_complete(void);

// Sequences.c
bool ct_sequence_accepts(wint_t character); // whether the character continues a sequence in progress
bool ct_sequence_is_paste(void); // whether we are in the middle of a bracketed paste
void ct_sequence_begin(wint_t introducer); // takes the character that follows ESC
ct_event ct_sequence_continue(wint_t character); // CT_NO_EVENT until a recognized sequence ends
uint32_t ct_keypad_character(wint_t final); // decodes ESC O final; returns 0 if it isn't a keypad key

// Events.c
int64_t ct_now_ms(void); // a monotonic clock
void ct_events_expect_input(void); // call this when new input may have arrived

// Screen.c
void ct_update_size(void);
void ct_restore_program_modes(void);

/*
 * Stops the replay at the chosen points, and then wherever gdb wants. These stops happen below the scheduler, within
 * what it takes for one run of a thread, so it chooses the same threads at the same times as without gdb. While gdb has
 * the prompt, the tracer serves nothing else, and so the whole simulation stands still.
 */

#include "debugger.h"

#define STOP_REPLY_BYTES 96

struct process *debuggee;
static struct chosen_point {
  struct chosen_point *next;
  int64_t point;
} *chosen_points;
static struct resumption resumption;
/* Where the stepped thread stood when gdb resumed it. */
static uint64_t step_origin;

void choose_stop_point(int64_t point) {
  struct chosen_point *chosen = xrealloc(NULL, sizeof *chosen);
  *chosen = (struct chosen_point){chosen_points, point};
  chosen_points = chosen;
}

static bool is_chosen(int64_t point) {
  EACH(chosen, chosen_points) if (chosen->point == point) return true;
  return false;
}

/* The protocol has its own numbers for signals. */
static int encode_signal(int signal) {
  enum { UNKNOWN = 143, REALTIME_32 = 77, REALTIME_33 = 45, REALTIME_64 = 78 };
  static const uint8_t DIFFERING[32] = {
      [SIGBUS] = 10,  [SIGSYS] = 12, [SIGURG] = 16,  [SIGSTOP] = 17, [SIGTSTP] = 18, [SIGCONT] = 19,
      [SIGCHLD] = 20, [SIGIO] = 23,  [SIGUSR1] = 30, [SIGUSR2] = 31, [SIGPWR] = 32,  [SIGSTKFLT] = UNKNOWN};
  if (signal < 32) return DIFFERING[signal] != 0 ? DIFFERING[signal] : signal;
  return signal == 32 ? REALTIME_32 : signal == 64 ? REALTIME_64 : REALTIME_33 + signal - 33;
}

static uint64_t read_instruction_pointer(const struct thread *thread) {
  registers current;
  get_registers(thread->tid, &current);
  return instruction_pointer(&current);
}

void end_debugging(void) {
  if (debuggee == NULL) return;
  debuggee = NULL;
  close_traps();
  close_gdb();
}

/* Returns when gdb resumes the process or leaves. */
static void serve_stop(const struct thread *thread, const char *stop_reply) {
  // Ctrl-C may come during the step of another program.
  struct program *running = program;
  program = debuggee->program;
  bool is_resumed = serve_commands(thread, stop_reply, &resumption);
  program = running;
  if (!is_resumed) return end_debugging();
  const struct thread *stepped = find_debugged_thread(resumption.stepped_id);
  if (stepped != NULL) step_origin = read_instruction_pointer(stepped);
}

static void report_stop(const struct thread *thread, int signal, const char *reason) {
  char reply[STOP_REPLY_BYTES];
  snprintf(reply, sizeof reply, "T%02xthread:%x;%s", encode_signal(signal), thread->id, reason);
  send_text(reply);
  serve_stop(thread, reply);
}

/* The thread with this id if it lives, and otherwise the oldest. */
static const struct thread *choose_shown_thread(int id) {
  const struct thread *oldest = NULL;
  EACH_DEBUGGED_THREAD(thread) {
    if (thread->id == id) return thread;
    oldest = thread;
  }
  return oldest;
}

/* A kill has no thread. It shows the process of the program's latest event, since the first may be only a shell. */
void stop_if_chosen(int64_t point, const struct thread *thread) {
  if (!is_chosen(point)) return;
  struct process *latest = thread != NULL ? thread->process : find_process(program->latest_io_process_id);
  debuggee = latest != NULL && !latest->has_ended ? latest : program->root;
  if (thread == NULL) thread = choose_shown_thread(0);
  open_traps();
  await_gdb(point, debuggee->pid);
  char reply[STOP_REPLY_BYTES];
  snprintf(reply, sizeof reply, "T%02xthread:%x;", SIGTRAP, thread->id);
  serve_stop(thread, reply);
}

void report_exit_to_gdb(const struct process *process, int status) {
  if (process != debuggee) return;
  char reply[STOP_REPLY_BYTES];
  if (WIFEXITED(status)) snprintf(reply, sizeof reply, "W%02x", WEXITSTATUS(status));
  else snprintf(reply, sizeof reply, "X%02x", encode_signal(WTERMSIG(status)));
  send_text(reply);
  end_debugging();
}

void report_exec_to_gdb(const struct process *process) {
  if (process != debuggee) return;
  print_in_gdb("ordeal: the process executes another program; to debug that, stop at one of its events\n");
  end_debugging();
}

/* gdb aborts if a thread stops that it has not resumed. */
static bool can_report(const struct thread *thread) {
  if (thread->process != debuggee) return false;
  return resumption.only_id == 0 || resumption.only_id == thread->id;
}

/* Reports a changed watchpoint, and returns whether there was one. */
static bool report_watchpoint(const struct thread *thread) {
  uint64_t address = take_changed_watchpoint();
  char reason[32];
  snprintf(reason, sizeof reason, "watch:%lx;", address);
  if (address != 0) report_stop(thread, SIGTRAP, reason);
  return address != 0;
}

/* A step is also over if the tracer has moved the thread, by emulating its instruction or its system call. */
static void report_progress(const struct thread *thread, bool has_run_instruction) {
  if (!can_report(thread) || report_watchpoint(thread) || thread->id != resumption.stepped_id) return;
  if (has_run_instruction || read_instruction_pointer(thread) != step_origin) report_stop(thread, SIGTRAP, "");
}

/* If the thread has run into a breakpoint, moves it back to that instruction. */
static bool rewind_to_breakpoint(const struct thread *thread, int trap_code) {
  registers current;
  get_registers(thread->tid, &current);
  current = rewind_to_trap(current);
  if (trap_code != BREAKPOINT_TRAP_CODE || !has_breakpoint(instruction_pointer(&current))) return false;
  set_registers(thread->tid, current, NO_CALL);
  return true;
}

/* Runs the thread until a stop that it would also make without gdb. */
static int run_through_traps(struct thread *thread, int request, struct watchdog *watchdog) {
  for (bool passes_breakpoint = false; thread->process == debuggee;) {
    bool is_stepped = request == PTRACE_SINGLESTEP || passes_breakpoint || thread->id == resumption.stepped_id;
    arm_traps(thread, !passes_breakpoint);
    int status = resume_and_wait(thread, is_stepped ? PTRACE_SINGLESTEP : request, watchdog);
    disarm_traps(thread, status);
    siginfo_t trap;
    if (!is_stopped_by(status, SIGTRAP) || ptrace(PTRACE_GETSIGINFO, thread->tid, NULL, &trap) != 0) return status;
    bool is_breakpoint = rewind_to_breakpoint(thread, trap.si_code);
    bool is_step = is_stepped && trap.si_code != BREAKPOINT_TRAP_CODE && trap.si_code != SI_TKILL;
    // The program may raise SIGTRAP itself.
    if (!is_breakpoint && !is_step && trap.si_code != TRAP_HWBKPT) return status;
    passes_breakpoint = is_breakpoint && !can_report(thread);
    if (passes_breakpoint) print_in_gdb("ordeal: another thread passed a breakpoint while gdb ran only one\n");
    else if (!is_breakpoint) report_progress(thread, trap.si_code == TRAP_TRACE);
    else if (!report_watchpoint(thread)) report_stop(thread, SIGTRAP, "swbreak:;");
    if (!is_breakpoint && request == PTRACE_SINGLESTEP) return status;
    // Traps cost the process CPU time, which must not count as an endless loop.
    watchdog->first_cpu_ns = thread->process->progress_mark.cpu_ns = 0;
  }
  return resume_and_wait(thread, request, watchdog);
}

/* As `resume_and_wait`, and tells gdb of its stops if it is connected. */
int resume_under_debugger(struct thread *thread, int request, struct watchdog *watchdog) {
  // With PTRACE_SYSCALL, the tracer runs only system calls, and none of the program's code.
  if (debuggee == NULL || request == PTRACE_SYSCALL) return resume_and_wait(thread, request, watchdog);
  if (has_gdb_interrupted())
    report_stop(choose_shown_thread(resumption.only_id != 0 ? resumption.only_id : thread->id), SIGINT, "");
  report_progress(thread, false);
  if (thread->signal_to_deliver != 0 && can_report(thread)) report_stop(thread, thread->signal_to_deliver, "");
  return run_through_traps(thread, request, watchdog);
}

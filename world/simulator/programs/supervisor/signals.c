/*
 * Signals among a program's own threads and processes. They are real signals, but all threads stand still when one is sent, so it arrives
 * at the same instruction in every run.
 */

#include "supervisor.h"

#define BIT(signal) (1ULL << ((signal) - 1))
#define IGNORED_BY_DEFAULT (BIT(SIGCHLD) | BIT(SIGURG) | BIT(SIGWINCH) | BIT(SIGCONT))

static bool stops(int signal) { return signal == SIGSTOP || signal == SIGTSTP || signal == SIGTTIN || signal == SIGTTOU; }

/* Without a thread, any thread of the process may take the signal. */
static void send_signal(struct process *process, const struct thread *thread, int signal) {
  if (signal == 0 || process->has_ended) return;
  if (signal == SIGKILL) return kill_process(process);
  if (thread == NULL) kill(process->pid, signal);
  else syscall(SYS_tgkill, process->pid, thread->tid, signal);
  process->is_signalled = true;
}

void on_kill(struct thread *thread) {
  int id = argument(thread, 0), signal = argument(thread, 1);
  if (stops(signal)) return refuse_call(thread);
  answer(thread, id <= 0 || process_with_id(id) != NULL ? 0 : -ESRCH);
  EACH(process, program->processes) if (id <= 0 || process->id == id) send_signal(process, NULL, signal);
}

void on_thread_kill(struct thread *thread) {
  int first = call_number(thread) == SYS_tgkill, signal = argument(thread, first + 1);
  struct thread *target = thread_with_id(argument(thread, first));
  if (stops(signal)) return refuse_call(thread);
  answer(thread, target == NULL ? -ESRCH : 0);
  if (target != NULL) send_signal(target->process, target, signal);
}

/* A signal that is about to be delivered must not show a real process id. */
void disguise_sender(const struct thread *thread) {
  siginfo_t info;
  if (ptrace(PTRACE_GETSIGINFO, thread->tid, NULL, &info) != 0) return;
  if (info.si_code != SI_USER && info.si_code != SI_TKILL && info.si_signo != SIGCHLD) return;
  int sender = thread->process->id;
  EACH(process, program->processes) if (process->pid == info.si_pid) sender = process->id;
  info.si_pid = sender;
  ptrace(PTRACE_SETSIGINFO, thread->tid, NULL, &info);
}

void use_mask(struct thread *thread, uint64_t address) {
  thread->has_mask = address != 0;
  read_memory(thread, address, &thread->mask, sizeof thread->mask);
}

void on_signal_wait(struct thread *thread) {
  bool is_timed = call_number(thread) == SYS_rt_sigtimedwait;
  if (call_number(thread) != SYS_pause) use_mask(thread, argument(thread, 0));
  thread->process->is_signalled = true;
  park(thread, ON_SIGNAL, is_timed ? deadline_after(read_duration(thread, argument(thread, 2), 1)) : NEVER);
}

static uint64_t signals_in(const char *status, const char *name) {
  const char *line = strstr(status, name);
  return line == NULL ? 0 : strtoull(line + strlen(name), NULL, 16);
}

/* Whether a pending signal ends the thread's wait. */
static bool is_interrupted(const struct thread *thread, const char *status, uint64_t pending) {
  uint64_t ignored = signals_in(status, "SigIgn:") | (IGNORED_BY_DEFAULT & ~signals_in(status, "SigCgt:"));
  uint64_t blocked = signals_in(status, "SigBlk:");
  if (thread->state == RUNNABLE || thread->state == ON_VFORK || thread->state == ON_SIBLINGS) return false;
  // The mask of sigtimedwait holds the signals that it waits for.
  if (call_number(thread) == SYS_rt_sigtimedwait) return pending & (thread->mask | ~(blocked | ignored));
  return pending & ~ignored & ~(thread->has_mask ? thread->mask : blocked);
}

/* Calls that are not answered here run natively, find the signal at once, and fail or restart as the program has asked. */
static void interrupt(struct thread *thread) {
  if (thread->state == ASLEEP) interrupt_sleep(thread);
  else if (thread->state == ON_FUTEX || (thread->deadline != NEVER && !thread->has_mask)) answer(thread, -EINTR);
  // The kernel does not know the child's id.
  else if (thread->state == ON_CHILD) restart_call(thread);
  thread->state = RUNNABLE;
}

/* Returns a thread whose wait a signal has ended. It must run next, before another takes the signal. */
struct thread *interrupt_a_wait(void) {
  EACH(process, program->processes) {
    if (!process->is_signalled) continue;
    bool is_pending = false;
    EACH(thread, program->threads) {
      char status[8192];
      if (thread->process != process || thread->state == DEAD || !read_proc(thread->tid, "status", status, sizeof status)) continue;
      uint64_t pending = signals_in(status, "SigPnd:") | signals_in(status, "ShdPnd:");
      is_pending |= pending != 0;
      if (!is_interrupted(thread, status, pending)) continue;
      interrupt(thread);
      return thread;
    }
    process->is_signalled = is_pending;
  }
  return NULL;
}

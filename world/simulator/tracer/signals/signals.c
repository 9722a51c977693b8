/*
 * Sending and taking signals. They are real signals, but all threads stand still when one is sent, so it arrives at the
 * same instruction in every run. interrupts.c chooses the thread that gets it.
 */

#include "../supervisor.h"
#include "../files/files.h"

#define IGNORED_BY_DEFAULT (SIGNAL_BIT(SIGCHLD) | SIGNAL_BIT(SIGURG) | SIGNAL_BIT(SIGWINCH) | SIGNAL_BIT(SIGCONT))

static uint64_t set_in(const char *status, const char *name) {
  const char *line = strstr(status, name);
  return line == NULL ? 0 : strtoull(line + strlen(name), NULL, 16);
}

struct signals signals_of(const struct thread *thread) {
  char status[8192];
  read_proc(thread->tid, "status", status, sizeof status);
  uint64_t caught = set_in(status, "\nSigCgt:");
  // Only the watchdog sends SIGSTOP.
  return (struct signals){.own = set_in(status, "\nSigPnd:") & ~SIGNAL_BIT(SIGSTOP),
                          .shared = set_in(status, "\nShdPnd:"),
                          .blocked = set_in(status, "\nSigBlk:"),
                          .ignored = set_in(status, "\nSigIgn:") | (IGNORED_BY_DEFAULT & ~caught),
                          .caught = caught};
}

uint64_t pending_signals(const struct thread *thread) {
  struct signals signals = signals_of(thread);
  return signals.own | signals.shared;
}

/* Call this when the process has been sent a signal. The running thread must not take one that is for another. */
void note_signal(struct process *process) {
  process->is_signalled = true;
  yield_turn();
}

bool is_signal(int number) { return number > 0 && number <= 64; }

static bool stops(int signal) {
  return signal == SIGSTOP || signal == SIGTSTP || signal == SIGTTIN || signal == SIGTTOU;
}

/* The kernel drops these at once, but keeps them for a traced thread. */
static bool is_dropped(const struct thread *target, int signal) {
  if (target == NULL || !is_signal(signal)) return false;
  struct signals signals = signals_of(target);
  return SIGNAL_BIT(signal) & signals.ignored & ~signals.blocked;
}

/* `id` is that of a process, or the negative one of a group whose leader lives. */
static int signal_neighbour(struct program *neighbour, int id, int signal) {
  if (signal != 0 && !is_signal(signal)) return -EINVAL;
  int result = -ESRCH;
  EACH(process, neighbour->processes) {
    if (process->was_awaited || id != (id > 0 ? process->id : -shown_id(getpgid(process->pid)))) continue;
    result = 0;
    if (signal == 0) continue;
    process->signals_from_neighbours |= SIGNAL_BIT(signal);
    wake_program(neighbour);
  }
  return result;
}

static void send_signal(struct process *process, int signal) {
  if (signal == SIGKILL) kill_process(process);
  else kill(process->pid, signal);
  note_signal(process);
}

void send_signals_of_neighbours(void) {
  EACH(process, program->processes) {
    for (uint64_t rest = process->signals_from_neighbours; rest != 0 && !process->has_ended; rest &= rest - 1)
      if (!is_dropped(thread_with_id(process->id), ffsll(rest))) send_signal(process, ffsll(rest));
    process->signals_from_neighbours = 0;
  }
}

/* All five calls take one or two ids, and then the signal. */
void on_kill(struct thread *thread) {
  int ids = call_number(thread) == SYS_tgkill || call_number(thread) == SYS_rt_tgsigqueueinfo ? 2 : 1;
  int id = argument(thread, ids - 1), signal = argument(thread, ids);
  bool is_for_outsiders = id == OUTSIDER_ID || (id == -1 && call_number(thread) == SYS_kill);
  if (is_for_outsiders && signal == 0) return answer(thread, 0);
  if (is_for_outsiders || stops(signal)) return refuse_call(thread);
  struct program *neighbour = neighbour_with_id(labs(id));
  if (neighbour != NULL && call_number(thread) != SYS_kill) return refuse_call(thread);
  if (neighbour != NULL) return answer(thread, signal_neighbour(neighbour, id, signal));

  const struct thread *target = thread_with_id(id);
  pid_t group = id == 0 ? getpgid(thread->tid) : -real_id(id);
  struct call call = thread->call;
  for (int which = 0; which < ids; which++) call = with_real_id(call, which);
  // SIGKILL does not wait for its target's turn, so we must send it ourselves.
  if (signal == SIGKILL || is_dropped(target, signal)) call.arguments[ids] = 0;
  long result = run_instead(thread, call);
  answer(thread, result);
  if (result != 0 || signal == 0) return;
  EACH(process, program->processes) {
    if (id > 0 ? target == NULL || target->process != process : getpgid(process->pid) != group) continue;
    if (signal == SIGKILL) kill_process(process);
    else note_signal(process);
  }
}

void set_death_signal(struct thread *thread) {
  struct process *process = thread->process;
  int signal = argument(thread, 1);
  if (signal != 0 && !is_signal(signal)) return answer(thread, -EINVAL);
  if (stops(signal)) return refuse_call(thread);
  process->death_signal = signal;
  if (thread_with_id(process->creator) == NULL) process->creator = process->parent == NULL ? 0 : process->parent->id;
  answer(thread, 0);
}

/* For processes that have asked for a signal when the thread that created them ends. */
void send_death_signals(void) {
  EACH(process, program->processes) {
    if (process->death_signal == 0 || process->creator == 0 || process->has_ended) continue;
    if (thread_with_id(process->creator) != NULL) continue;
    process->creator = 0;
    send_signal(process, process->death_signal);
    return send_death_signals();
  }
}

/* Takes real ids and real times out of a signal that the thread has just taken. */
static void note_taken(const struct thread *thread, siginfo_t *info) {
  bool is_of_child = info->si_signo == SIGCHLD && info->si_code > 0;
  if (is_of_child) info->si_utime = info->si_stime = 0;
  if (is_of_child || info->si_code == SI_USER || info->si_code == SI_TKILL) {
    info->si_pid = shown_id(info->si_pid);
    if (is_server()) info->si_uid = USER_ID;
  }
  note_timer_signal(thread->process, info);
  update_signalfds(thread->process);
}

/* The thread has stopped with a signal that it is about to get. */
void before_delivery(struct thread *thread) {
  siginfo_t info;
  if (ptrace(PTRACE_GETSIGINFO, thread->tid, NULL, &info) != 0) return;
  note_taken(thread, &info);
  ptrace(PTRACE_SETSIGINFO, thread->tid, NULL, &info);
  struct signals signals = signals_of(thread);
  if (SIGNAL_BIT(info.si_signo) & ~(signals.caught | signals.ignored)) abandon_all_futexes(thread->process);
}

/* Takes a pending signal of the set without delivering it. Returns false if there is none. */
bool take_signal(struct thread *thread, uint64_t set, siginfo_t *info) {
  if (!(pending_signals(thread) & set)) return false;
  struct {
    siginfo_t info;
    uint64_t set;
  } data = {.set = set};
  struct call call = {SYS_rt_sigtimedwait, {place_for_data(thread, sizeof data) + sizeof data.info, 0, 0, sizeof set}};
  long result = run_with_data(thread, call, 1, &data, sizeof data);
  reenter_call(thread);
  *info = data.info;
  if (result > 0) note_taken(thread, info);
  return result > 0;
}

/* The call is handled again when one of the set is pending. */
void await_signals(struct thread *thread, uint64_t set, int64_t deadline, long interruption) {
  thread->awaited_signals = set;
  park_interruptibly(thread, ON_SIGNAL, deadline, interruption);
}

void on_sigtimedwait(struct thread *thread) {
  uint64_t set, address = argument(thread, 1);
  int64_t timeout = read_duration(thread, argument(thread, 2), 1);
  if (argument(thread, 3) != sizeof set || !read_memory(thread, argument(thread, 0), &set, sizeof set)) return;
  siginfo_t info;
  if (timeout < 0) answer(thread, timeout);
  else if (take_signal(thread, set, &info))
    answer(thread, address == 0 || write_memory(thread, address, &info, sizeof info) ? info.si_signo : -EFAULT);
  else await_signals(thread, set, deadline_after(timeout), timeout == 0 ? -EAGAIN : -EINTR);
}

void on_pause(struct thread *thread) { await_signals(thread, 0, NEVER, -EINTR); }

void on_sigsuspend(struct thread *thread) {
  if (use_mask(thread, argument(thread, 0), argument(thread, 1)) && thread->has_mask) on_pause(thread);
}

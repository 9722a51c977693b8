/*
 * Handles the system calls that send and await signals. The signals are real, but all threads are stopped when one is
 * sent, so it arrives at the same instruction in every run. interrupts.c chooses the thread that gets it.
 */

#include "../tracer.h"
#include "../files/files.h"

#define IGNORED_BY_DEFAULT (SIGNAL_BIT(SIGCHLD) | SIGNAL_BIT(SIGURG) | SIGNAL_BIT(SIGWINCH) | SIGNAL_BIT(SIGCONT))

static uint64_t parse_signal_set(const char *status, const char *name) {
  const char *line = strstr(status, name);
  return line == NULL ? 0 : strtoull(line + strlen(name), NULL, 16);
}

struct signal_sets read_signal_sets(const struct thread *thread) {
  char status[8192];
  read_proc(thread->tid, "status", status, sizeof status);
  uint64_t caught = parse_signal_set(status, "\nSigCgt:");
  // Only the watchdog sends SIGSTOP.
  return (struct signal_sets){.thread_pending = parse_signal_set(status, "\nSigPnd:") & ~SIGNAL_BIT(SIGSTOP),
                              .process_pending = parse_signal_set(status, "\nShdPnd:"),
                              .blocked = parse_signal_set(status, "\nSigBlk:"),
                              .ignored = parse_signal_set(status, "\nSigIgn:") | (IGNORED_BY_DEFAULT & ~caught),
                              .caught = caught};
}

uint64_t pending_signals(const struct thread *thread) {
  struct signal_sets signals = read_signal_sets(thread);
  return signals.thread_pending | signals.process_pending;
}

/* Call this when the process has been sent a signal. The running thread must not take one that is for another. */
void note_signal(struct process *process) {
  process->is_signalled = true;
  end_turn();
}

bool is_signal(int number) { return number > 0 && number <= 64; }

static bool is_stop_signal(int signal) {
  return signal == SIGSTOP || signal == SIGTSTP || signal == SIGTTIN || signal == SIGTTOU;
}

/* Whether the signal is ignored. The kernel would normally discard it at once, but queues it for a traced thread. */
static bool is_dropped(const struct thread *target, int signal) {
  if (target == NULL || !is_signal(signal)) return false;
  struct signal_sets signals = read_signal_sets(target);
  return SIGNAL_BIT(signal) & signals.ignored & ~signals.blocked;
}

/* `id` is that of a process, or the negative one of a group whose leader lives. */
static int signal_other_program(struct program *other_program, int id, int signal) {
  if (signal != 0 && !is_signal(signal)) return -EINVAL;
  int result = -ESRCH;
  EACH(process, other_program->processes) {
    if (process->is_reaped || id != (id > 0 ? process->id : -to_virtual_id(getpgid(process->pid)))) continue;
    result = 0;
    if (signal == 0) continue;
    process->external_signals |= SIGNAL_BIT(signal);
    wake_program(other_program);
  }
  return result;
}

static void send_signal(struct process *process, int signal) {
  if (signal == SIGKILL) kill_process(process);
  else kill(process->pid, signal);
  note_signal(process);
}

void send_unless_ignored(struct process *process, int signal) {
  if (!is_dropped(find_thread(process->id), signal)) send_signal(process, signal);
}

/* Sends the signals that other programs have addressed to this one since its last step. */
void send_external_signals(void) {
  EACH(process, program->processes) {
    for (uint64_t rest = process->external_signals; rest != 0 && !process->has_ended; rest &= rest - 1)
      send_unless_ignored(process, ffsll(rest));
    process->external_signals = 0;
  }
}

/* kill, tkill, tgkill, rt_sigqueueinfo and rt_tgsigqueueinfo all take one or two ids, and then the signal. */
void on_kill(struct thread *thread) {
  int id_count = call_number(thread) == SYS_tgkill || call_number(thread) == SYS_rt_tgsigqueueinfo ? 2 : 1;
  int id = argument(thread, id_count - 1), signal = argument(thread, id_count);
  bool is_for_outsiders = id == OUTSIDER_ID || (id == -1 && call_number(thread) == SYS_kill);
  if (is_for_outsiders && signal == 0) return answer_call(thread, 0);
  if (is_for_outsiders || is_stop_signal(signal)) return abort_unhandled_call(thread);
  struct program *other_program = find_other_program_by_id(labs(id));
  if (other_program != NULL && call_number(thread) != SYS_kill) return abort_unhandled_call(thread);
  if (other_program != NULL) return answer_call(thread, signal_other_program(other_program, id, signal));

  const struct thread *target = find_thread(id);
  pid_t group = id == 0 ? getpgid(thread->tid) : -to_real_id(id);
  struct call call = thread->call;
  for (int arg_index = 0; arg_index < id_count; arg_index++) call = with_real_id(call, arg_index);
  // SIGKILL does not wait for its target's turn, so we must send it ourselves.
  if (signal == SIGKILL || is_dropped(target, signal)) call.arguments[id_count] = 0;
  long result = run_substitute(thread, call);
  answer_call(thread, result);
  if (result != 0 || signal == 0) return;
  EACH(process, program->processes) {
    bool is_recipient = id > 0 ? target != NULL && target->process == process : getpgid(process->pid) == group;
    if (!is_recipient) continue;
    if (signal == SIGKILL) kill_process(process);
    else note_signal(process);
  }
}

void set_death_signal(struct thread *thread) {
  struct process *process = thread->process;
  int signal = argument(thread, 1);
  if (signal != 0 && !is_signal(signal)) return answer_call(thread, -EINVAL);
  if (is_stop_signal(signal)) return abort_unhandled_call(thread);
  process->death_signal = signal;
  if (find_thread(process->creator_id) == NULL) process->creator_id = process->parent == NULL ? 0 : process->parent->id;
  answer_call(thread, 0);
}

/* Emulates PR_SET_PDEATHSIG: signals each process whose creating thread has ended. */
void send_death_signals(void) {
  EACH(process, program->processes) {
    if (process->death_signal == 0 || process->creator_id == 0 || process->has_ended) continue;
    if (find_thread(process->creator_id) != NULL) continue;
    process->creator_id = 0;
    send_signal(process, process->death_signal);
    return send_death_signals();
  }
}

/* Removes real ids and times from the siginfo, and updates timers and signalfds. */
static void on_signal_taken(const struct thread *thread, siginfo_t *info) {
  bool is_from_child = info->si_signo == SIGCHLD && info->si_code > 0;
  if (is_from_child) info->si_utime = info->si_stime = 0;
  if (is_from_child || info->si_code == SI_USER || info->si_code == SI_TKILL) {
    info->si_pid = to_virtual_id(info->si_pid);
    if (is_server()) info->si_uid = USER_ID;
  }
  note_timer_signal(thread->process, info);
  update_signalfds(thread->process);
}

/* The thread has stopped with a signal that it is about to get. */
void on_signal_stop(struct thread *thread) {
  siginfo_t info;
  if (ptrace(PTRACE_GETSIGINFO, thread->tid, NULL, &info) != 0) return;
  on_signal_taken(thread, &info);
  ptrace(PTRACE_SETSIGINFO, thread->tid, NULL, &info);
  struct signal_sets signals = read_signal_sets(thread);
  bool is_fatal = SIGNAL_BIT(info.si_signo) & ~(signals.caught | signals.ignored);
  if (is_fatal) abandon_all_futexes(thread->process);
  if (info.si_signo == SIGSEGV && (thread->process->segv_action.flags & SA_RESETHAND))
    forget_segv_handler(thread->process);
}

/* Takes a pending signal of the set without delivering it. Returns false if there is none. */
bool dequeue_signal(struct thread *thread, uint64_t set, siginfo_t *info) {
  if (!(pending_signals(thread) & set)) return false;
  struct {
    siginfo_t info;
    uint64_t set;
  } data = {.set = set};
  struct call call = {SYS_rt_sigtimedwait,
                      {stack_scratch_address(thread, sizeof data) + sizeof data.info, 0, 0, sizeof set}};
  long result = run_with_data(thread, call, 1, &data, sizeof data);
  reenter_call(thread);
  *info = data.info;
  if (result > 0) on_signal_taken(thread, info);
  return result > 0;
}

/* The call is handled again when one of the set is pending. */
void await_signals(struct thread *thread, uint64_t set, int64_t deadline, long interrupt_result) {
  thread->awaited_signals = set;
  park_interruptibly(thread, ON_SIGNAL, deadline, interrupt_result);
}

void on_sigtimedwait(struct thread *thread) {
  uint64_t set, address = argument(thread, 1);
  int64_t timeout = read_duration(thread, argument(thread, 2), NS);
  if (argument(thread, 3) != sizeof set || !read_memory(thread, argument(thread, 0), &set, sizeof set)) return;
  siginfo_t info;
  if (timeout < 0) answer_call(thread, timeout);
  else if (dequeue_signal(thread, set, &info))
    answer_call(thread, address == 0 || write_memory(thread, address, &info, sizeof info) ? info.si_signo : -EFAULT);
  else await_signals(thread, set, deadline_after(timeout), timeout == 0 ? -EAGAIN : -EINTR);
}

void on_pause(struct thread *thread) { await_signals(thread, 0, NEVER, -EINTR); }

void on_sigsuspend(struct thread *thread) {
  if (load_wait_mask(thread, argument(thread, 0), argument(thread, 1)) && thread->has_mask) on_pause(thread);
}

/* Waiting for a child. The kernel chooses it, in a call that does not block. Its use of resources is shown as none. */

#include "../supervisor.h"

#include <sys/resource.h>

static void await_child(struct thread *thread) {
  reenter_call(thread);
  park_interruptibly(thread, ON_CHILD, NEVER, RESTARTS_IF_ASKED);
}

/* Returns the id that the program knows. */
static int note_awaited(const struct thread *thread, pid_t pid, int options, uint64_t usage_address) {
  EACH(child, program->processes) if (child->pid == pid && !(options & WNOWAIT)) child->was_awaited = child->has_ended;
  write_memory(thread, usage_address, &(struct rusage){0}, offsetof(struct rusage, ru_nivcsw) + sizeof(long));
  return shown_id(pid);
}

void on_wait4(struct thread *thread) {
  int options = argument(thread, 2);
  struct call call = with_real_id(thread->call, 0);
  call.arguments[2] |= WNOHANG;
  long result = run_instead(thread, call);
  if (result == 0 && !(options & WNOHANG)) return await_child(thread);
  answer(thread, result > 0 ? note_awaited(thread, result, options, argument(thread, 3)) : result);
}

void on_waitid(struct thread *thread) {
  int kind = argument(thread, 0), options = argument(thread, 3);
  struct call call = kind == P_PID || kind == P_PGID ? with_real_id(thread->call, 1) : thread->call;
  call.arguments[3] |= WNOHANG;
  siginfo_t info = {0};
  long result = run_with_data(thread, call, 2, &info, sizeof info);
  if (result == 0 && info.si_pid == 0 && !(options & WNOHANG)) return await_child(thread);
  if (info.si_pid != 0) info.si_pid = note_awaited(thread, info.si_pid, options, argument(thread, 4));
  write_memory(thread, argument(thread, 2), &info, offsetof(siginfo_t, si_status) + sizeof info.si_status);
  answer(thread, result);
}

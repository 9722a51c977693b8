/*
 * Handles wait4 and waitid. The kernel runs the call with WNOHANG; if no child is ready, the thread is parked until a
 * process ends, and then tries again. Ids are translated, and resource usage is zeroed because it differs between runs.
 */

#include "../tracer.h"

#include <sys/resource.h>

static void await_child(struct thread *thread) {
  reenter_call(thread);
  park_interruptibly(thread, ON_CHILD, NEVER, RESTART_SYS);
}

/* Marks the child as reaped and zeroes the rusage. Returns the child's virtual id. */
static int finish_wait(const struct thread *thread, pid_t pid, int options, uint64_t usage_address) {
  EACH(child, program->processes) if (child->pid == pid && !(options & WNOWAIT)) child->is_reaped = child->has_ended;
  write_memory(thread, usage_address, &(struct rusage){0}, offsetof(struct rusage, ru_nivcsw) + sizeof(long));
  return to_virtual_id(pid);
}

void on_wait4(struct thread *thread) {
  int options = argument(thread, 2);
  struct call call = with_real_id(thread->call, 0);
  call.arguments[2] |= WNOHANG;
  long result = run_substitute(thread, call);
  if (result == 0 && !(options & WNOHANG)) return await_child(thread);
  answer_call(thread, result > 0 ? finish_wait(thread, result, options, argument(thread, 3)) : result);
}

void on_waitid(struct thread *thread) {
  int kind = argument(thread, 0), options = argument(thread, 3);
  struct call call = kind == P_PID || kind == P_PGID ? with_real_id(thread->call, 1) : thread->call;
  call.arguments[3] |= WNOHANG;
  siginfo_t info = {0};
  long result = run_with_data(thread, call, 2, &info, sizeof info);
  if (result == 0 && info.si_pid == 0 && !(options & WNOHANG)) return await_child(thread);
  if (info.si_pid != 0) info.si_pid = finish_wait(thread, info.si_pid, options, argument(thread, 4));
  write_memory(thread, argument(thread, 2), &info, offsetof(siginfo_t, si_status) + sizeof info.si_status);
  answer_call(thread, result);
}

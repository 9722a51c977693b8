/* Lets a thread make other calls in place of its own, so that the kernel does the work and checks the arguments. */

#include "../supervisor.h"

/* A function may keep data this far below its stack pointer. */
#define RED_ZONE_BYTES 128

/* Where `run_with_data` puts data of this length. */
uint64_t place_for_data(const struct thread *thread, size_t length) {
  return (stack_pointer(&thread->registers) - RED_ZONE_BYTES - length) & ~15ULL;
}

/* As `run_instead`, but one argument points to our data, which the call may change. */
long run_with_data(struct thread *thread, struct call call, int which, void *data, size_t length) {
  uint64_t address = call.arguments[which] = place_for_data(thread, length);
  // This makes a stack grow. Below a small one, such as a goroutine's, the memory may be in use.
  ptrace(PTRACE_PEEKDATA, thread->tid, address, NULL);
  char before[length];
  read_memory(thread, address, before, length);
  write_memory(thread, address, data, length);
  long result = run_instead(thread, call);
  read_memory(thread, address, data, length);
  write_memory(thread, address, before, length);
  return result;
}

/* After `run_instead`, brings the thread back to the beginning of its own call. No signal arrives on the way. */
void reenter_call(struct thread *thread) {
  if (thread->state == DEAD || program->outcome != WAITING) return;
  uint64_t mask, all = ~0ULL;
  ptrace(PTRACE_GETSIGMASK, thread->tid, sizeof mask, &mask);
  ptrace(PTRACE_SETSIGMASK, thread->tid, sizeof all, &all);
  set_registers(thread->tid, rewound(with_call(thread->registers, thread->call)), NO_CALL);
  if (run_until_stop(thread, PTRACE_CONT) >> 16 != PTRACE_EVENT_SECCOMP) give_up(LOST, 0);
  ptrace(PTRACE_SETSIGMASK, thread->tid, sizeof mask, &mask);
}

/* Answers a call whose only work is to fill in this data. */
void answer_with(struct thread *thread, int which, const void *data, size_t length) {
  answer(thread, write_memory(thread, argument(thread, which), data, length) ? 0 : -EFAULT);
}

/*
 * Lets a stopped tracee make another system call in place of its own, with data that the tracer supplies. The kernel
 * then does the work and validates the arguments. The data is put below the tracee's stack for the duration of the
 * call.
 */

#include "../tracer.h"

/* A function may keep data this far below its stack pointer. */
#define RED_ZONE_BYTES 128

/* Where `run_with_data` puts data of this length. */
uint64_t stack_scratch_address(const struct thread *thread, size_t length) {
  return (stack_pointer(&thread->registers) - RED_ZONE_BYTES - length) & ~15ULL;
}

/* As `run_substitute`, but one argument points to our data, which the call may change. */
long run_with_data(struct thread *thread, struct call call, int arg_index, void *data, size_t length) {
  uint64_t address = call.arguments[arg_index] = stack_scratch_address(thread, length);
  // The peek grows the stack if necessary. Below a small stack, such as a goroutine's, the memory may be in use, so it
  // is saved and restored.
  ptrace(PTRACE_PEEKDATA, thread->tid, address, NULL);
  char saved[length];
  read_memory(thread, address, saved, length);
  write_memory(thread, address, data, length);
  long result = run_substitute(thread, call);
  read_memory(thread, address, data, length);
  write_memory(thread, address, saved, length);
  return result;
}

/* After `run_substitute`, brings the thread back to the beginning of its own call. No signal arrives on the way. */
void reenter_call(struct thread *thread) {
  if (thread->state == DEAD || program->outcome != OUTCOME_WAITING) return;
  uint64_t mask, all = ~0ULL;
  ptrace(PTRACE_GETSIGMASK, thread->tid, sizeof mask, &mask);
  ptrace(PTRACE_SETSIGMASK, thread->tid, sizeof all, &all);
  set_registers(thread->tid, rewind_to_call(with_call(thread->registers, thread->call)), NO_CALL);
  if (ptrace_event_of(run_until_stop(thread, PTRACE_CONT)) != PTRACE_EVENT_SECCOMP) end_program_with(OUTCOME_LOST, 0);
  ptrace(PTRACE_SETSIGMASK, thread->tid, sizeof mask, &mask);
}

/* Copies the data to where the argument points, and answers the call with 0 or -EFAULT. */
void answer_with_data(struct thread *thread, int arg_index, const void *data, size_t length) {
  answer_call(thread, write_memory(thread, argument(thread, arg_index), data, length) ? 0 : -EFAULT);
}

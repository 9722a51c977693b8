/*
 * The ptrace primitives on which all handlers build: read and change a stopped thread's memory and registers, skip or
 * replace its system call, and run it to its next stop.
 */

#include "../tracer.h"

#include <sys/uio.h>

#define SYSCALL_STOP (SIGTRAP | 0x80)

/* A new thread may stop before its parent reports it. */
static pid_t early_stopped_tid;

/* Memory that cannot be read counts as zeros. */
bool read_memory(const struct thread *thread, uint64_t address, void *to, size_t length) {
  struct iovec local = {to, length}, remote = {(void *)address, length};
  memset(to, 0, length);
  return address != 0 && process_vm_readv(thread->tid, &local, 1, &remote, 1, 0) == (ssize_t)length;
}

/* Does nothing for a null pointer, with which programs decline an optional result. */
bool write_memory(const struct thread *thread, uint64_t address, const void *from, size_t length) {
  struct iovec local = {(void *)from, length}, remote = {(void *)address, length};
  return address != 0 && process_vm_writev(thread->tid, &local, 1, &remote, 1, 0) == (ssize_t)length;
}

/* Reads the registers and the call of a thread that has stopped at the entry of a call, or within it. */
void load_call(struct thread *thread) {
  get_registers(thread->tid, &thread->registers);
  thread->call = decode_call(&thread->registers);
  thread->transferred = thread->backoff_ns = 0;
}

static void leave_call(struct thread *thread, registers after, long number) {
  if (thread->state == DEAD) return;
  set_registers(thread->tid, after, number);
  thread->call.number = NO_CALL;
  thread->state = RUNNABLE;
  thread->is_retrying = false;
}

/* Skips the call, and gives it this result. Errors are negative. */
void answer_call(struct thread *thread, long result) {
  thread->result = result;
  if (thread->is_aio_worker) thread->state = DEAD;
  else leave_call(thread, with_result(thread->registers, result), NO_CALL);
}

/*
 * Skips a call that has not begun, with a result such as -ERESTARTSYS. The kernel turns that into EINTR or a restart as
 * it delivers a signal. So one must be pending, and the thread must run next.
 */
void interrupt_call(struct thread *thread, long result) {
  set_registers(thread->tid, thread->registers, NO_CALL);
  run_to_syscall_stop(thread);
  leave_call(thread, with_result(thread->registers, result), call_number(thread));
}

/* For a thread that has stopped with SIGSEGV. Returns false unless the cause is an instruction that we trap. */
bool emulate_trapped_instruction(struct thread *thread) {
  registers current;
  uint32_t code;
  get_registers(thread->tid, &current);
  read_memory(thread, instruction_pointer(&current), &code, sizeof code);
  if (!emulate_instruction(&current, code, program->clock)) return false;
  set_registers(thread->tid, current, NO_CALL);
  restore_segv_action(thread);
  return true;
}

/* Before the kernel reports an exit or an exec, we may have to collect the deaths of the process's other threads. */
static bool may_end_threads(const struct thread *thread) {
  long number = call_number(thread);
  return thread->signal_to_deliver != 0 || number == SYS_exit || number == SYS_exit_group || number == SYS_execve;
}

int resume_and_wait(struct thread *thread, int request, struct watchdog *watchdog) {
  // A wait for any task looks at each thread of each program. So it comes second, at the latest after a watchdog tick.
  pid_t awaited = may_end_threads(thread) ? -1 : thread->tid;
  if (ptrace(request, thread->tid, NULL, (long)thread->signal_to_deliver) != 0) end_program_with(OUTCOME_LOST, errno);
  thread->signal_to_deliver = 0;
  for (; program->outcome == OUTCOME_WAITING; awaited = -1) {
    int status;
    pid_t tid = waitpid(awaited, &status, __WALL);
    if (tid < 0 && awaited != -1) continue;
    if (tid < 0) on_watchdog_tick(thread, watchdog);
    else if (!WIFSTOPPED(status)) on_task_death(tid, status);
    // A thread that executes a program takes over the id of its process.
    else if (tid == thread->tid || ptrace_event_of(status) == PTRACE_EVENT_EXEC) return status;
    else early_stopped_tid = tid;
    if (thread->process->has_ended || (thread->state == DEAD && thread->exits_alone)) break;
  }
  return NO_STOP;
}

/*
 * Resumes the thread with a ptrace request, and returns the wait status of its next stop. Returns NO_STOP if the thread
 * was parked as spinning or has ended, or the program has. If its process ends, all of that is gone by then.
 */
int run_until_stop(struct thread *thread, int request) {
  struct watchdog watchdog = {.detects_spins = request == PTRACE_CONT && is_server()};
  for (;;) {
    bool may_spin = watchdog.detects_spins && (watchdog.spin_checks > 0 || thread->spin.was_parked);
    int status = may_spin ? park_if_spinning(thread, watchdog.spin_checks) : 0;
    if (status == 0) status = resume_under_debugger(thread, request, &watchdog);
    // The watchdog's SIGSTOP only asks for a spin check, so it is swallowed.
    if (!thread->is_stop_pending || !is_stopped_by(status, SIGSTOP)) return status;
    thread->is_stop_pending = false;
  }
}

void await_first_stop(pid_t tid) {
  if (early_stopped_tid != tid)
    while (waitpid(tid, NULL, __WALL) < 0 && errno == EINTR) continue;
  early_stopped_tid = 0;
}

/* Runs to the beginning or the end of a call, whichever is next. Returns the result if it is the end. */
long run_to_syscall_stop(struct thread *thread) {
  int status, postponed_signal = 0;
  while ((status = run_until_stop(thread, PTRACE_SYSCALL)) != NO_STOP && WSTOPSIG(status) != SYSCALL_STOP)
    if (ptrace_event_of(status) == 0) postponed_signal = WSTOPSIG(status);
  if (status == NO_STOP) return -ESRCH;
  if (postponed_signal != 0) syscall(SYS_tgkill, thread->process->pid, thread->tid, postponed_signal);
  registers after;
  get_registers(thread->tid, &after);
  return result_of(&after);
}

/*
 * Runs another call in place of the one at which the thread has stopped. The caller must then `answer_call`, which
 * restores the registers.
 */
long run_substitute(struct thread *thread, struct call call) {
  set_registers(thread->tid, with_call(thread->registers, call), call.number);
  return run_to_syscall_stop(thread);
}

/* Patches the process's private copy of read-only code. */
void write_code(const struct thread *thread, uint64_t address, const char *code, size_t length) {
  for (size_t done = 0; done < length; done += sizeof(long)) {
    long word = ptrace(PTRACE_PEEKTEXT, thread->tid, address + done, NULL);
    memcpy(&word, code + done, length - done < sizeof word ? length - done : sizeof word);
    ptrace(PTRACE_POKETEXT, thread->tid, address + done, word);
  }
}

/* Makes an extra call, in a thread that has stopped at the end of one, or for a signal that it will not get. */
long inject_call(struct thread *thread, struct call call) {
  registers before;
  get_registers(thread->tid, &before);
  uint64_t address = instruction_pointer(&before);
  long code = ptrace(PTRACE_PEEKTEXT, thread->tid, address, NULL);
  ptrace(PTRACE_POKETEXT, thread->tid, address, (long)CALL_INSTRUCTION);
  set_registers(thread->tid, with_call(before, call), NO_CALL);
  run_to_syscall_stop(thread);
  long result = run_to_syscall_stop(thread);
  ptrace(PTRACE_POKETEXT, thread->tid, address, code);
  set_registers(thread->tid, before, NO_CALL);
  return result;
}

/* Reads the beginning of /proc/TID/NAME, and ends it with a zero. */
bool read_proc(pid_t tid, const char *name, char *text, size_t capacity) {
  char path[64];
  snprintf(path, sizeof path, "/proc/%d/task/%d/%s", tid, tid, name);
  int file = open(path, O_RDONLY | O_CLOEXEC);
  memset(text, 0, capacity);
  ssize_t length = file < 0 ? 0 : read(file, text, capacity - 1);
  if (file >= 0) close(file);
  return length > 0;
}

/* Returns the number that follows the label in /proc/TID/NAME, or -1. */
int read_proc_number(pid_t tid, const char *name, const char *label) {
  char text[1024];
  const char *line = read_proc(tid, name, text, sizeof text) ? strstr(text, label) : NULL;
  return line == NULL ? -1 : atoi(line + strlen(label));
}

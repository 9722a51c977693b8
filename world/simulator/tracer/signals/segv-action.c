/*
 * Keeps a program's action for SIGSEGV across the instructions that we trap, such as RDTSC. They raise that signal, and
 * if it is blocked or ignored, Linux unblocks it and resets its action before we hear of it. So we note each action
 * that a process sets, and put it back.
 */

#include "../tracer.h"

/* The position of `sigignore` after the name in proc_pid_stat(5). `sigcatch` follows it. */
#define IGNORED_FIELD 31

/* Returns whether the call is an rt_sigaction, which stops only for SIGSEGV. It must then run natively. */
bool note_segv_action(struct thread *thread) {
  if (call_number(thread) != SYS_rt_sigaction) return false;
  struct signal_action action;
  if (argument(thread, 3) == sizeof action.mask && read_memory(thread, argument(thread, 1), &action, sizeof action))
    thread->process->segv_action = action;
  return true;
}

/* Follows the kernel after an exec, or a delivery with SA_RESETHAND. An ignored signal stays ignored. */
void forget_segv_handler(struct process *process) {
  if (process->segv_action.function != SIG_IGN) process->segv_action.function = SIG_DFL;
}

/* Some programs read the counter very often, so this avoids `read_signal_sets`, and keeps a shorter file open. */
static bool has_default_action(const struct process *process) {
  static int file = -1;
  static pid_t file_pid;
  char path[64], text[1024] = "";
  if (file_pid != process->pid || pread(file, text, sizeof text - 1, 0) <= 0) {
    if (file >= 0) close(file);
    file_pid = process->pid;
    snprintf(path, sizeof path, "/proc/%d/task/%d/stat", file_pid, file_pid);
    file = open(path, O_RDONLY | O_CLOEXEC);
    if (pread(file, text, sizeof text - 1, 0) <= 0) return false;
  }
  char *field = strrchr(text, ')');
  for (int i = 0; i < IGNORED_FIELD && field != NULL; i++) field = strchr(field + 1, ' ');
  if (field == NULL) return false;
  uint64_t ignored = strtoull(field, &field, 10);
  uint64_t caught = strtoull(field, NULL, 10);
  return !((ignored | caught) & SIGNAL_BIT(SIGSEGV));
}

/* The memory below the stack is borrowed as in `run_with_data`. */
static void inject_sigaction(struct thread *thread, const struct signal_action *action) {
  struct signal_action saved;
  get_registers(thread->tid, &thread->registers);
  uint64_t address = stack_scratch_address(thread, sizeof saved);
  ptrace(PTRACE_PEEKDATA, thread->tid, address, NULL);
  read_memory(thread, address, &saved, sizeof saved);
  write_memory(thread, address, action, sizeof saved);
  inject_call(thread, (struct call){SYS_rt_sigaction, {SIGSEGV, address, 0, sizeof saved.mask}});
  write_memory(thread, address, &saved, sizeof saved);
}

/* For a thread that has stopped at a trapped instruction. */
void restore_segv_action(struct thread *thread) {
  const struct signal_action *action = &thread->process->segv_action;
  if (action->function == SIG_DFL || !has_default_action(thread->process)) return;
  uint64_t mask = 0, all = ~0ULL;
  ptrace(PTRACE_GETSIGMASK, thread->tid, sizeof mask, &mask);
  ptrace(PTRACE_SETSIGMASK, thread->tid, sizeof all, &all);
  inject_sigaction(thread, action);
  // Only the loss of a handler shows that the signal was blocked.
  if (action->function != SIG_IGN) mask |= SIGNAL_BIT(SIGSEGV);
  ptrace(PTRACE_SETSIGMASK, thread->tid, sizeof mask, &mask);
}

/*
 * A clean stop sends SIGTERM to a program's first process. That may be a launcher, such as a shell, which dies without
 * passing the signal on. So a closing program outlives its first process: each orphan then gets the signal too, and the
 * program ends with its last process. Real processes follow the same rule (supervisor/incarnation-processes.ts).
 */

#include "../tracer.h"

void on_closing_record(const struct record *record, const char *data) {
  (void)record, (void)data;
  program->is_closing = true;
  EACH(process, program->processes) process->was_alive_at_closing = !process->has_ended;
}

/*
 * Call this for a process that has ended and that no parent has waited for. The program's own status is that of its
 * first process, which says nothing about a server that crashes after its launcher has ended.
 */
void report_closing_exit(const struct process *process) {
  if (!process->was_alive_at_closing || process->parent != NULL) return;
  emit_record(
      (struct record){.subject = SUBJECT_OBSERVATION, .kind = OBSERVATION_CLOSING_EXIT, .values = {process->status}});
}

/* The scheduler calls this before each turn. */
void send_closing_signals(void) {
  if (!program->is_closing) return;
  EACH(process, program->processes) {
    bool is_due = process == program->root || (program->root->has_ended && process->parent == NULL);
    if (!is_due || process->has_ended || process->got_closing_signal) continue;
    process->got_closing_signal = true;
    send_unless_ignored(process, SIGTERM);
  }
}

/* Go's runtime needs no help to be repeatable, but these measures save it many stops. */

#include "../supervisor.h"

/* Its monitor thread naps for 20 µs to 10 ms whenever the program has work. It is rarely needed, so it naps longer. */
#define MONITOR_FIRST_NAP_NS (20 * US)
#define MONITOR_NAP_NS (100 * MS)
/* How long a goroutine may block in a call before the monitor looks. Most short waits for the disk go unseen. */
#define PATIENCE_NS (100 * US)
#define DISK_PATIENCE_NS MS
#define DISK_WAITS_PER_EARLY_LOOK 16

/* Go's linker puts a note with its name into the first page. */
bool is_go_file(const char *path) {
  static const char NOTE[] = {4, 0, 0, 0, 'G', 'o', 0, 0};
  char page[PAGE_BYTES];
  int file = open(path, O_RDONLY | O_CLOEXEC);
  ssize_t length = file < 0 ? 0 : read(file, page, sizeof page);
  if (file >= 0) close(file);
  return length > 0 && memmem(page, length, NOTE, sizeof NOTE) != NULL;
}

/* For a thread that has just executed a program. The first one may be a launcher, whose filter the others inherit. */
void prepare_go(struct thread *thread) {
  struct process *process = thread->process;
  char path[64];
  snprintf(path, sizeof path, "/proc/%d/exe", process->pid);
  process->is_go = is_go_file(path);
  process->monitor_id = 0;
  if (program->began_as_go && program->has_executed) stop_at_reads(thread);
  fit_input_to(process);
}

/*
 * If its input never blocks, Go waits in its poller, and needs no monitor to keep other goroutines running. All
 * processes share the pipe's flags, so we set them for whichever is about to run.
 */
void fit_input_to(const struct process *process) {
  if (process->is_go == program->is_input_for_go) return;
  program->is_input_for_go = process->is_go;
  if (process->is_go) program->input_flags = fcntl(program->input_reader, F_GETFL);
  fcntl(program->input_reader, F_SETFL, process->is_go ? O_NONBLOCK : program->input_flags);
}

/* For F_SETFL. Input must go on not blocking, because its reads may not stop. Go copes with that. */
void on_go_fcntl(struct thread *thread) {
  if (thread->process->is_go && (int)argument(thread, 0) == STDIN_FILENO) answer(thread, 0);
}

static bool is_poller(const struct thread *thread) {
  return thread->state == ON_DESCRIPTORS && call_number(thread) == SYS_epoll_pwait;
}

/* For a thread that has been parked with a deadline. */
void adjust_go_wait(struct thread *thread) {
  struct process *process = thread->process;
  bool naps = call_number(thread) == SYS_nanosleep;
  if (naps && process->monitor_id == 0 && thread->asked_deadline == now() + MONITOR_FIRST_NAP_NS)
    process->monitor_id = thread->id;
  if (naps && thread->id == process->monitor_id) thread->deadline = (now() / MONITOR_NAP_NS + 1) * MONITOR_NAP_NS;
  // The poller rounds its timeout down, and would wake twice for each timer.
  else if (is_poller(thread) && (int)argument(thread, 3) > 1) thread->deadline += MS;
}

/*
 * For a process whose threads all wait. A goroutine that blocks in a call may hold up others until the monitor has seen
 * it there twice. So the monitor looks soon, and less often the longer the call lasts.
 */
void alert_go_monitor(const struct process *process) {
  struct thread *monitor = thread_with_id(process->monitor_id);
  if (monitor == NULL || monitor->state != ASLEEP) return;
  EACH(thread, program->threads) {
    if (thread->process != process || thread == monitor || thread->state == ON_FUTEX || is_poller(thread)) continue;
    bool is_early = thread->state != ON_DISK || draw(EARLY_LOOK, thread->parked_at, 0) % DISK_WAITS_PER_EARLY_LOOK == 0;
    int64_t look_at = now() + MAX(now() - thread->parked_at, is_early ? PATIENCE_NS : DISK_PATIENCE_NS);
    if (look_at < thread->asked_deadline && look_at < monitor->deadline) monitor->deadline = look_at;
  }
}

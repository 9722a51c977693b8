/* Go's runtime needs no help to be repeatable, but these measures save it many stops. */

#include "supervisor.h"

/* Its monitor thread naps for 20 µs to 10 ms whenever the program has work. It is needed soon only if a goroutine blocks in a call. */
#define MONITOR_NAP_NS (100 * MS)
#define WATCHFUL_NAP_NS MS

/* Go's linker puts a note with its name into the first page. */
bool is_go_file(const char *path) {
  static const char NOTE[] = {4, 0, 0, 0, 'G', 'o', 0, 0};
  char page[PAGE_BYTES];
  int file = open(path, O_RDONLY | O_CLOEXEC);
  ssize_t length = file < 0 ? 0 : read(file, page, sizeof page);
  if (file >= 0) close(file);
  return length > 0 && memmem(page, length, NOTE, sizeof NOTE) != NULL;
}

/* While Go blocks in a read, its other goroutines wait until the monitor notices. If input never blocks, it uses its poller instead. */
void prepare_go(struct process *process) {
  char path[64];
  snprintf(path, sizeof path, "/proc/%d/exe", process->pid);
  process->is_go = is_go_file(path);
  struct copy input = copy_of(process, STDIN_FILENO);
  if (process->is_go && input.kind == STREAM) fcntl(input.descriptor, F_SETFL, O_NONBLOCK);
}

static bool is_monitor(const struct thread *thread) {
  return thread->state == ASLEEP && call_number(thread) == SYS_nanosleep && thread->id == thread->process->id + 1;
}

/* Called when a thread of a Go program has been parked. */
void adjust_go_wait(struct thread *thread) {
  struct process *process = thread->process;
  if (is_monitor(thread)) thread->deadline = now() + (process->blocks_goroutines ? WATCHFUL_NAP_NS : MONITOR_NAP_NS);
  // The poller rounds its timeout down, and would wake twice for each timer.
  else if (call_number(thread) == SYS_epoll_pwait || call_number(thread) == SYS_epoll_wait) {
    if (thread->deadline != NEVER && (int)argument(thread, 3) > 1) thread->deadline += MS;
  } else if (thread->state != ON_FUTEX && !process->blocks_goroutines) {
    process->blocks_goroutines = true;
    EACH(other, program->threads) if (other->process == process && is_monitor(other)) other->deadline = now();
  }
  thread->asked_deadline = thread->deadline;
}

/* Only F_SETFL stops here. Input must go on not blocking, because its reads do not stop. Go copes with that. */
void on_go_fcntl(struct thread *thread) {
  if ((int)argument(thread, 0) == STDIN_FILENO) answer(thread, 0);
}

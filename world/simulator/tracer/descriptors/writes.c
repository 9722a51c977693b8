/*
 * Charges virtual time for writes and syncs, and makes them scheduling points. A message, which is a write to stdout,
 * takes microseconds. A sync, and occasionally a write to a file, parks the thread for a seeded disk latency. A write's
 * handler then runs again with `is_retrying` set, and lets the kernel do the work.
 */

#include "../tracer.h"

#include <sys/mman.h>

#define MESSAGE_NS (3 * US)
#define WRITES_PER_WAIT 16
/*
 * Real threads often switch at a write to stderr, yet an added print should not change a run. So they switch there only
 * in a few "race seeds", and only while they work on messages that arrived together.
 */
#define FIRST_RACE_SEED 10
#define SEEDS_PER_RACE_SEED 16

bool is_race_seed(void) { return program->seed % SEEDS_PER_RACE_SEED == FIRST_RACE_SEED; }

static bool is_disk_slow(void) { return draw(DRAW_SLOW_DISK, now(), 0) % 1000000 < program->disk_latency.slow_ppm; }

/* A server's drive may be several times slower than usual. */
int64_t draw_disk_latency(const struct thread *thread, int slowness) {
  bool is_slow = is_disk_slow();
  struct range range = is_slow ? program->disk_latency.slow_ns : program->disk_latency.usual_ns;
  uint64_t choices = range.max - range.min + 1;
  return ((int64_t)range.min + draw(DRAW_DISK_LATENCY, now(), thread->id) % choices) * (is_slow ? 1 : slowness);
}

/*
 * Whether a buffered write waits for the disk: always while that is slow, and otherwise in `slowness` of
 * WRITES_PER_WAIT cases. A thread that has used up its free calls already pays virtual time for each. The draws are
 * keyed by time, so all writes at one virtual instant get the same answer.
 */
bool must_write_wait(const struct thread *thread, int slowness) {
  if (has_used_free_calls(thread)) return false;
  return is_disk_slow() || (int)(draw(DRAW_WRITE_WAIT, now(), 0) % WRITES_PER_WAIT) < slowness;
}

void wait_for_disk(struct thread *thread, enum disk_work work, int64_t ns) {
  thread->disk_work = work;
  park_thread(thread, ON_DISK, now() + ns);
}

/* Lets a call that has already waited, or has made another write, begin a new wait for the disk. */
void reset_disk_wait(struct thread *thread) {
  thread->is_retrying = false;
  thread->disk_inode = thread->write_event = thread->sync_event = 0;
}

enum disk_work pending_disk_work(void) {
  enum disk_work work = DISK_IDLE;
  EACH(thread, program->threads) if (thread->state == ON_DISK && thread->disk_work > work) work = thread->disk_work;
  EACH(worker, program->aio_workers) work = MAX(work, worker->disk_work);
  return work;
}

/* The data reaches the file after the wait, so a kill loses it. */
static void on_file_write(struct thread *thread, int copy) {
  if (thread->is_retrying || has_used_free_calls(thread)) return;
  if (must_write_wait(thread, 1) || (fcntl(copy, F_GETFL) & O_DSYNC))
    wait_for_disk(thread, DISK_WRITING, draw_disk_latency(thread, 1));
}

static void on_stdout_write(struct thread *thread) {
  if (thread->is_retrying) return;
  advance_time(MESSAGE_NS);
  retry_call(thread);
  // A Go thread keeps running after `end_turn`. If it were switched out, others would steal its goroutines, using
  // random numbers that an added print would change.
  if (thread->process->is_go && !is_race_seed()) end_turn();
  else force_reschedule();
}

static void on_stderr_write(struct thread *thread) {
  if (thread->is_retrying || !program->has_several_input_lines || !is_race_seed()) return;
  retry_call(thread);
  yield_thread(thread);
}

void on_write(struct thread *thread) {
  int descriptor = argument(thread, 0);
  struct fd_copy copy = get_fd_copy(thread->process, descriptor);
  bool is_pipe = copy.type == S_IFIFO;
  bool needs_file = call_number(thread) == SYS_pwrite64 || call_number(thread) == SYS_pwritev;
  if (descriptor == STDERR_FILENO || (is_pipe && copy.inode == program->stderr_inode)) on_stderr_write(thread);
  else if (is_pipe && copy.inode == program->stdout_inode) on_stdout_write(thread);
  else if (copy.type == S_IFREG && copy.kind != MEMORY_FILE) on_file_write(thread, copy.descriptor);
  else if (!needs_file) on_stream_write(thread);
}

/* A kill keeps what was written, so a sync only takes time. A call that will fail runs natively. */
void on_sync(struct thread *thread) {
  mode_t type = call_number(thread) == SYS_sync ? S_IFDIR : get_fd_copy(thread->process, argument(thread, 0)).type;
  if (thread->is_retrying) answer_call(thread, 0);
  else if (type == S_IFREG || type == S_IFDIR) wait_for_disk(thread, DISK_SYNCING, draw_disk_latency(thread, 1));
}

void on_msync(struct thread *thread) {
  if (!thread->is_retrying && (argument(thread, 2) & MS_SYNC))
    wait_for_disk(thread, DISK_SYNCING, draw_disk_latency(thread, 1));
}

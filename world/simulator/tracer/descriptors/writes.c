/* What writing costs. A message takes microseconds. A sync, and now and then a write to a file, waits for the disk. */

#include "../supervisor.h"

#include <sys/mman.h>

#define MESSAGE_NS (3 * US)
#define WRITES_PER_WAIT 16
/*
 * Real threads often switch at a print to standard error, yet an added print should not change a run. So they switch
 * there only in the seeds that seek races, and only while they work on messages that came together.
 */
#define FIRST_RACE_SEED 10
#define SEEDS_PER_RACE_SEED 16

bool seeks_races(void) { return program->seed % SEEDS_PER_RACE_SEED == FIRST_RACE_SEED; }

static bool is_disk_slow(void) { return draw(SLOW_DISK, now(), 0) % 1000000 < program->disk.slow_ppm; }

/* A server's drive may be several times slower than usual. */
int64_t disk_time(const struct thread *thread, int slowness) {
  bool is_slow = is_disk_slow();
  struct range range = is_slow ? program->disk.slow_ns : program->disk.usual_ns;
  uint64_t choices = range.max - range.min + 1;
  return ((int64_t)range.min + draw(DISK_TIME, now(), thread->id) % choices) * (is_slow ? 1 : slowness);
}

/* All writes of one moment share their draws. */
bool must_write_wait(const struct thread *thread, int slowness) {
  return !is_busy(thread) && (is_disk_slow() || (int)(draw(WRITE_WAITS, now(), 0) % WRITES_PER_WAIT) < slowness);
}

void wait_for_disk(struct thread *thread, enum disk_work work, int64_t ns) {
  thread->disk_work = work;
  park(thread, ON_DISK, now() + ns);
}

enum disk_work pending_disk_work(void) {
  enum disk_work work = IDLE;
  EACH(thread, program->threads) if (thread->state == ON_DISK && thread->disk_work > work) work = thread->disk_work;
  return work;
}

/* The data reaches the file after the wait, so a kill loses it. */
static void write_file(struct thread *thread, int copy) {
  if (thread->retries || is_busy(thread)) return;
  if (must_write_wait(thread, 1) || (fcntl(copy, F_GETFL) & O_DSYNC))
    wait_for_disk(thread, WRITING, disk_time(thread, 1));
}

static void write_message(struct thread *thread) {
  if (thread->retries) return;
  spend(MESSAGE_NS);
  retry(thread);
  // Go's threads would steal goroutines from each other, by random numbers that a print shifts.
  if (thread->process->is_go && !seeks_races()) yield_turn();
  else draw_next_thread();
}

static void print(struct thread *thread) {
  if (thread->retries || !program->has_several_inputs || !seeks_races()) return;
  retry(thread);
  give_way(thread);
}

void on_write(struct thread *thread) {
  int descriptor = argument(thread, 0);
  struct copy copy = copy_of(thread->process, descriptor);
  bool is_pipe = copy.type == S_IFIFO;
  bool needs_file = call_number(thread) == SYS_pwrite64 || call_number(thread) == SYS_pwritev;
  if (descriptor == STDERR_FILENO || (is_pipe && copy.inode == program->errors_inode)) print(thread);
  else if (is_pipe && copy.inode == program->output_inode) write_message(thread);
  else if (copy.type == S_IFREG) write_file(thread, copy.descriptor);
  else if (!needs_file) on_stream_write(thread);
}

/* A kill keeps what was written, so a sync only takes time. A call that will fail runs natively. */
void on_sync(struct thread *thread) {
  mode_t type = call_number(thread) == SYS_sync ? S_IFDIR : copy_of(thread->process, argument(thread, 0)).type;
  if (thread->retries) answer(thread, 0);
  else if (type == S_IFREG || type == S_IFDIR) wait_for_disk(thread, SYNCING, disk_time(thread, 1));
}

void on_msync(struct thread *thread) {
  if (!thread->retries && (argument(thread, 2) & MS_SYNC)) wait_for_disk(thread, SYNCING, disk_time(thread, 1));
}

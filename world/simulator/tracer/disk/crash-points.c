/* Halts all programs of a node just before or after a sync, a rename or a send. The simulator then kills them. */

#include "../supervisor.h"
#include "disk.h"

#define TOLD_FILES_MAX 5
/* While a send is awaited, writes and syncs take this much longer, so that a hasty answer overtakes them. */
#define DELAY_MIN_NS MS
#define DELAY_MAX_NS (5 * MS)

/* servers/crash-points.ts has the same lists. */
enum receivers { TO_ANY, TO_CLIENTS, TO_NODES };
enum condition { ALWAYS, WHILE_UNWRITTEN, WHILE_UNSYNCED };
enum crash_report { UNWRITTEN, UNSYNCED, HALTED };

struct point {
  /* Each program of the node brings the same order. This number tells a new one. */
  int64_t order;
  enum crash_call call;
  enum crash_side side;
  enum receivers receivers;
  enum condition condition;
  int64_t calls_left, armed_at;
  bool is_reached;
};

static struct point *point(void) {
  static struct point points[MACHINES_MAX];
  return &points[program->machine % MACHINES_MAX];
}

void take_crash_point(const struct record *record, const char *data) {
  const double *values = record->values;
  if (values[0] <= point()->order) return;
  *point() = (struct point){values[0], record->kind, data[0], data[1], data[2], values[1], values[2], false};
}

bool is_halted(void) { return point()->is_reached; }

int64_t crash_point_delay(const struct thread *thread) {
  if (point()->call != AT_SEND) return 0;
  return DELAY_MIN_NS + draw(DISK_TIME, now(), ~thread->id) % (DELAY_MAX_NS - DELAY_MIN_NS);
}

/* A thread whose wait has just ended has not written yet either. */
static bool has_unwritten(const struct thread *thread) {
  bool waits = thread->state == ON_DISK || (thread->state == RUNNABLE && thread->retries);
  return waits && thread->disk_work == WRITING && thread->disk_inode != 0;
}

/* A file that is never synced and was written long ago, such as one with a process id, is of no interest. */
static bool has_unsynced(const struct written_file *file) {
  return file->is_unsynced && (file->is_ever_synced || file->written_at >= point()->armed_at);
}

static bool meets_condition(void) {
  if (point()->condition == ALWAYS) return true;
  EACH(thread, program->threads) if (has_unwritten(thread)) return true;
  if (point()->condition == WHILE_UNSYNCED) EACH(file, drive()->files) if (has_unsynced(file)) return true;
  return false;
}

static void tell(enum crash_report kind, const char *path, int peer) {
  memcpy(emit((struct record){CRASH_POINT, kind, strlen(path), .values = {peer}}), path, strlen(path));
}

/* The files that the store does sync come before the others, which may only be its logs. */
static void tell_files(const struct thread *halting) {
  char path[PATH_MAX];
  EACH(thread, program->threads)
    if (thread != halting && has_unwritten(thread) && path_of_inode(thread->disk_inode, path)) tell(UNWRITTEN, path, 0);
  int told = 0;
  for (int round = 0; round < 2; round++)
    EACH(file, drive()->files) {
      if (told == TOLD_FILES_MAX || !has_unsynced(file) || file->is_ever_synced != (round == 0)) continue;
      if (path_of_inode(file->inode, path)) tell(UNSYNCED, path, 0);
      told++;
    }
}

static bool count_call(struct thread *thread, const char *path, int peer) {
  if (is_halted() || --point()->calls_left > 0) return is_halted();
  point()->is_reached = true;
  tell_files(thread);
  tell(HALTED, path, peer);
  // Nothing may finish its call.
  if (thread->state != DEAD) park(thread, ON_DISK, NEVER);
  return true;
}

static bool awaits(enum crash_side side, enum crash_call call) {
  return point()->call == call && point()->side == side;
}

bool halts_at_file(struct thread *thread, enum crash_side side, enum crash_call call, const char *path) {
  return awaits(side, call) && count_call(thread, path, 0);
}

/* What a node sends to itself does not count. */
static bool halts_at_send(struct thread *thread, enum crash_side side, int peer) {
  if (!awaits(side, AT_SEND) || peer == program->machine) return false;
  if (point()->receivers == (peer == 0 ? TO_NODES : TO_CLIENTS)) return false;
  return meets_condition() && count_call(thread, "", peer);
}

bool halts_before_send(struct thread *thread, int peer) {
  return is_halted() || halts_at_send(thread, JUST_BEFORE, peer);
}

void note_sent(struct thread *thread, int peer) { halts_at_send(thread, JUST_AFTER, peer); }

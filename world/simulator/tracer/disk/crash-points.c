/*
 * A crash point is a fault that crashes a node just before or after its n-th sync, rename or send, or its n-th call at
 * certain crash sites (crash-sites.c). The simulator arms it (servers/crash-points.ts). This file reports each site,
 * counts the calls, halts all programs of the node, and reports which files were still unwritten or unsynced. The
 * simulator then kills the node.
 */

#include "../tracer.h"
#include "disk.h"

#define REPORTED_FILES_MAX 5
/* The peer of a send is the number of a node's machine, from 1, or this. */
#define CLIENT_PEER 0
/*
 * While armed for a send or a site, writes and syncs take this much longer, so that a premature acknowledgement
 * overtakes them.
 */
#define DELAY_MIN_NS MS
#define DELAY_MAX_NS (5 * MS)

struct crash_point {
  /* Each program of the node gets the same record. Only a higher version replaces the crash point. */
  int64_t version;
  enum crash_call call;
  enum crash_side side;
  enum crash_receivers receivers;
  enum crash_condition condition;
  int64_t calls_left, armed_at;
  bool is_reached;
  /* For CRASH_AT_SITE: their names, each between two newlines. */
  char *sites;
  /* Counts the calls at all sites but those. */
  bool excludes_sites;
};

/* The site of the call in progress. No other thread runs between the checks before and after a call. */
static char current_site[SITE_NAME_BYTES];
/* A call at a site that is not routine ends the step, so that the simulator sees the files as it has left them. */
static bool ends_step_at_sites;
bool is_step_over;

static struct crash_point *current_point(void) {
  static struct crash_point points[MACHINES_MAX];
  return &points[program->machine % MACHINES_MAX];
}

void on_crash_point_record(const struct record *record, const char *data) {
  const double *values = record->values;
  ends_step_at_sites = data[5];
  if (values[0] <= current_point()->version) return;
  bool is_node_starting = data[3];
  if (is_node_starting) forget_call_history();
  free(current_point()->sites);
  *current_point() = (struct crash_point){.version = values[0],
                                          .call = record->kind,
                                          .side = data[0],
                                          .receivers = data[1],
                                          .condition = data[2],
                                          .calls_left = values[1],
                                          .armed_at = values[2],
                                          .is_reached = false,
                                          .excludes_sites = data[4],
                                          .sites = strndup(data + 6, record->length - 6)};
}

bool is_halted_at_crash_point(void) { return current_point()->is_reached; }

int64_t draw_crash_point_delay(const struct thread *thread) {
  if (current_point()->call != CRASH_AT_SEND && current_point()->call != CRASH_AT_SITE) return 0;
  // The inverted id makes this draw independent of the thread's ordinary disk latency.
  return DELAY_MIN_NS + draw(DRAW_DISK_LATENCY, now(), ~thread->id) % (DELAY_MAX_NS - DELAY_MIN_NS);
}

/* Whether the thread is in a write whose data has yet to reach the file, even if its wait has just ended. */
static bool has_unwritten(const struct thread *thread) {
  bool is_waiting = thread->state == ON_DISK || (thread->state == RUNNABLE && thread->is_retrying);
  return is_waiting && thread->disk_work == DISK_WRITING && thread->disk_inode != 0;
}

/* A file that is never synced and was written long ago, such as one with a process id, is of no interest. */
static bool has_unsynced(const struct written_file *file) {
  return file->is_unsynced && (file->is_ever_synced || file->written_at >= current_point()->armed_at);
}

static bool is_condition_met(void) {
  if (current_point()->condition == CRASH_CONDITION_NONE) return true;
  EACH(thread, program->threads) if (has_unwritten(thread)) return true;
  EACH(worker, program->aio_workers) if (has_unwritten(worker)) return true;
  if (current_point()->condition != CRASH_CONDITION_UNSYNCED) return false;
  scan_mapped_files();
  EACH(file, current_drive()->files) if (has_unsynced(file)) return true;
  return false;
}

static void emit_report(enum crash_report kind, const char *path, int peer) {
  memcpy(emit_record((struct record){SUBJECT_CRASH_POINT, kind, strlen(path), .values = {peer}}), path, strlen(path));
}

static void report_site(void) {
  emit_report(CRASH_REPORT_SITE, current_site, 0);
  if (!ends_step_at_sites || is_routine_site(current_site)) return;
  is_step_over = true;
  end_turn();
}

static void report_unwritten_files(const struct thread *threads, const struct thread *halting) {
  char path[PATH_MAX];
  EACH(thread, threads)
    if (thread != halting && has_unwritten(thread) && find_path_by_inode(thread->disk_inode, path))
      emit_report(CRASH_REPORT_UNWRITTEN, path, 0);
}

/* The files that the store does sync come before the others, which may only be its logs. */
static void report_dirty_files(const struct thread *halting) {
  char path[PATH_MAX];
  report_unwritten_files(program->threads, halting);
  report_unwritten_files(program->aio_workers, halting);
  int reported = 0;
  for (int round = 0; round < 2; round++)
    EACH(file, current_drive()->files) {
      if (reported == REPORTED_FILES_MAX || !has_unsynced(file) || file->is_ever_synced != (round == 0)) continue;
      if (find_path_by_inode(file->inode, path)) emit_report(CRASH_REPORT_UNSYNCED, path, 0);
      reported++;
    }
}

/*
 * Counts a matching call, and halts the node at the last one. Like its callers, it returns whether the node is halted.
 */
static bool count_call(struct thread *thread, const char *path, int peer) {
  if (is_halted_at_crash_point() || --current_point()->calls_left > 0) return is_halted_at_crash_point();
  current_point()->is_reached = true;
  scan_mapped_files();
  report_dirty_files(thread);
  emit_report(CRASH_REPORT_HALTED, path, peer);
  // Park the thread forever, so that the scheduler does not finish its call.
  if (thread->state != DEAD) park_thread(thread, ON_DISK, NEVER);
  return true;
}

static bool is_armed_for(enum crash_side side, enum crash_call call) {
  if (current_point()->side != side) return false;
  if (current_point()->call != CRASH_AT_SITE) return current_point()->call == call;
  char line[SITE_NAME_BYTES + 2];
  snprintf(line, sizeof line, "\n%s\n", current_site);
  return *current_site != 0 && (strstr(current_point()->sites, line) == NULL) == current_point()->excludes_sites;
}

bool check_file_crash_point(struct thread *thread, enum crash_side side, enum crash_call call, const char *path) {
  // The AIO requests that outlast their process do not count.
  if (thread->process->has_ended) return false;
  const char *shown = call == CRASH_AT_SYNC ? name_synced_file(path, thread->disk_inode) : path;
  if (side == CRASH_BEFORE) {
    name_file_site(call, path, current_site);
    // The sync of a deleted file saves nothing, and would pass for that of the folder.
    if (shown != path) *current_site = 0;
    else report_site();
  }
  return is_armed_for(side, call) && count_call(thread, shown, 0);
}

/* What a node sends to itself does not count. */
static bool check_send_crash_point(struct thread *thread, enum crash_side side, int peer) {
  if (peer == program->machine) return false;
  if (side == CRASH_BEFORE) {
    name_send_site(peer == CLIENT_PEER, current_site);
    if (*current_site != 0) report_site();
  }
  if (!is_armed_for(side, CRASH_AT_SEND)) return false;
  bool awaits_other_receiver = current_point()->receivers == (peer == CLIENT_PEER ? CRASH_TO_NODES : CRASH_TO_CLIENTS);
  if (awaits_other_receiver) return false;
  return is_condition_met() && count_call(thread, "", peer);
}

bool check_crash_before_send(struct thread *thread, int peer) {
  return is_halted_at_crash_point() || check_send_crash_point(thread, CRASH_BEFORE, peer);
}

void check_crash_after_send(struct thread *thread, int peer) { check_send_crash_point(thread, CRASH_AFTER, peer); }

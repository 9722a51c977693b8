/*
 * Emulates fsync, fdatasync, msync, sync and syncfs for a node's data folder. A handler runs twice. First it parks the
 * thread, so that a premature acknowledgement by another thread can overtake the sync. Then, with `is_retrying` set, it
 * reports the data as durable to the simulator's disk model. It returns false for files outside the folder.
 *
 * sync_file_range makes nothing durable, and is not handled here.
 */

#include "../tracer.h"
#include "disk.h"

#include <sys/mman.h>

/* A sync of an unchanged file is quick on any drive. A recovery may make thousands. */
void begin_sync(struct thread *thread, enum disk_work work, const char *path, ino_t inode) {
  record_sync_begin(thread, inode == 0 ? "*" : path);
  struct written_file *file = work == DISK_WRITING ? note_written(inode) : find_written_file(inode);
  if (file != NULL) file->is_ever_synced = true;
  int slowness = file != NULL && file->is_unsynced ? current_drive()->slowness : 1;
  int64_t ns = draw_disk_latency(thread, slowness) + current_drive()->delay_ns + draw_crash_point_delay(thread);
  report_change(REPORT_SYNC_CALLED, path, current_drive()->fault == DISK_FAULT_SLOW, 0);
  thread->disk_inode = inode;
  wait_for_disk(thread, work, MAX(ns, current_drive()->stalled_until - now()));
}

/* Returns false if the sync has failed, or the node has halted. */
static bool check_sync_faults(struct thread *thread, const char *path) {
  if (check_file_crash_point(thread, CRASH_BEFORE, CRASH_AT_SYNC, path)) return false;
  // Writes through a mapping can fail only here, at msync.
  bool fails = current_drive()->fault == DISK_FAULT_SYNC_ERROR ||
               (current_drive()->fault == DISK_FAULT_WRITE_ERROR && call_number(thread) == SYS_msync);
  // sync(2) cannot return an error.
  if (!fails || call_number(thread) == SYS_sync) return true;
  fail_disk_call(thread, EIO);
  return false;
}

static void note_synced(const char *path, ino_t inode, bool is_data_only) {
  struct written_file *file = find_written_file(inode);
  if (file != NULL) file->is_unsynced = false;
  report_change(REPORT_SYNCED, path, is_data_only, 0);
}

static void complete_sync(struct thread *thread, const char *path, long result) {
  record_call_end(thread, 0);
  answer_call(thread, result);
  check_file_crash_point(thread, CRASH_AFTER, CRASH_AT_SYNC, path);
}

void end_sync(struct thread *thread, const char *path, bool is_data_only, long result) {
  if (!check_sync_faults(thread, path)) return;
  note_synced(path, thread->disk_inode, is_data_only);
  complete_sync(thread, path, result);
}

bool sync_file(struct thread *thread) {
  char path[PATH_MAX];
  struct fd_copy copy = get_fd_copy(thread->process, argument(thread, 0));
  bool is_inside = (copy.type == S_IFREG || copy.type == S_IFDIR) && find_path_by_fd(copy.descriptor, path);
  if (!thread->is_retrying) {
    if (is_inside) begin_sync(thread, DISK_SYNCING, path, copy.inode);
    return is_inside;
  }
  // `begin_sync` has not run, so the thread has waited for a file outside the folder.
  if (thread->disk_inode == 0) return false;
  // Another thread may have closed the descriptor during the wait.
  if ((!is_inside || copy.inode != thread->disk_inode) && !find_path_by_inode(thread->disk_inode, path)) *path = 0;
  end_sync(thread, path, call_number(thread) == SYS_fdatasync, 0);
  return true;
}

/* Finds the next shared mapping ('s' in `maps`) that overlaps the msync's range and whose file is in the folder. */
static bool find_next_mapping(const struct thread *thread, FILE *maps, char path[PATH_MAX], ino_t *inode) {
  uint64_t from = argument(thread, 0), to = from + argument(thread, 1);
  for (char line[PATH_MAX + 128]; fgets(line, sizeof line, maps) != NULL;) {
    unsigned long start, end;
    char permissions[5], *real_path = strchr(line, '/');
    if (real_path == NULL || sscanf(line, "%lx-%lx %4s %*s %*s %lu", &start, &end, permissions, inode) != 4) continue;
    *strchrnul(real_path, '\n') = 0;
    if (start >= to || end <= from || permissions[3] != 's' || !to_node_path(real_path, path)) continue;
    if (access(real_path, F_OK) == 0 || find_path_by_inode(*inode, path)) return true;
  }
  return false;
}

/* Handles msync. It syncs the whole of each mapped file, not only the range. */
bool sync_mappings(struct thread *thread) {
  if ((argument(thread, 2) & ~MS_INVALIDATE) != MS_SYNC || argument(thread, 0) % getpagesize() != 0) return false;
  char name[32], path[PATH_MAX], next_path[PATH_MAX];
  snprintf(name, sizeof name, "/proc/%d/maps", thread->tid);
  FILE *maps = fopen(name, "re");
  if (maps == NULL) die(name);
  ino_t inode;
  bool is_inside = find_next_mapping(thread, maps, path, &inode);
  if (is_inside && !thread->is_retrying) begin_sync(thread, DISK_SYNCING, path, note_written(inode)->inode);
  else if (is_inside && check_sync_faults(thread, path)) {
    note_synced(path, inode, true);
    while (find_next_mapping(thread, maps, next_path, &inode)) note_synced(next_path, inode, true);
    complete_sync(thread, path, 0);
  }
  fclose(maps);
  return is_inside;
}

bool sync_everything(struct thread *thread) {
  mode_t type = call_number(thread) == SYS_sync ? S_IFDIR : get_fd_copy(thread->process, argument(thread, 0)).type;
  if (!thread->is_retrying && type != S_IFREG && type != S_IFDIR) return false;
  if (!thread->is_retrying) begin_sync(thread, DISK_SYNCING, "", 0);
  else if (check_sync_faults(thread, "")) {
    EACH(file, current_drive()->files) file->is_unsynced = false;
    report_change(REPORT_ALL_SYNCED, "", 0, 0);
    complete_sync(thread, "", 0);
  }
  return true;
}

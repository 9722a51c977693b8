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

/* The name that users see. Both the folder and a deleted file have the empty path. */
const char *name_synced_file(const char *path, ino_t inode) {
  struct stat folder;
  bool is_deleted = *path == 0 && inode != 0 && stat(current_drive()->folder, &folder) == 0 && folder.st_ino != inode;
  return is_deleted ? "(deleted)" : path;
}

/* Call this just before `end_sync`, or the model takes the empty path of a deleted file for the folder. */
void report_if_deleted(int descriptor, const char *path) {
  struct stat status;
  if (*path == 0 && fstat(descriptor, &status) == 0 && S_ISREG(status.st_mode))
    report_change(REPORT_SYNCING_DELETED, path, status.st_ino, status.st_size);
}

/* A sync of an unchanged file is quick on any drive. A recovery may make thousands. */
void begin_sync(struct thread *thread, enum disk_work work, const char *path, ino_t inode) {
  record_sync_begin(thread, inode == 0 ? "*" : name_synced_file(path, inode));
  struct written_file *file = work == DISK_WRITING ? note_written(inode) : find_written_file(inode);
  if (file != NULL) file->is_ever_synced = true;
  int slowness = file != NULL && file->is_unsynced ? current_drive()->slowness : 1;
  int64_t ns = draw_disk_latency(thread, slowness) + current_drive()->delay_ns + draw_crash_point_delay(thread);
  bool is_stalled = current_drive()->fault == DISK_FAULT_STALLED;
  report_change(REPORT_SYNC_CALLED, path, is_stalled || current_drive()->fault == DISK_FAULT_SLOW, 0);
  thread->disk_inode = inode;
  wait_for_disk(thread, work, is_stalled ? NEVER - now() : MAX(ns, current_drive()->stalled_until - now()));
}

/* One number for the call's process and descriptor. */
static double identify_syncer(const struct thread *thread) {
  return thread->process->id * 65536.0 + (argument(thread, 0) & 0xffff);
}

/* Returns false if the sync of this range of the file has failed, or the node has halted. */
static bool check_sync_faults(struct thread *thread, const char *path, off_t start, off_t end) {
  if (check_file_crash_point(thread, CRASH_BEFORE, CRASH_AT_SYNC, path)) return false;
  // Writes through a mapping can fail only here, at msync.
  bool fails = current_drive()->fault == DISK_FAULT_SYNC_ERROR ||
               (current_drive()->fault == DISK_FAULT_WRITE_ERROR && call_number(thread) == SYS_msync);
  // sync(2) cannot return an error.
  if (!fails || call_number(thread) == SYS_sync) return true;
  report_change(REPORT_SYNCING_RANGE, path, start, end);
  report_change(REPORT_SYNC_FAILED, path, 0, identify_syncer(thread));
  fail_disk_call(thread, EIO);
  return false;
}

static void note_synced(const struct thread *thread, const char *path, ino_t inode, bool is_data_only) {
  struct written_file *file = find_written_file(inode);
  if (file != NULL) file->is_unsynced = false;
  report_change(REPORT_SYNCED, path, is_data_only, identify_syncer(thread));
}

static void complete_sync(struct thread *thread, const char *path, long result) {
  record_call_end(thread, 0);
  answer_call(thread, result);
  check_file_crash_point(thread, CRASH_AFTER, CRASH_AT_SYNC, path);
}

void end_sync(struct thread *thread, const char *path, bool is_data_only) {
  if (!check_sync_faults(thread, path, 0, INT64_MAX)) return;
  flush_mapped_range(thread->disk_inode, 0, INT64_MAX);
  note_synced(thread, path, thread->disk_inode, is_data_only);
  complete_sync(thread, path, 0);
}

/* For a write with O_SYNC or O_DSYNC, Linux syncs only the pages that it has touched. */
void end_write_sync(struct thread *thread, const char *path, bool is_data_only, const struct file_write *write) {
  off_t page = getpagesize(), end = write->offset + write->length;
  if (!check_sync_faults(thread, path, write->offset, end)) return;
  flush_mapped_range(thread->disk_inode, write->offset / page * page, roundup(end, page));
  report_change(REPORT_SYNCING_RANGE, path, write->offset, end);
  note_synced(thread, path, thread->disk_inode, is_data_only);
  complete_sync(thread, path, write->length);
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
  if (is_inside && copy.inode == thread->disk_inode) report_if_deleted(copy.descriptor, path);
  end_sync(thread, path, call_number(thread) == SYS_fdatasync);
  return true;
}

/* The part of a file that an msync covers through one mapping. */
struct mapped_range {
  char path[PATH_MAX];
  ino_t inode;
  off_t start, end;
  bool is_writable;
};

/* Finds the next shared mapping ('s' in `maps`) that overlaps the msync's range and whose file is in the folder. */
static bool find_next_mapping(const struct thread *thread, FILE *maps, struct mapped_range *range) {
  uint64_t from = argument(thread, 0), to = from + roundup(argument(thread, 1), (uint64_t)getpagesize());
  for (char line[PATH_MAX + 128]; fgets(line, sizeof line, maps) != NULL;) {
    unsigned long start, end, offset;
    char permissions[5], *real_path = strchr(line, '/');
    if (real_path == NULL) continue;
    if (sscanf(line, "%lx-%lx %4s %lx %*s %lu", &start, &end, permissions, &offset, &range->inode) != 5) continue;
    *strchrnul(real_path, '\n') = 0;
    if (start >= to || end <= from || permissions[3] != 's' || !to_node_path(real_path, range->path)) continue;
    range->start = offset + MAX(from, start) - start;
    range->end = offset + MIN(to, end) - start;
    range->is_writable = permissions[1] == 'w';
    if (access(real_path, F_OK) == 0 || find_path_by_inode(range->inode, range->path)) return true;
  }
  return false;
}

/* As on a mount, this keeps the mapped writes in the range, and all that the model already knows of the file. */
static void sync_mapped_range(const struct thread *thread, const struct mapped_range *range) {
  // A file is not watched if it was mapped before another process, or the move of a directory, brought it here.
  if (range->is_writable && !is_watched(range->inode)) report_change(REPORT_UNWATCHED, range->path, 0, 0);
  flush_mapped_range(range->inode, range->start, range->end);
  note_synced(thread, range->path, range->inode, true);
}

/* Handles msync. As on Linux, MS_ASYNC does nothing. */
bool sync_mappings(struct thread *thread) {
  if ((argument(thread, 2) & ~MS_INVALIDATE) != MS_SYNC || argument(thread, 0) % getpagesize() != 0) return false;
  char name[32];
  snprintf(name, sizeof name, "/proc/%d/maps", thread->tid);
  FILE *maps = fopen(name, "re");
  if (maps == NULL) die(name);
  struct mapped_range first, next;
  bool is_inside = find_next_mapping(thread, maps, &first);
  if (is_inside && !thread->is_retrying) begin_sync(thread, DISK_SYNCING, first.path, note_written(first.inode)->inode);
  else if (is_inside && check_sync_faults(thread, first.path, first.start, first.end)) {
    sync_mapped_range(thread, &first);
    while (find_next_mapping(thread, maps, &next)) sync_mapped_range(thread, &next);
    complete_sync(thread, first.path, 0);
  }
  fclose(maps);
  return is_inside;
}

bool sync_everything(struct thread *thread) {
  mode_t type = call_number(thread) == SYS_sync ? S_IFDIR : get_fd_copy(thread->process, argument(thread, 0)).type;
  if (!thread->is_retrying && type != S_IFREG && type != S_IFDIR) return false;
  if (!thread->is_retrying) begin_sync(thread, DISK_SYNCING, "", 0);
  else if (check_sync_faults(thread, "", 0, 0)) {
    scan_mapped_files();
    EACH(file, current_drive()->files) file->is_unsynced = false;
    report_change(REPORT_ALL_SYNCED, "", 0, 0);
    complete_sync(thread, "", 0);
  }
  return true;
}

/*
 * Syncs of the node's folder. Each waits while other threads run, so that an answer can overtake it. Data becomes
 * durable as the call returns. sync_file_range makes nothing durable, and is not here.
 */

#include "../supervisor.h"
#include "disk.h"

#include <sys/mman.h>

/* A sync of an unchanged file is quick on any drive. A recovery may make thousands. */
void begin_sync(struct thread *thread, enum disk_work work, const char *path, ino_t inode) {
  struct written_file *file = work == WRITING ? note_written(inode) : written_file(inode);
  if (file != NULL) file->is_ever_synced = true;
  int slowness = file != NULL && file->is_unsynced ? drive()->slowness : 1;
  int64_t ns = disk_time(thread, slowness) + drive()->delay_ns + crash_point_delay(thread);
  report_change(SYNC_CALLED, path, drive()->trouble == SLOW, 0);
  thread->disk_inode = inode;
  wait_for_disk(thread, work, MAX(ns, drive()->stalled_until - now()));
}

/* Returns false if the sync has failed, or the node has halted. */
static bool may_succeed(struct thread *thread, const char *path) {
  if (halts_at_file(thread, JUST_BEFORE, AT_SYNC, path)) return false;
  // Mapped pages meet a disk that fails writes only here.
  bool fails = drive()->trouble == FAILS_SYNCS ||
               (drive()->trouble == FAILS_WRITES && call_number(thread) == SYS_msync);
  // The call sync could not tell of a failure.
  if (!fails || call_number(thread) == SYS_sync) return true;
  refuse_disk_call(thread, EIO);
  return false;
}

static void note_synced(const char *path, ino_t inode, bool is_data_only) {
  struct written_file *file = written_file(inode);
  if (file != NULL) file->is_unsynced = false;
  report_change(FILE_SYNCED, path, is_data_only, 0);
}

static void succeed(struct thread *thread, const char *path, long result) {
  answer(thread, result);
  halts_at_file(thread, JUST_AFTER, AT_SYNC, path);
}

void end_sync(struct thread *thread, const char *path, bool is_data_only, long result) {
  if (!may_succeed(thread, path)) return;
  note_synced(path, thread->disk_inode, is_data_only);
  succeed(thread, path, result);
}

bool sync_file(struct thread *thread) {
  char path[PATH_MAX];
  struct copy copy = copy_of(thread->process, argument(thread, 0));
  bool is_inside = (copy.type == S_IFREG || copy.type == S_IFDIR) && path_of_copy(copy.descriptor, path);
  if (!thread->retries) {
    if (is_inside) begin_sync(thread, SYNCING, path, copy.inode);
    return is_inside;
  }
  if (thread->disk_inode == 0) return false;
  // Another thread may have closed the descriptor during the wait.
  if ((!is_inside || copy.inode != thread->disk_inode) && !path_of_inode(thread->disk_inode, path)) *path = 0;
  end_sync(thread, path, call_number(thread) == SYS_fdatasync, 0);
  return true;
}

/* Finds the next file of the folder that the range of an msync shares. */
static bool next_mapping(const struct thread *thread, FILE *maps, char path[PATH_MAX], ino_t *inode) {
  uint64_t from = argument(thread, 0), to = from + argument(thread, 1);
  for (char line[PATH_MAX + 128]; fgets(line, sizeof line, maps) != NULL;) {
    unsigned long start, end;
    char rights[5], *real_path = strchr(line, '/');
    if (real_path == NULL || sscanf(line, "%lx-%lx %4s %*s %*s %lu", &start, &end, rights, inode) != 4) continue;
    *strchrnul(real_path, '\n') = 0;
    if (start >= to || end <= from || rights[3] != 's' || !path_in_folder(real_path, path)) continue;
    if (access(real_path, F_OK) == 0 || path_of_inode(*inode, path)) return true;
  }
  return false;
}

/* It syncs the whole of each file. */
bool sync_mappings(struct thread *thread) {
  if ((argument(thread, 2) & ~MS_INVALIDATE) != MS_SYNC || argument(thread, 0) % getpagesize() != 0) return false;
  char name[32], path[PATH_MAX], further[PATH_MAX];
  snprintf(name, sizeof name, "/proc/%d/maps", thread->tid);
  FILE *maps = fopen(name, "re");
  if (maps == NULL) fail(name);
  ino_t inode;
  bool is_inside = next_mapping(thread, maps, path, &inode);
  if (is_inside && !thread->retries) begin_sync(thread, SYNCING, path, note_written(inode)->inode);
  else if (is_inside && may_succeed(thread, path)) {
    note_synced(path, inode, true);
    while (next_mapping(thread, maps, further, &inode)) note_synced(further, inode, true);
    succeed(thread, path, 0);
  }
  fclose(maps);
  return is_inside;
}

bool sync_everything(struct thread *thread) {
  mode_t type = call_number(thread) == SYS_sync ? S_IFDIR : copy_of(thread->process, argument(thread, 0)).type;
  if (!thread->retries && type != S_IFREG && type != S_IFDIR) return false;
  if (!thread->retries) begin_sync(thread, SYNCING, "", 0);
  else if (may_succeed(thread, "")) {
    EACH(file, drive()->files) file->is_unsynced = false;
    report_change(ALL_SYNCED, "", 0, 0);
    succeed(thread, "", 0);
  }
  return true;
}

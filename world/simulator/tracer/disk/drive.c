/*
 * Holds the state of each node's disk. It applies the simulator's commands, fails writes while a disk fault is active,
 * and emits the reports for the simulator's disk model. servers/disk/records.ts names the values of both.
 */

#include "../tracer.h"
#include "../files/files.h"
#include "disk.h"

struct drive *current_drive(void) {
  static struct drive drives[MACHINES_MAX];
  return &drives[program->machine % MACHINES_MAX];
}

static void set_folder(const struct record *record, const char *folder) {
  int boots = record->values[1];
  // A new boot number means that the simulator has replaced files, so the known inodes are stale.
  while (current_drive()->boots != boots && current_drive()->files != NULL)
    forget_written(current_drive()->files->inode);
  free(current_drive()->folder);
  current_drive()->folder = strndup(folder, record->length);
  current_drive()->is_modelled = record->values[0];
  current_drive()->boots = boots;
}

static void release_stalled_syncs(struct thread *threads) {
  EACH(thread, threads)
    if (thread->state == ON_DISK && thread->deadline == NEVER) thread->requested_deadline = thread->deadline = now();
}

static void set_condition(const struct record *record) {
  current_drive()->fault = record->values[0];
  current_drive()->delay_ns = record->values[1];
  current_drive()->stalled_until = record->values[2];
  current_drive()->slowness = record->values[3];
  if (current_drive()->fault == DISK_FAULT_STALLED || is_halted_at_crash_point()) return;
  release_stalled_syncs(program->threads);
  release_stalled_syncs(program->aio_workers);
}

void on_disk_command(const struct record *record, const char *data) {
  switch (record->kind) {
  case DISK_COMMAND_SET_FOLDER: return set_folder(record, data);
  case DISK_COMMAND_SET_CONDITION: return set_condition(record);
  case DISK_COMMAND_SCAN_MAPPINGS: return scan_mapped_files();
  case DISK_COMMAND_FORGET_MAPPINGS: return forget_mapped_files();
  case DISK_COMMAND_RESTORE_INODE: return restore_inode(record->values[0], data);
  }
}

bool is_disk_full(const char *real_path) {
  char path[PATH_MAX];
  return current_drive()->fault == DISK_FAULT_FULL && to_node_path(real_path, path);
}

/* Returns where the caller must write `length` bytes of data. They follow the NUL-terminated path. */
char *report_with_data(enum disk_report kind, const char *path, double first, double second, size_t length) {
  struct record record = {SUBJECT_DISK, kind, strlen(path) + 1 + length, .values = {first, second}};
  return stpcpy(emit_record(record), path) + 1;
}

void report_change(enum disk_report kind, const char *path, double first, double second) {
  // The simulator models the disk only in trials with disk faults.
  if (current_drive()->is_modelled) report_with_data(kind, path, first, second, 0);
}

void fail_disk_call(struct thread *thread, int error) {
  report_change(REPORT_REFUSED, "", 0, 0);
  record_call_end(thread, error);
  answer_call(thread, -error);
}

/* Fails the call if the current disk fault applies to it. Returns whether it did. */
bool inject_write_fault(struct thread *thread, bool needs_space) {
  int error = current_drive()->fault == DISK_FAULT_WRITE_ERROR           ? EIO
              : needs_space && current_drive()->fault == DISK_FAULT_FULL ? ENOSPC
                                                                         : 0;
  if (error != 0) fail_disk_call(thread, error);
  return error != 0;
}

/* The host's own lack of space must not pass for a failure of the store. */
void require_host_space(long result) {
  if (result != -ENOSPC && result != -EDQUOT) return;
  errno = -result;
  die(current_drive()->folder);
}

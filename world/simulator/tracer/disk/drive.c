/* Takes the simulator's orders for a node's disk, refuses writes as they say, and sends it reports. */

#include "../supervisor.h"
#include "disk.h"

enum disk_order { SET_FOLDER, SET_CONDITION };

struct drive *drive(void) {
  static struct drive drives[MACHINES_MAX];
  return &drives[program->machine % MACHINES_MAX];
}

static void set_folder(const struct record *record, const char *folder) {
  // The simulator has replaced files since the last boot.
  while (drive()->boots != record->values[1] && drive()->files != NULL) forget_written(drive()->files->inode);
  free(drive()->folder);
  drive()->folder = strndup(folder, record->length);
  drive()->is_mounted = record->values[0];
  drive()->boots = record->values[1];
}

void take_disk_order(const struct record *record, const char *data) {
  if (record->kind == SET_FOLDER) return set_folder(record, data);
  drive()->trouble = record->values[0];
  drive()->delay_ns = record->values[1];
  drive()->stalled_until = record->values[2];
  drive()->slowness = record->values[3];
}

bool is_disk_full(const char *real_path) {
  char path[PATH_MAX];
  return drive()->trouble == FULL && path_in_folder(real_path, path);
}

/* Returns the place for the data, which follow the path and its zero. */
char *report_with_data(enum disk_report kind, const char *path, double first, double second, size_t length) {
  struct record record = {DISK, kind, strlen(path) + 1 + length, .values = {first, second}};
  return stpcpy(emit(record), path) + 1;
}

void report_change(enum disk_report kind, const char *path, double first, double second) {
  if (drive()->is_mounted) report_with_data(kind, path, first, second, 0);
}

void refuse_disk_call(struct thread *thread, int error) {
  report_change(DISK_REFUSED, "", 0, 0);
  answer(thread, -error);
}

/* Answers the call if it must fail. */
bool refuses_write(struct thread *thread, bool needs_space) {
  int error = drive()->trouble == FAILS_WRITES ? EIO : needs_space && drive()->trouble == FULL ? ENOSPC : 0;
  if (error != 0) refuse_disk_call(thread, error);
  return error != 0;
}

/* The host's own lack of space must not pass for a failure of the store. */
void check_real_space(long result) {
  if (result != -ENOSPC && result != -EDQUOT) return;
  errno = -result;
  fail(drive()->folder);
}

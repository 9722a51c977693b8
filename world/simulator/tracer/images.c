/*
 * The tracer's part of an image (servers/images/): what it knows that outlasts a crash of all programs. That is the
 * numbers and times of the trial's files, and a few counters. One tracer saves it, and another loads it for the copies
 * of those files. The paths are real ones, each ending in a NUL.
 */

#include "tracer.h"
#include "disk/disk.h"
#include "files/files.h"

/* It is followed by a `saved_inode` for each path. */
struct saved_counters {
  uint64_t next_inode_number;
  int64_t last_event_number, last_other_point;
};

/* Makes the files what a kill of the program would leave, and reports all changes to them. */
void settle_disk(void) {
  if (program->outcome != OUTCOME_WAITING || program->clock == NULL) return;
  hurry_aio_requests();
  scan_mapped_files();
}

/* It belongs to no program, so it cannot be a record. */
static void add_to_reply(const void *data, size_t length) {
  reserve_bytes(&step_stderr, length);
  memcpy(step_stderr.data + step_stderr.length, data, length);
  step_stderr.length += length;
}

void save_state(const char *paths, size_t length) {
  struct saved_counters counters = {next_inode_number, last_event_number, last_other_point};
  add_to_reply(&counters, sizeof counters);
  for (const char *path = paths; path < paths + length; path += strlen(path) + 1) {
    struct saved_inode inode = save_inode(path);
    add_to_reply(&inode, sizeof inode);
  }
}

void load_state(const char *paths, size_t length, const char *saved) {
  struct saved_counters counters;
  memcpy(&counters, saved, sizeof counters);
  saved += sizeof counters;
  next_inode_number = counters.next_inode_number;
  last_event_number = counters.last_event_number;
  last_other_point = counters.last_other_point;
  for (const char *path = paths; path < paths + length; path += strlen(path) + 1, saved += sizeof(struct saved_inode)) {
    struct saved_inode inode;
    memcpy(&inode, saved, sizeof inode);
    load_inode(path, &inode);
  }
}

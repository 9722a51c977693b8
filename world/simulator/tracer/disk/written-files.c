/*
 * An LRU list of the files that a node has written. Crash points use it to find unsynced data, and the fault that
 * corrupts files uses it to choose its target. So it is kept even if the simulator does not model the disk.
 */

#include "../tracer.h"
#include "disk.h"

#define FILES_MAX 1024

/* Returns null if the file is not in the list. */
struct written_file *find_written_file(ino_t inode) {
  EACH(file, current_drive()->files) if (file->inode == inode) return file;
  return NULL;
}

/* Takes the file out of the list, or else the oldest if the list is full. */
static struct written_file *unlink_entry(ino_t inode) {
  struct written_file **link = &current_drive()->files;
  for (int count = 1; *link != NULL && (*link)->inode != inode && count < FILES_MAX; count++) link = &(*link)->next;
  struct written_file *file = *link;
  if (file != NULL) *link = file->next;
  return file;
}

struct written_file *note_written(ino_t inode) {
  struct written_file *file = unlink_entry(inode);
  if (file == NULL || file->inode != inode) {
    file = xrealloc(file, sizeof *file);
    *file = (struct written_file){.inode = inode};
  }
  file->is_unsynced = true;
  file->written_at = now();
  file->next = current_drive()->files;
  return current_drive()->files = file;
}

/* For a file that is gone. The kernel may give its number to another. */
void forget_written(ino_t inode) { free(unlink_entry(inode)); }

/* Runs when a program ends. Real modification times would not order the files the same way in each run. */
void report_recent_files(void) {
  char path[PATH_MAX];
  int rank = 0;
  EACH(file, current_drive()->files)
    if (rank < RECENT_FILES_MAX && find_path_by_inode(file->inode, path))
      report_with_data(REPORT_RECENT, path, rank++, 0, 0);
}

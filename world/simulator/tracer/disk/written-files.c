/* The files that a node has written lately. Crash points and damage need them even if the disk is not mounted. */

#include "../supervisor.h"
#include "disk.h"

#define FILES_MAX 1024
/* world/disk/damage.ts chooses among this many. */
#define RECENT_MAX 8

/* Null if it is not among them. */
struct written_file *written_file(ino_t inode) {
  EACH(file, drive()->files) if (file->inode == inode) return file;
  return NULL;
}

/* Takes the file out of the list, or else the oldest if the list is full. */
static struct written_file *take_out(ino_t inode) {
  struct written_file **link = &drive()->files;
  for (int count = 1; *link != NULL && (*link)->inode != inode && count < FILES_MAX; count++) link = &(*link)->next;
  struct written_file *file = *link;
  if (file != NULL) *link = file->next;
  return file;
}

struct written_file *note_written(ino_t inode) {
  struct written_file *file = take_out(inode);
  if (file == NULL || file->inode != inode) {
    file = resized(file, sizeof *file);
    *file = (struct written_file){.inode = inode};
  }
  file->is_unsynced = true;
  file->written_at = now();
  file->next = drive()->files;
  return drive()->files = file;
}

/* For a file that is gone. The kernel may give its number to another. */
void forget_written(ino_t inode) { free(take_out(inode)); }

/* For a program that ends. The real times of files would not put them in the same order in each run. */
void report_recent_files(void) {
  char path[PATH_MAX];
  int rank = 0;
  EACH(file, drive()->files)
    if (rank < RECENT_MAX && path_of_inode(file->inode, path)) report_with_data(FILE_RECENT, path, rank++, 0, 0);
}

/*
 * Reports a file or a folder that a rename or a link has brought into a node's data folder. The disk model has not seen
 * its writes, and the program may change it again before the step ends. So the reports carry a copy of it.
 */

#include "../tracer.h"
#include "disk.h"

#include <ftw.h>

#define CHUNK_BYTES (1 << 20)

/* Skips holes. Returns false if the file cannot be read. */
static bool report_contents(const char *real_path, const char *path) {
  int descriptor = open(real_path, O_RDONLY | O_CLOEXEC);
  if (descriptor < 0) return false;
  for (off_t at = 0; (at = lseek(descriptor, at, SEEK_DATA)) >= 0;) {
    off_t hole = lseek(descriptor, at, SEEK_HOLE);
    if (hole < 0) die("lseek");
    ssize_t length = MIN(hole - at, CHUNK_BYTES);
    if (pread(descriptor, report_with_data(REPORT_MOVED_DATA, path, at, 0, length), length, at) != length) die("pread");
    at += length;
  }
  close(descriptor);
  return true;
}

static int report_entry(const char *real_path, const struct stat *status, int kind, struct FTW *position) {
  char path[PATH_MAX], target[PATH_MAX] = "";
  mode_t mode = kind == FTW_NS ? 0 : status->st_mode & (S_IFMT | 0777);
  if (!to_node_path(real_path, path) || !is_modelled_type(mode)) return 0;
  if (S_ISLNK(mode) && readlink(real_path, target, sizeof target - 1) < 0) die("readlink");
  bool has_other_name = S_ISREG(mode) && status->st_nlink > 1 && find_other_path(status->st_ino, path, target);
  enum disk_report report = position->level == 0 ? REPORT_MOVED_IN : REPORT_MOVED_ALONG;
  off_t size = S_ISREG(mode) ? status->st_size : 0;
  memcpy(report_with_data(report, path, mode, size, strlen(target)), target, strlen(target));
  if (S_ISREG(mode) && !has_other_name && !report_contents(real_path, path)) report_change(REPORT_UNWATCHED, path, 0, 0);
  return 0;
}

/* For a name in the folder, after a link or a rename whose other end is outside. */
void report_move(const char *real_path, const char *path) {
  struct stat status;
  if (lstat(real_path, &status) == 0 && is_modelled_type(status.st_mode)) nftw(real_path, report_entry, 16, FTW_PHYS);
  else report_change(REPORT_MOVED_OUT, path, 0, 0);
}

/*
 * Finds a file's path relative to the node's data folder. Reports to the simulator name files by that path, because
 * inode numbers differ between runs. Each function returns false for a file outside the folder.
 */

#include "../tracer.h"
#include "disk.h"

#include <ftw.h>

#define DELETED_MARK " (deleted)"

bool to_node_path(const char *real_path, char path[PATH_MAX]) {
  if (current_drive()->folder == NULL) return false;
  size_t length = strlen(current_drive()->folder);
  if (strncmp(real_path, current_drive()->folder, length) != 0) return false;
  const char *rest = real_path + length;
  if (*rest != '/' && *rest != 0) return false;
  return snprintf(path, PATH_MAX, "%s", rest + (*rest == '/')) < PATH_MAX;
}

static struct search {
  ino_t inode;
  const char *known_path;
  char *path;
  bool is_found;
} search;

/* Of several hard links it takes the first by name, whatever the order of the walk. */
static int visit_entry(const char *real_path, const struct stat *status, int kind, struct FTW *position) {
  (void)position;
  char path[PATH_MAX];
  if (kind == FTW_NS || status->st_ino != search.inode || !to_node_path(real_path, path)) return 0;
  if (search.known_path != NULL && strcmp(path, search.known_path) == 0) return 0;
  if (!search.is_found || strcmp(path, search.path) < 0) strcpy(search.path, path);
  search.is_found = true;
  // A nonzero result ends the walk: the file has no other name.
  return status->st_nlink == 1;
}

/* Walks the whole folder, so avoid it on frequent paths. */
bool find_other_path(ino_t inode, const char *known_path, char path[PATH_MAX]) {
  search = (struct search){inode, known_path, path, false};
  nftw(current_drive()->folder, visit_entry, 16, FTW_PHYS);
  return search.is_found;
}

bool find_path_by_inode(ino_t inode, char path[PATH_MAX]) { return find_other_path(inode, NULL, path); }

/* For one of our own descriptors. A file that has lost its last name gets the empty path, like the folder itself. */
bool find_path_by_fd(int descriptor, char path[PATH_MAX]) {
  char link[32], real_path[PATH_MAX];
  snprintf(link, sizeof link, "/proc/self/fd/%d", descriptor);
  ssize_t length = readlink(link, real_path, sizeof real_path - 1);
  real_path[MAX(length, 0)] = 0;
  if (!to_node_path(real_path, path)) return false;
  if (strstr(path, DELETED_MARK) == NULL) return true;
  struct stat status;
  if (fstat(descriptor, &status) != 0 || status.st_nlink == 0 || !find_path_by_inode(status.st_ino, path)) *path = 0;
  return true;
}

/* Finds a file's path within the node's folder. Reports name files so, because inode numbers differ between runs. */

#include "../supervisor.h"
#include "disk.h"

#include <ftw.h>

#define DELETED_MARK " (deleted)"

bool path_in_folder(const char *real_path, char path[PATH_MAX]) {
  size_t length = strlen(drive()->folder);
  if (strncmp(real_path, drive()->folder, length) != 0) return false;
  const char *rest = real_path + length;
  if (*rest != '/' && *rest != 0) return false;
  return snprintf(path, PATH_MAX, "%s", rest + (*rest == '/')) < PATH_MAX;
}

static struct search {
  ino_t inode;
  char *path;
  bool is_found;
} search;

/* Of several hard links it takes the first by name, whatever the order of the walk. */
static int visit(const char *real_path, const struct stat *status, int kind, struct FTW *place) {
  (void)place;
  char path[PATH_MAX];
  if (kind == FTW_NS || status->st_ino != search.inode || !path_in_folder(real_path, path)) return 0;
  if (!search.is_found || strcmp(path, search.path) < 0) strcpy(search.path, path);
  search.is_found = true;
  return status->st_nlink == 1;
}

/* It walks through the folder, so it is for rare occasions. */
bool path_of_inode(ino_t inode, char path[PATH_MAX]) {
  search = (struct search){inode, path, false};
  nftw(drive()->folder, visit, 16, FTW_PHYS);
  return search.is_found;
}

/* For one of our own descriptors. A file that has lost its last name gets the empty path, like the folder itself. */
bool path_of_copy(int descriptor, char path[PATH_MAX]) {
  char link[32], real_path[PATH_MAX];
  snprintf(link, sizeof link, "/proc/self/fd/%d", descriptor);
  ssize_t length = readlink(link, real_path, sizeof real_path - 1);
  real_path[MAX(length, 0)] = 0;
  if (!path_in_folder(real_path, path)) return false;
  if (strstr(path, DELETED_MARK) == NULL) return true;
  struct stat status;
  if (fstat(descriptor, &status) != 0 || status.st_nlink == 0 || !path_of_inode(status.st_ino, path)) *path = 0;
  return true;
}

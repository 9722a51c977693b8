/* Which real folder lies behind a shown one. Without a mount, both paths are the same. */

#include "../supervisor.h"
#include "files.h"

/* view.ts has the same list. The data are two strings. */
enum { MOUNT, LENDER, SEARCHED, STANDARD };

static struct mount *mounts, *lent;
static char trial_folder[PATH_MAX];
static const char *machine_folder;

/* The rest of the path, which is empty or begins with a slash. Null if it does not lie in the folder. */
const char *below(const char *path, const char *folder) {
  while (*folder != 0 && *folder == *path) folder++, path++;
  return *folder == 0 && (*path == 0 || *path == '/') ? path : NULL;
}

/* Returns false if the result is too long. `start` may be `path`, or `end` may lie in it. */
bool join(char path[PATH_MAX], const char *start, const char *end) {
  size_t first = strlen(start), second = strlen(end);
  if (first + second >= PATH_MAX) return false;
  memmove(path + first, end, second + 1);
  memmove(path, start, first);
  return true;
}

/* Each launch brings the same ones again. */
void add_mount(struct mount **list, const char *shown, const char *real) {
  for (; *list != NULL; list = &(*list)->next)
    if (strcmp((*list)->shown, shown) == 0 && strcmp((*list)->real, real) == 0) return;
  *list = resized(NULL, sizeof **list);
  **list = (struct mount){NULL, strdup(shown), strdup(real)};
}

void mount_lent(const char *shown, const char *real) { add_mount(&lent, shown, real); }

void mount_machine(const char *root) {
  char real[PATH_MAX];
  machine_folder = root;
  if (getcwd(trial_folder, sizeof trial_folder) == NULL) fail("getcwd");
  if (join(real, root, "/proc")) add_mount(&mounts, "/proc", real);
  if (join(real, root, "/sys")) add_mount(&mounts, "/sys", real);
}

void take_mount(const struct record *record, const char *first) {
  const char *second = first + strlen(first) + 1;
  if (record->kind == LENDER) return add_lender(first, second);
  if (record->kind != MOUNT) return add_searched(record->kind == STANDARD, first, second);
  add_mount(&mounts, first, second);
  // A project in /tmp may be named by its real path, too.
  if (below(second, trial_folder) == NULL) lend(second);
}

/* `*rest` is what the best mount so far leaves of the path. */
static const struct mount *innermost(const struct mount *list, const char *path, bool is_real, const char **rest) {
  const struct mount *found = NULL;
  EACH(mount, list) {
    const char *left = below(path, is_real ? mount->real : mount->shown);
    if (left != NULL && left > *rest) found = mount, *rest = left;
  }
  return found;
}

bool to_real(const char *shown, char real[PATH_MAX]) {
  const char *rest = shown;
  const struct mount *mount = innermost(mounts, shown, false, &rest);
  mount = innermost(lent, shown, false, &rest) ?: mount;
  return join(real, mount == NULL ? "" : mount->real, rest);
}

/* The two may be one buffer. */
void to_shown(const char *real, char shown[PATH_MAX]) {
  const char *rest = real;
  const struct mount *mount = innermost(mounts, real, true, &rest);
  char process[32] = "";
  int pid, length;
  if (sscanf(real, "/proc/%d%n", &pid, &length) == 1) sprintf(process, "/proc/%d", shown_id(pid)), rest += length;
  if (!join(shown, mount == NULL ? process : mount->shown, rest)) join(shown, "", real);
}

/* Python compiles these when they are installed, and then relies on the times of the sources. */
static bool is_python_library(const char *real) {
  return strstr(real, "/lib/py") || strstr(real, "/lib64/py") || strstr(real, "/site-packages/");
}

/* A pipe and the like has a name that is no path. */
enum origin origin_of_file(const char *real) {
  if (below(real, machine_folder) || below(real, "/proc")) return OF_MACHINE;
  if (real[0] != '/' || below(real, trial_folder) || strncmp(real, "/memfd:", 7) == 0) return OF_TRIAL;
  const char *rest = real;
  return innermost(mounts, real, true, &rest) != NULL && !is_python_library(rest) ? MOVABLE : INSTALLED;
}

/* What earlier runs have left is hidden, so that the first run is like all others. */
bool is_leftover(const char *real) {
  return strcmp(basename(real), "__pycache__") == 0 && origin_of_file(real) != OF_TRIAL && !is_python_library(real);
}

bool has_foreign_mount(void) {
  struct stat status;
  EACH(mount, mounts) if (stat(mount->real, &status) == 0 && status.st_uid != geteuid()) return true;
  return false;
}

/*
 * The mount table, which maps the virtual paths that servers see to real paths and back. These mounts exist only in the
 * tracer; the simulator sends them with each launch (servers/view.ts). A path outside all mounts maps to itself.
 */

#include "../tracer.h"
#include "files.h"

static struct mount *mounts, *passthrough_mounts;
static char trial_folder[PATH_MAX];
static const char *machine_folder;

/* The rest of the path, which is empty or begins with a slash. Null if it does not lie in the folder. */
const char *strip_folder(const char *path, const char *folder) {
  while (*folder != 0 && *folder == *path) folder++, path++;
  return *folder == 0 && (*path == 0 || *path == '/') ? path : NULL;
}

/* Returns false if the result is too long. `start` may be `path`, or `end` may lie in it. */
bool concat_path(char path[PATH_MAX], const char *start, const char *end) {
  size_t first = strlen(start), second = strlen(end);
  if (first + second >= PATH_MAX) return false;
  memmove(path + first, end, second + 1);
  memmove(path, start, first);
  return true;
}

/* Ignores duplicates, because each launch sends the same mounts again. */
void add_mount(struct mount **list, const char *virtual_path, const char *real_path) {
  for (; *list != NULL; list = &(*list)->next)
    if (strcmp((*list)->virtual_path, virtual_path) == 0 && strcmp((*list)->real_path, real_path) == 0) return;
  *list = xrealloc(NULL, sizeof **list);
  **list = (struct mount){NULL, strdup(virtual_path), strdup(real_path)};
}

void add_passthrough_mount(const char *virtual_path, const char *real_path) {
  add_mount(&passthrough_mounts, virtual_path, real_path);
}

void mount_machine(const char *root) {
  char real_path[PATH_MAX];
  machine_folder = root;
  if (getcwd(trial_folder, sizeof trial_folder) == NULL) die("getcwd");
  if (concat_path(real_path, root, "/proc")) add_mount(&mounts, "/proc", real_path);
  if (concat_path(real_path, root, "/sys")) add_mount(&mounts, "/sys", real_path);
}

/* The data are two strings: a virtual and a real path, or for a search folder a name prefix and the folder. */
void on_view_record(const struct record *record, const char *first) {
  const char *second = first + strlen(first) + 1;
  if (record->kind == VIEW_HOST_FOLDER) return add_host_folder(first, second);
  if (record->kind != VIEW_MOUNT) return add_search_folder(record->kind == VIEW_STANDARD_PATH, first, second);
  add_mount(&mounts, first, second);
  // A project in /tmp may be named by its real path, too.
  if (strip_folder(second, trial_folder) == NULL) expose_host_entry(second);
}

/*
 * Finds the mount with the longest prefix of `path`, and moves `*rest` to the end of that prefix. Returns null unless
 * it ends beyond the old `*rest`, so that several lists can be searched in turn.
 */
static const struct mount *find_innermost_mount(const struct mount *list, const char *path, bool is_real,
                                                const char **rest) {
  const struct mount *found = NULL;
  EACH(mount, list) {
    const char *left = strip_folder(path, is_real ? mount->real_path : mount->virtual_path);
    if (left != NULL && left > *rest) found = mount, *rest = left;
  }
  return found;
}

bool to_real_path(const char *virtual_path, char real_path[PATH_MAX]) {
  const char *rest = virtual_path;
  const struct mount *mount = find_innermost_mount(mounts, virtual_path, false, &rest);
  mount = find_innermost_mount(passthrough_mounts, virtual_path, false, &rest) ?: mount;
  return concat_path(real_path, mount == NULL ? "" : mount->real_path, rest);
}

/* Both arguments may be the same buffer. */
void to_virtual_path(const char *real_path, char virtual_path[PATH_MAX]) {
  const char *rest = real_path;
  const struct mount *mount = find_innermost_mount(mounts, real_path, true, &rest);
  char process[32] = "";
  int pid, length;
  if (sscanf(real_path, "/proc/%d%n", &pid, &length) == 1)
    sprintf(process, "/proc/%d", to_virtual_id(pid)), rest += length;
  if (!concat_path(virtual_path, mount == NULL ? process : mount->virtual_path, rest))
    concat_path(virtual_path, "", real_path);
}

/* Python compiles these when they are installed, and then relies on the times of the sources. */
static bool is_python_library(const char *real_path) {
  return strstr(real_path, "/lib/py") || strstr(real_path, "/lib64/py") || strstr(real_path, "/site-packages/");
}

/* Names such as "pipe:[123]", which are not paths, count as created during the trial. */
enum origin origin_of_file(const char *real_path) {
  if (strip_folder(real_path, machine_folder) || strip_folder(real_path, "/proc")) return ORIGIN_MACHINE;
  if (real_path[0] != '/' || strip_folder(real_path, trial_folder) || strncmp(real_path, "/memfd:", 7) == 0)
    return ORIGIN_TRIAL;
  const char *rest = real_path;
  const struct mount *mount = find_innermost_mount(mounts, real_path, true, &rest);
  return mount != NULL && !is_python_library(rest) ? ORIGIN_PROJECT : ORIGIN_INSTALLED;
}

/* Hides the bytecode caches that earlier runs have left, so that the first run is like all others. */
bool is_hidden_pycache(const char *real_path) {
  return strcmp(basename(real_path), "__pycache__") == 0 && origin_of_file(real_path) != ORIGIN_TRIAL &&
         !is_python_library(real_path);
}

bool has_mount_of_other_user(void) {
  struct stat status;
  EACH(mount, mounts) if (stat(mount->real_path, &status) == 0 && status.st_uid != geteuid()) return true;
  return false;
}

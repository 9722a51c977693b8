/*
 * Servers get a fixed PATH, yet must find the same programs as the user's PATH does. The fixed one starts with
 * PROGRAM_LINKS_FOLDER. When a program is looked up there, we create a link to it if the user's PATH finds another file
 * than the standard folders have.
 */

#include "../tracer.h"
#include "files.h"

/* These lists reuse `struct mount`: `real_path` is the folder, and `virtual_path` the prefix that a name must have. */
static struct mount *user_folders, *standard_folders;

void add_search_folder(bool is_standard, const char *prefix, const char *folder) {
  add_mount(is_standard ? &standard_folders : &user_folders, prefix, folder);
}

bool is_program_link(const char *virtual_path) {
  const char *rest = strip_folder(virtual_path, PROGRAM_LINKS_FOLDER);
  return rest != NULL && rest == strrchr(virtual_path, '/');
}

/* `name` begins with a slash. Only the folder's links are resolved: a virtualenv's python must stay a link. */
static bool find_program(const struct mount *folders, const char *name, char file[PATH_MAX]) {
  struct stat status;
  EACH(folder, folders) {
    if (strncmp(name + 1, folder->virtual_path, strlen(folder->virtual_path)) != 0 ||
        realpath(folder->real_path, file) == NULL)
      continue;
    if (concat_path(file, file, name) && access(file, X_OK) == 0 && stat(file, &status) == 0 && S_ISREG(status.st_mode))
      return true;
  }
  return false;
}

bool link_program(const struct resolved_path *resolved) {
  char found[PATH_MAX], standard[PATH_MAX];
  const char *name = strip_folder(resolved->virtual_path, PROGRAM_LINKS_FOLDER);
  if (!find_program(user_folders, name, found)) return false;
  if (find_program(standard_folders, name, standard) && strcmp(found, standard) == 0) return false;
  to_virtual_path(found, found);
  expose_host_entry(found);
  return symlink(found, resolved->real_path) == 0;
}

/*
 * Each user has another PATH, and servers have a fixed one. Its first folder gets a link to a program when that is
 * looked for, if the user's PATH finds another file than the standard folders have.
 */

#include "../supervisor.h"
#include "files.h"

#define LINKS "/ordeal/path"

/* In these lists, `shown` is how a program's name must begin. */
static struct mount *searched, *standard;

void add_searched(bool is_standard, const char *prefix, const char *folder) {
  add_mount(is_standard ? &standard : &searched, prefix, folder);
}

bool is_program_link(const char *shown) {
  const char *rest = below(shown, LINKS);
  return rest != NULL && rest == strrchr(shown, '/');
}

/* `name` begins with a slash. Links are followed only up to the folder: a virtual environment's python is one. */
static bool find_program(const struct mount *folders, const char *name, char file[PATH_MAX]) {
  struct stat status;
  EACH(folder, folders) {
    if (strncmp(name + 1, folder->shown, strlen(folder->shown)) != 0 || realpath(folder->real, file) == NULL) continue;
    if (join(file, file, name) && access(file, X_OK) == 0 && stat(file, &status) == 0 && S_ISREG(status.st_mode))
      return true;
  }
  return false;
}

bool link_program(const struct place *place) {
  char found[PATH_MAX], usual[PATH_MAX];
  const char *name = below(place->shown, LINKS);
  if (!find_program(searched, name, found)) return false;
  if (find_program(standard, name, usual) && strcmp(found, usual) == 0) return false;
  to_shown(found, found);
  lend(found);
  return symlink(found, place->real) == 0;
}

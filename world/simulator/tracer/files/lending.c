/*
 * A trial has its own /tmp and home, so that it meets no data of other runs. Yet a server may be installed in the real
 * ones, and nobody can tell beforehand by which paths it will be named. So the host lends an entry of such a folder,
 * for the rest of the trial, when a program looks for software or settings in it.
 */

#include "../supervisor.h"
#include "files.h"

#include <dirent.h>
#include <fnmatch.h>

#define DEPTH_MAX 3

static const char *const CODE[] = {"*.so",  "*.so.*",  "*.py", "*.pyz", "*.rb",   "*.[jt]s", "*.[cm][jt]s", "*.node",
                                   "*.jar", "*.class", "*.sh", "*.dll", "*.beam", "*.wasm",  "*.lua",       NULL};
static const char *const SETTINGS[] = {"*.conf", "*.cfg", "*.cnf", "*.ini", "*.toml", "*.yaml",       "*.yml",
                                       "*.xml",  "*.sql", "*.pem", "*.crt", "*.key",  "*.properties", "*conf*.json",
                                       NULL};
static const char *const NEVER_LENT[] = {".cache", "node_modules", NULL};

static struct mount *lenders;

void add_lender(const char *shown, const char *real) { add_mount(&lenders, shown, real); }

static bool has_name(const char *path, const char *const *patterns) {
  while (*patterns != NULL && fnmatch(*patterns, basename(path), 0) != 0) patterns++;
  return *patterns != NULL;
}

/* Returns the length of the shown path up to the end of the lender's entry, or 0 if there is no lender. */
static size_t on_host(const char *shown, char real[PATH_MAX]) {
  EACH(lender, lenders) {
    const char *rest = below(shown, lender->shown);
    if (rest != NULL) return *rest != 0 && join(real, lender->real, rest) ? strchrnul(rest + 1, '/') - shown : 0;
  }
  return 0;
}

/* Whether the trial lacks the entry that holds this path. */
static bool lacks_entry(const char *shown, char entry[PATH_MAX]) {
  char real[PATH_MAX];
  size_t length = on_host(shown, real);
  *(char *)mempcpy(entry, shown, length) = 0;
  return length > 0 && !has_name(entry, NEVER_LENT) && to_real(entry, real) && lstat(real, &(struct stat){0}) != 0;
}

bool lend(const char *shown) {
  char entry[PATH_MAX], real[PATH_MAX];
  if (!lacks_entry(shown, entry) || on_host(entry, real) == 0 || access(real, F_OK) != 0) return false;
  mount_lent(entry, real);
  return true;
}

static bool holds_code(const char *real, int depth) {
  struct stat status;
  if (stat(real, &status) != 0) return false;
  if (S_ISREG(status.st_mode)) return (status.st_mode & S_IXUSR) || has_name(real, CODE);
  DIR *folder = depth < DEPTH_MAX ? opendir(real) : NULL;
  if (folder == NULL) return false;
  bool holds = false;
  char inner[PATH_MAX];
  for (struct dirent *entry; !holds && (entry = readdir(folder)) != NULL;)
    if (entry->d_name[0] != '.' && join(inner, real, "/") && join(inner, inner, entry->d_name))
      holds = holds_code(inner, depth + 1);
  closedir(folder);
  return holds;
}

bool lend_software(const char *shown) {
  char entry[PATH_MAX], real[PATH_MAX];
  if (!lacks_entry(shown, entry) || on_host(shown, real) == 0) return false;
  return (has_name(real, SETTINGS) ? access(real, F_OK) == 0 : holds_code(real, 0)) && lend(shown);
}

/* A program may write into a folder that the user has made for it. It gets an empty one. */
bool mirror_folder(const char *shown) {
  char real[PATH_MAX];
  struct stat status;
  if (below(shown, "/ordeal") && !below(shown, "/ordeal/home")) return false;
  if (on_host(shown, real) == 0 || stat(real, &status) != 0 || !S_ISDIR(status.st_mode)) return false;
  return to_real(shown, real) && mkdir(real, 0700) == 0;
}

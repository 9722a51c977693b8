/*
 * A trial has its own /tmp and home, so that it finds no data of other runs. Yet a server may be installed in the
 * host's, and nobody can tell beforehand by which paths it will be named. So when a lookup misses, and the host has
 * software or configuration at that path, the top-level entry that contains it is mounted for the rest of the trial.
 */

#include "../tracer.h"
#include "files.h"

#include <dirent.h>
#include <fnmatch.h>

#define DEPTH_MAX 3

static const char *const CODE_PATTERNS[] = {"*.so",        "*.so.*", "*.py",  "*.pyz",   "*.rb", "*.[jt]s",
                                            "*.[cm][jt]s", "*.node", "*.jar", "*.class", "*.sh", "*.dll",
                                            "*.beam",      "*.wasm", "*.lua", NULL};
static const char *const CONFIG_PATTERNS[] = {"*.conf", "*.cfg", "*.cnf",        "*.ini",       "*.toml",
                                              "*.yaml", "*.yml", "*.xml",        "*.sql",       "*.pem",
                                              "*.crt",  "*.key", "*.properties", "*conf*.json", NULL};
static const char *const NEVER_EXPOSED[] = {".cache", "node_modules", NULL};

static struct mount *host_folders;

void add_host_folder(const char *virtual_path, const char *real_path) {
  add_mount(&host_folders, virtual_path, real_path);
}

static bool has_matching_name(const char *path, const char *const *patterns) {
  while (*patterns != NULL && fnmatch(*patterns, basename(path), 0) != 0) patterns++;
  return *patterns != NULL;
}

/* Returns the length of the virtual path up to the end of its top-level entry, or 0 if it is in no host folder. */
static size_t to_host_path(const char *virtual_path, char real_path[PATH_MAX]) {
  EACH(folder, host_folders) {
    const char *rest = strip_folder(virtual_path, folder->virtual_path);
    if (rest != NULL)
      return *rest != 0 && concat_path(real_path, folder->real_path, rest) ? strchrnul(rest + 1, '/') - virtual_path
                                                                           : 0;
  }
  return 0;
}

/* Whether the trial lacks the entry that holds this path. */
static bool is_entry_missing(const char *virtual_path, char entry[PATH_MAX]) {
  char real_path[PATH_MAX];
  size_t length = to_host_path(virtual_path, real_path);
  *(char *)mempcpy(entry, virtual_path, length) = 0;
  return length > 0 && !has_matching_name(entry, NEVER_EXPOSED) && to_real_path(entry, real_path) &&
         lstat(real_path, &(struct stat){0}) != 0;
}

/* Mounts the host's top-level entry that contains this path, unless the trial has its own. Returns whether it did. */
bool expose_host_entry(const char *virtual_path) {
  char entry[PATH_MAX], real_path[PATH_MAX];
  if (!is_entry_missing(virtual_path, entry) || to_host_path(entry, real_path) == 0 || access(real_path, F_OK) != 0)
    return false;
  add_passthrough_mount(entry, real_path);
  return true;
}

static bool has_code(const char *real_path, int depth) {
  struct stat status;
  if (stat(real_path, &status) != 0) return false;
  if (S_ISREG(status.st_mode)) return (status.st_mode & S_IXUSR) || has_matching_name(real_path, CODE_PATTERNS);
  DIR *folder = depth < DEPTH_MAX ? opendir(real_path) : NULL;
  if (folder == NULL) return false;
  bool is_found = false;
  char child[PATH_MAX];
  for (struct dirent *entry; !is_found && (entry = readdir(folder)) != NULL;)
    if (entry->d_name[0] != '.' && concat_path(child, real_path, "/") && concat_path(child, child, entry->d_name))
      is_found = has_code(child, depth + 1);
  closedir(folder);
  return is_found;
}

bool expose_host_software(const char *virtual_path) {
  char entry[PATH_MAX], real_path[PATH_MAX];
  if (!is_entry_missing(virtual_path, entry) || to_host_path(virtual_path, real_path) == 0) return false;
  return (has_matching_name(real_path, CONFIG_PATTERNS) ? access(real_path, F_OK) == 0 : has_code(real_path, 0)) &&
         expose_host_entry(virtual_path);
}

/* A program may write into a folder that the user has made for it. It gets an empty one. */
bool mirror_folder(const char *virtual_path) {
  char real_path[PATH_MAX];
  struct stat status;
  if (strip_folder(virtual_path, VIRTUAL_ROOT) && !strip_folder(virtual_path, VIRTUAL_HOME)) return false;
  if (to_host_path(virtual_path, real_path) == 0 || stat(real_path, &status) != 0 || !S_ISDIR(status.st_mode))
    return false;
  return to_real_path(virtual_path, real_path) && mkdir(real_path, 0700) == 0;
}

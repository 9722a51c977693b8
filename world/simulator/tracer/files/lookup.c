/*
 * Resolves the virtual path that a server passes to the real path that the kernel must get. It walks the path component
 * by component, as in path_resolution(7). Replacing a prefix is not enough, because ".." and symbolic links lead into
 * and out of mounts. Functions that return an int give a negative errno on failure.
 */

#include "../tracer.h"
#include "files.h"

#define LINKS_MAX 40
#define SHORT_PATH_BYTES 256

int read_path(const struct thread *thread, uint64_t address, char path[PATH_MAX]) {
  for (size_t done = 0, length; done < PATH_MAX; done += length) {
    length = MIN(MIN(SHORT_PATH_BYTES, PATH_MAX - done), PAGE_BYTES - (address + done) % PAGE_BYTES);
    if (!read_memory(thread, address + done, path + done, length)) return -EFAULT;
    if (memchr(path + done, 0, length) != NULL) return 0;
  }
  return -ENAMETOOLONG;
}

static int read_real_link(const char *real_path, char target[PATH_MAX]) {
  ssize_t length = readlink(real_path, target, PATH_MAX - 1);
  if (length < 0) return -errno;
  target[length] = 0;
  return 0;
}

static void pop_component(char *path) {
  char *slash = strrchr(path, '/');
  // The root keeps its slash.
  slash[slash == path] = 0;
}

static bool push_component(char path[PATH_MAX], const char *name) {
  if (strcmp(name, "..") == 0) return pop_component(path), true;
  return strcmp(name, ".") == 0 || (concat_path(path, path, path[1] == 0 ? "" : "/") && concat_path(path, path, name));
}

/* Makes a relative target absolute if it leaves the link's mount. */
static void anchor_link_target(const struct resolved_path *link, char target[PATH_MAX]) {
  char virtual_path[PATH_MAX], real_path[PATH_MAX], names[PATH_MAX], *rest = strcpy(names, target);
  pop_component(strcpy(virtual_path, link->virtual_path));
  pop_component(strcpy(real_path, link->real_path));
  for (char *name; (name = strtok_r(NULL, "/", &rest)) != NULL;)
    if (!push_component(virtual_path, name) || !push_component(real_path, name)) return;
  if (to_real_path(virtual_path, virtual_path) && strcmp(virtual_path, real_path) != 0) strcpy(target, real_path);
}

/* Replaces the real inode number in a target such as "pipe:[123]". */
static void virtualize_link_inode(const struct resolved_path *link, char *target) {
  char *number = strstr(target, ":[");
  struct statx status;
  if (number == NULL || atoll(number + 2) == 0) return;
  struct resolved_path file = {.descriptor = open(link->real_path, O_PATH | O_CLOEXEC)};
  if (get_virtual_statx(&file, &status) == 0) sprintf(number, ":[%llu]", (unsigned long long)status.stx_ino);
  close(file.descriptor);
}

/*
 * Returns the target as a virtual path. A link that the trial has made holds one already; any other holds a real path.
 */
int read_link(const struct thread *thread, const struct resolved_path *link, char target[PATH_MAX]) {
  if (read_self_link(thread, link->virtual_path, target)) return 0;
  int error = read_real_link(link->real_path, target);
  if (error != 0) return error;
  enum origin origin = origin_of_file(link->real_path);
  if (origin == ORIGIN_TRIAL) return 0;
  if (target[0] != '/' && origin == ORIGIN_MACHINE) virtualize_link_inode(link, target);
  else if (target[0] != '/') anchor_link_target(link, target);
  if (target[0] != '/') return 0;
  to_virtual_path(target, target);
  if (origin != ORIGIN_MACHINE) expose_host_entry(target);
  return 0;
}

int resolve_descriptor(const struct thread *thread, int descriptor, struct resolved_path *resolved) {
  char link[64];
  if (descriptor == AT_FDCWD) sprintf(link, "/proc/%d/cwd", thread->tid);
  else sprintf(link, "/proc/%d/fd/%d", thread->tid, descriptor);
  if (read_real_link(link, resolved->real_path) != 0) return -EBADF;
  to_virtual_path(resolved->real_path, resolved->virtual_path);
  resolved->descriptor = AT_FDCWD;
  resolved->is_native = true;
  return resolved->real_path[0] == '/' ? 0 : -ENOTDIR;
}

/* Like `resolve_descriptor`, but quicker and for any kind of descriptor. It leaves the paths empty. */
int wrap_descriptor(const struct thread *thread, int descriptor, struct resolved_path *resolved) {
  if (descriptor == AT_FDCWD) return resolve_descriptor(thread, descriptor, resolved);
  resolved->virtual_path[0] = resolved->real_path[0] = 0;
  resolved->descriptor = get_fd_copy(thread->process, descriptor).descriptor;
  resolved->is_native = true;
  return resolved->descriptor < 0 ? -EBADF : 0;
}

/* Extends both paths by one component, which need not exist. */
int append_component(const struct thread *thread, struct resolved_path *resolved, const char *name) {
  char native[PATH_MAX];
  if (!push_component(strcpy(native, resolved->real_path), name) || !push_component(resolved->virtual_path, name))
    return -ENAMETOOLONG;
  if (!to_real_path(resolved->virtual_path, resolved->real_path)) return -ENAMETOOLONG;
  bool is_in_proc = strip_folder(resolved->virtual_path, "/proc") != NULL;
  bool is_hidden = is_in_proc ? !generate_proc_entry(thread, resolved) : is_hidden_pycache(resolved->real_path);
  if (is_hidden) return -ENOENT;
  // `is_native` stays true while the kernel would reach the same file by the untranslated path.
  resolved->is_native &= strcmp(native, resolved->real_path) == 0;
  return 0;
}

static bool is_end(const char *rest) { return rest[strspn(rest, "/")] == 0; }

/* Links to programs (search-path.c) and the host's software (passthrough.c) appear when they are first looked up. */
static bool create_on_demand(struct resolved_path *resolved, const char *rest, int lookup_flags) {
  char whole[PATH_MAX];
  if (origin_of_file(resolved->real_path) != ORIGIN_TRIAL) return false;
  resolved->is_native = false;
  if (is_program_link(resolved->virtual_path)) return link_program(resolved);
  if (lookup_flags & LOOKUP_MODIFY)
    return !is_end(rest) && (expose_host_software(resolved->virtual_path) || mirror_folder(resolved->virtual_path));
  return concat_path(whole, resolved->virtual_path, rest) && expose_host_software(whole);
}

/* Returns S_IFREG and so on, or an error. */
static int find_file_type(struct resolved_path *resolved, const char *rest, int lookup_flags) {
  struct stat status;
  if (lstat(resolved->real_path, &status) == 0) return status.st_mode & S_IFMT;
  if (errno != ENOENT) return -errno;
  if (!create_on_demand(resolved, rest, lookup_flags) || !to_real_path(resolved->virtual_path, resolved->real_path))
    return -ENOENT;
  return lstat(resolved->real_path, &status) == 0 ? (int)(status.st_mode & S_IFMT) : -errno;
}

static void reset_to_root(struct resolved_path *resolved) {
  strcpy(resolved->virtual_path, "/");
  strcpy(resolved->real_path, "/");
}

/* A link in /proc also leads to a pipe or a removed file. Only the kernel can follow it then. */
static bool open_magic_link(struct resolved_path *link, const char *target) {
  static int latest = -1;
  if (!strip_folder(link->real_path, "/proc") || (target[0] == '/' && strstr(target, " (deleted)") == NULL))
    return false;
  if (latest >= 0) close(latest);
  link->descriptor = latest = open(link->real_path, O_PATH | O_CLOEXEC);
  return true;
}

/* The kernel must see a slash or a dot at the end, for which it refuses some changes. */
static int keep_path_suffix(struct resolved_path *resolved, const char *name, const char *rest) {
  bool is_dots = strcmp(name, ".") == 0 || strcmp(name, "..") == 0;
  return concat_path(resolved->real_path, resolved->real_path, is_dots ? "/." : rest) ? 0 : -ENAMETOOLONG;
}

static int walk_path(const struct thread *thread, const char *rest, int lookup_flags, struct resolved_path *resolved) {
  char name[NAME_MAX + 1], target[PATH_MAX], path[PATH_MAX];
  for (int links = 0; !is_end(rest);) {
    rest += strspn(rest, "/");
    size_t length = strcspn(rest, "/");
    if (length > NAME_MAX) return -ENAMETOOLONG;
    *(char *)mempcpy(name, rest, length) = 0;
    rest += length;
    int type = append_component(thread, resolved, name);
    if (type != 0) return type;
    type = find_file_type(resolved, rest, lookup_flags);
    // A link in the last component is followed only on request, or for a trailing slash in a call that changes nothing.
    bool follows = !is_end(rest) || (lookup_flags & LOOKUP_FOLLOW) || (*rest == '/' && !(lookup_flags & LOOKUP_MODIFY));
    if (type != S_IFLNK || !follows) {
      if (is_end(rest) && (lookup_flags & LOOKUP_MODIFY)) return keep_path_suffix(resolved, name, rest);
      if (type < 0 || (*rest == '/' && type != S_IFDIR)) return type < 0 ? type : -ENOTDIR;
      continue;
    }
    int error = ++links > LINKS_MAX ? -ELOOP : read_link(thread, resolved, target);
    if (error != 0) return error;
    if (open_magic_link(resolved, target)) return *rest == 0 ? 0 : -ENOTDIR;
    if (!concat_path(path, target, rest)) return -ENAMETOOLONG;
    rest = path;
    if (target[0] == '/') reset_to_root(resolved);
    else append_component(thread, resolved, "..");
  }
  return 0;
}

/* With LOOKUP_MODIFY, the last component need not exist. */
int resolve_path(const struct thread *thread, int directory, const char *path, int lookup_flags,
                 struct resolved_path *resolved) {
  if (path[0] == 0) return -ENOENT;
  reset_to_root(resolved);
  resolved->descriptor = AT_FDCWD;
  resolved->is_native = true;
  int error = path[0] == '/' ? 0 : resolve_descriptor(thread, directory, resolved);
  return error != 0 ? error : walk_path(thread, path, lookup_flags, resolved);
}

/*
 * Follows a shown path name by name, as the kernel would. Replacing its beginning is not enough, because ".." and links
 * lead into and out of mounts.
 */

#include "../supervisor.h"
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

static int read_real_link(const char *real, char target[PATH_MAX]) {
  ssize_t length = readlink(real, target, PATH_MAX - 1);
  if (length < 0) return -errno;
  target[length] = 0;
  return 0;
}

static void to_parent(char *path) {
  char *slash = strrchr(path, '/');
  slash[slash == path] = 0;
}

static bool to_child(char path[PATH_MAX], const char *name) {
  if (strcmp(name, "..") == 0) return to_parent(path), true;
  return strcmp(name, ".") == 0 || (join(path, path, path[1] == 0 ? "" : "/") && join(path, path, name));
}

/* Makes a relative target absolute if it leaves the link's mount. */
static void anchor(const struct place *link, char target[PATH_MAX]) {
  char shown[PATH_MAX], real[PATH_MAX], names[PATH_MAX], *rest = strcpy(names, target);
  to_parent(strcpy(shown, link->shown));
  to_parent(strcpy(real, link->real));
  for (char *name; (name = strtok_r(NULL, "/", &rest)) != NULL;)
    if (!to_child(shown, name) || !to_child(real, name)) return;
  if (to_real(shown, shown) && strcmp(shown, real) != 0) strcpy(target, real);
}

/* As in "pipe:[123]". */
static void hide_inode(const struct place *link, char *target) {
  char *number = strstr(target, ":[");
  struct statx status;
  if (number == NULL || atoll(number + 2) == 0) return;
  struct place file = {.descriptor = open(link->real, O_PATH | O_CLOEXEC)};
  if (shown_status(&file, &status) == 0) sprintf(number, ":[%llu]", (unsigned long long)status.stx_ino);
  close(file.descriptor);
}

/* A link that the trial has made holds a shown path, and any other a real one. */
int read_link(const struct thread *thread, const struct place *link, char target[PATH_MAX]) {
  if (own_link(thread, link->shown, target)) return 0;
  int error = read_real_link(link->real, target);
  if (error != 0) return error;
  enum origin origin = origin_of_file(link->real);
  if (origin == OF_TRIAL) return 0;
  if (target[0] != '/' && origin == OF_MACHINE) hide_inode(link, target);
  else if (target[0] != '/') anchor(link, target);
  if (target[0] != '/') return 0;
  to_shown(target, target);
  if (origin != OF_MACHINE) lend(target);
  return 0;
}

int locate_descriptor(const struct thread *thread, int descriptor, struct place *place) {
  char link[64];
  if (descriptor == AT_FDCWD) sprintf(link, "/proc/%d/cwd", thread->tid);
  else sprintf(link, "/proc/%d/fd/%d", thread->tid, descriptor);
  if (read_real_link(link, place->real) != 0) return -EBADF;
  to_shown(place->real, place->shown);
  place->descriptor = AT_FDCWD;
  place->is_native = true;
  return place->real[0] == '/' ? 0 : -ENOTDIR;
}

/* Quicker, and for any kind of descriptor, but it leaves the paths empty. */
int take_descriptor(const struct thread *thread, int descriptor, struct place *place) {
  if (descriptor == AT_FDCWD) return locate_descriptor(thread, descriptor, place);
  place->shown[0] = place->real[0] = 0;
  place->descriptor = copy_of(thread->process, descriptor).descriptor;
  place->is_native = true;
  return place->descriptor < 0 ? -EBADF : 0;
}

/* Goes on by one name, which need not exist. */
int enter_folder(const struct thread *thread, struct place *place, const char *name) {
  char native[PATH_MAX];
  if (!to_child(strcpy(native, place->real), name) || !to_child(place->shown, name)) return -ENAMETOOLONG;
  if (!to_real(place->shown, place->real)) return -ENAMETOOLONG;
  if (below(place->shown, "/proc") ? !describe_process(thread, place) : is_leftover(place->real)) return -ENOENT;
  place->is_native &= strcmp(native, place->real) == 0;
  return 0;
}

static bool is_end(const char *rest) { return rest[strspn(rest, "/")] == 0; }

/* Some files appear when they are first looked for. */
static bool provide(struct place *place, const char *rest, int how) {
  char whole[PATH_MAX];
  if (origin_of_file(place->real) != OF_TRIAL) return false;
  place->is_native = false;
  if (is_program_link(place->shown)) return link_program(place);
  if (how & CHANGES) return !is_end(rest) && (lend_software(place->shown) || mirror_folder(place->shown));
  return join(whole, place->shown, rest) && lend_software(whole);
}

/* Returns S_IFREG and so on, or an error. */
static int type_at(struct place *place, const char *rest, int how) {
  struct stat status;
  if (lstat(place->real, &status) == 0) return status.st_mode & S_IFMT;
  if (errno != ENOENT) return -errno;
  if (!provide(place, rest, how) || !to_real(place->shown, place->real)) return -ENOENT;
  return lstat(place->real, &status) == 0 ? (int)(status.st_mode & S_IFMT) : -errno;
}

static void to_root(struct place *place) {
  strcpy(place->shown, "/");
  strcpy(place->real, "/");
}

/* A link in /proc also leads to a pipe or a removed file. Only the kernel can follow it then. */
static bool stop_at_nameless(struct place *link, const char *target) {
  static int latest = -1;
  if (!below(link->real, "/proc") || (target[0] == '/' && strstr(target, " (deleted)") == NULL)) return false;
  if (latest >= 0) close(latest);
  link->descriptor = latest = open(link->real, O_PATH | O_CLOEXEC);
  return true;
}

/* The kernel must see a slash or a dot at the end, for which it refuses some changes. */
static int keep_ending(struct place *place, const char *name, const char *rest) {
  bool is_dots = strcmp(name, ".") == 0 || strcmp(name, "..") == 0;
  return join(place->real, place->real, is_dots ? "/." : rest) ? 0 : -ENAMETOOLONG;
}

static int walk(const struct thread *thread, const char *rest, int how, struct place *place) {
  char name[NAME_MAX + 1], target[PATH_MAX], path[PATH_MAX];
  for (int links = 0; !is_end(rest);) {
    rest += strspn(rest, "/");
    size_t length = strcspn(rest, "/");
    if (length > NAME_MAX) return -ENAMETOOLONG;
    *(char *)mempcpy(name, rest, length) = 0;
    rest += length;
    int type = enter_folder(thread, place, name);
    if (type != 0) return type;
    type = type_at(place, rest, how);
    bool follows = !is_end(rest) || (how & FOLLOWS) || (*rest == '/' && !(how & CHANGES));
    if (type != S_IFLNK || !follows) {
      if (is_end(rest) && (how & CHANGES)) return keep_ending(place, name, rest);
      if (type < 0 || (*rest == '/' && type != S_IFDIR)) return type < 0 ? type : -ENOTDIR;
      continue;
    }
    int error = ++links > LINKS_MAX ? -ELOOP : read_link(thread, place, target);
    if (error != 0) return error;
    if (stop_at_nameless(place, target)) return *rest == 0 ? 0 : -ENOTDIR;
    if (!join(path, target, rest)) return -ENAMETOOLONG;
    rest = path;
    if (target[0] == '/') to_root(place);
    else enter_folder(thread, place, "..");
  }
  return 0;
}

/* With CHANGES, the last name need not exist. */
int locate(const struct thread *thread, int directory, const char *path, int how, struct place *place) {
  if (path[0] == 0) return -ENOENT;
  to_root(place);
  place->descriptor = AT_FDCWD;
  place->is_native = true;
  int error = path[0] == '/' ? 0 : locate_descriptor(thread, directory, place);
  return error != 0 ? error : walk(thread, path, how, place);
}

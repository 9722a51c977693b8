/*
 * Virtual addresses for Unix sockets. Whatever address a program gives, its socket is really bound to a numbered file
 * in the tracer's folder. The kernel gets no other address, so no connection can leave the trial. At the path that the
 * program gave lies a placeholder file. We recognize that by its inode, so it can be renamed, linked and removed as
 * usual.
 */

#include "../tracer.h"
#include "../files/files.h"
#include "local.h"

#define FOLDER ".local/"
#define PATH_OFFSET offsetof(struct sockaddr_un, sun_path)

static struct name {
  struct local_address virtual_address;
  struct program *owner;
  int type;
  /* These identify the placeholder file. An abstract address has none. */
  dev_t device;
  ino_t inode;
} *names;
static int name_count;

/* Returns -1 if it is no socket. */
int get_int_option(int socket, int option) {
  int value = -1;
  getsockopt(socket, SOL_SOCKET, option, &value, &(socklen_t){sizeof value});
  return value;
}

static struct local_address build_real_address(const char *prefix, int number) {
  struct local_address real = {.local = {AF_UNIX, ""}};
  int length = snprintf(real.local.sun_path, sizeof real.local.sun_path, "%s" FOLDER "%d", prefix, number);
  real.length = PATH_OFFSET + length;
  return real;
}

struct local_address get_real_address(int socket) {
  struct local_address real = {.bytes = "", .length = sizeof real.local};
  getsockname(socket, (struct sockaddr *)&real, &real.length);
  return real;
}

struct local_address to_virtual_address(struct local_address real) {
  int number;
  bool is_ours = real.family == AF_UNIX && sscanf(real.local.sun_path, FOLDER "%d", &number) == 1;
  return is_ours && number < name_count ? names[number].virtual_address : real;
}

/* Does not ask whether the name is free. */
int bind_virtual_address(int socket, struct local_address virtual_address) {
  if (name_count == 0) mkdir(FOLDER, 0700);
  struct local_address real = build_real_address("", name_count);
  if (bind(socket, (struct sockaddr *)&real, real.length) != 0) return -errno;
  names = xrealloc(names, (name_count + 1) * sizeof *names);
  names[name_count++] =
      (struct name){.virtual_address = virtual_address, .owner = program, .type = get_int_option(socket, SO_TYPE)};
  return 0;
}

/* Connects with a socket of another type, which fails with EPROTOTYPE only if the named socket is still open. */
static bool is_open(int number) {
  struct local_address real = build_real_address("", number);
  int probe = socket(AF_UNIX, names[number].type == SOCK_DGRAM ? SOCK_STREAM : SOCK_DGRAM, 0);
  bool is_bound = connect(probe, (struct sockaddr *)&real, real.length) != 0 && errno == EPROTOTYPE;
  close(probe);
  return is_bound;
}

/* Each host, and each type of socket, has abstract names of its own. */
static int find_abstract(int socket, struct local_address virtual_address) {
  for (int i = name_count - 1, type = get_int_option(socket, SO_TYPE); i >= 0; i--) {
    bool is_same = names[i].virtual_address.length == virtual_address.length &&
                   memcmp(&names[i].virtual_address, &virtual_address, virtual_address.length) == 0;
    if (is_same && names[i].type == type && is_on_same_host(names[i].owner)) return is_open(i) ? i : -ECONNREFUSED;
  }
  return -ECONNREFUSED;
}

static mode_t umask_of(const struct thread *thread) {
  char text[256];
  const char *line = read_proc(thread->tid, "status", text, sizeof text) ? strstr(text, "Umask:") : NULL;
  return line == NULL ? 0 : strtol(line + strlen("Umask:"), NULL, 8);
}

static int bind_to_path(const struct thread *thread, int socket, struct local_address virtual_address) {
  const char *path = virtual_address.bytes + PATH_OFFSET;
  virtual_address.length = PATH_OFFSET + strlen(path) + 1;
  struct resolved_path resolved;
  int error = resolve_path(thread, AT_FDCWD, path, LOOKUP_MODIFY, &resolved);
  if (error != 0) return error;
  if (mknod(resolved.real_path, S_IFSOCK, 0) != 0) return errno == EEXIST ? -EADDRINUSE : -errno;
  struct stat status;
  bool is_made = stat(resolved.real_path, &status) == 0 && chmod(resolved.real_path, 0777 & ~umask_of(thread)) == 0;
  if ((error = is_made ? bind_virtual_address(socket, virtual_address) : -errno) != 0) {
    unlink(resolved.real_path);
    return error;
  }
  note_created(resolved.real_path);
  names[name_count - 1].device = status.st_dev;
  names[name_count - 1].inode = status.st_ino;
  return 0;
}

int bind_local(const struct thread *thread, int socket, struct local_address virtual_address) {
  if (virtual_address.local.sun_path[0] != 0) return bind_to_path(thread, socket, virtual_address);
  // With no name at all, the kernel makes one up.
  if (virtual_address.length == PATH_OFFSET)
    virtual_address.length += 1 + sprintf(virtual_address.local.sun_path + 1, "%05x", name_count);
  return find_abstract(socket, virtual_address) >= 0 ? -EADDRINUSE : bind_virtual_address(socket, virtual_address);
}

/* Libraries ask these services for the names of users and hosts, or send them logs, and do without them. */
bool is_optional_service(const char *path) {
  static const char *const PARTS[] = {"/nscd/", "/run/systemd/", "/sss/pipes/", "/run/dbus/", "/dev/log"};
  for (size_t i = 0; i < COUNT_OF(PARTS); i++)
    if (strstr(path, PARTS[i]) != NULL) return true;
  return false;
}

static int find_at_path(const struct thread *thread, const char *path) {
  struct resolved_path resolved;
  int error = resolve_path(thread, AT_FDCWD, path, LOOKUP_FOLLOW, &resolved);
  if (error != 0) return error;
  struct stat status;
  if (stat(resolved.real_path, &status) != 0) return -errno;
  if (!S_ISSOCK(status.st_mode)) return -ECONNREFUSED;
  for (int i = name_count - 1; i >= 0; i--)
    if (names[i].inode == status.st_ino && names[i].device == status.st_dev) return i;
  if (!is_optional_service(path)) end_program_with(OUTCOME_LACKS_FEATURE, FEATURE_OUTSIDE_SOCKET);
  return -ENOENT;
}

/* Finds the address that the kernel must get from a program that connects or sends to `virtual_address`. */
int find_peer(const struct thread *thread, int socket, struct local_address virtual_address,
              struct local_address *real) {
  if (virtual_address.length == PATH_OFFSET) return -EINVAL;
  const char *path = virtual_address.bytes + PATH_OFFSET;
  int number = path[0] == 0 ? find_abstract(socket, virtual_address) : find_at_path(thread, path);
  if (number < 0) return number;
  /* From now on either program may wake the other, so the tracer polls the waiting threads of both (programs.c). */
  if (names[number].owner != program) program->has_local_peer = names[number].owner->has_local_peer = true;
  char folder[PATH_MAX + 1];
  if (getcwd(folder, PATH_MAX) == NULL) die("getcwd");
  *real = build_real_address(strcat(folder, "/"), number);
  if (real->length < sizeof real->local) return 0;
  end_program_with(OUTCOME_LACKS_FEATURE, FEATURE_SOCKET_PATH);
  return -ENAMETOOLONG;
}

/*
 * The names of local sockets. Each is really bound to a numbered file in our folder, whatever name its program gave.
 * The kernel gets no other address, so no connection can leave the trial. At a socket's own path lies a file that leads
 * nowhere. We know it by its inode, so it can be renamed, linked and removed as usual.
 */

#include "../supervisor.h"
#include "../files/files.h"
#include "local.h"

#define FOLDER ".local/"
#define PATH_OFFSET offsetof(struct sockaddr_un, sun_path)

static struct name {
  struct local_address shown;
  struct program *owner;
  int type;
  /* Of the file at its path, if it has one. */
  dev_t device;
  ino_t inode;
} *names;
static int name_count;

/* Returns -1 if it is no socket. */
int option_of(int socket, int option) {
  int value = -1;
  getsockopt(socket, SOL_SOCKET, option, &value, &(socklen_t){sizeof value});
  return value;
}

static struct local_address real_address(const char *start, int number) {
  struct local_address real = {.local = {AF_UNIX, ""}};
  int length = snprintf(real.local.sun_path, sizeof real.local.sun_path, "%s" FOLDER "%d", start, number);
  real.length = PATH_OFFSET + length;
  return real;
}

struct local_address real_name_of(int socket) {
  struct local_address real = {.bytes = "", .length = sizeof real.local};
  getsockname(socket, (struct sockaddr *)&real, &real.length);
  return real;
}

struct local_address shown_address(struct local_address real) {
  int number;
  bool is_ours = real.family == AF_UNIX && sscanf(real.local.sun_path, FOLDER "%d", &number) == 1;
  return is_ours && number < name_count ? names[number].shown : real;
}

/* Does not ask whether the name is free. */
int bind_as(int socket, struct local_address shown) {
  if (name_count == 0) mkdir(FOLDER, 0700);
  struct local_address real = real_address("", name_count);
  if (bind(socket, (struct sockaddr *)&real, real.length) != 0) return -errno;
  names = resized(names, (name_count + 1) * sizeof *names);
  names[name_count++] = (struct name){.shown = shown, .owner = program, .type = option_of(socket, SO_TYPE)};
  return 0;
}

/* A socket of another type can find this out without connecting. */
static bool is_open(int number) {
  struct local_address real = real_address("", number);
  int probe = socket(AF_UNIX, names[number].type == SOCK_DGRAM ? SOCK_STREAM : SOCK_DGRAM, 0);
  bool is_there = connect(probe, (struct sockaddr *)&real, real.length) != 0 && errno == EPROTOTYPE;
  close(probe);
  return is_there;
}

/* Each type of socket has abstract names of its own. */
static int find_abstract(int socket, struct local_address shown) {
  for (int at = name_count - 1, type = option_of(socket, SO_TYPE); at >= 0; at--) {
    bool is_same = names[at].shown.length == shown.length && memcmp(&names[at].shown, &shown, shown.length) == 0;
    if (is_same && names[at].type == type) return is_open(at) ? at : -ECONNREFUSED;
  }
  return -ECONNREFUSED;
}

static mode_t umask_of(const struct thread *thread) {
  char text[256];
  const char *line = read_proc(thread->tid, "status", text, sizeof text) ? strstr(text, "Umask:") : NULL;
  return line == NULL ? 0 : strtol(line + strlen("Umask:"), NULL, 8);
}

static int bind_to_path(const struct thread *thread, int socket, struct local_address shown) {
  const char *path = shown.bytes + PATH_OFFSET;
  shown.length = PATH_OFFSET + strlen(path) + 1;
  struct place place;
  int error = locate(thread, AT_FDCWD, path, CHANGES, &place);
  if (error != 0) return error;
  if (mknod(place.real, S_IFSOCK, 0) != 0) return errno == EEXIST ? -EADDRINUSE : -errno;
  struct stat status;
  bool is_made = stat(place.real, &status) == 0 && chmod(place.real, 0777 & ~umask_of(thread)) == 0;
  if ((error = is_made ? bind_as(socket, shown) : -errno) != 0) {
    unlink(place.real);
    return error;
  }
  note_created(place.real);
  names[name_count - 1].device = status.st_dev;
  names[name_count - 1].inode = status.st_ino;
  return 0;
}

int bind_local(const struct thread *thread, int socket, struct local_address shown) {
  if (shown.local.sun_path[0] != 0) return bind_to_path(thread, socket, shown);
  // With no name at all, the kernel makes one up.
  if (shown.length == PATH_OFFSET) shown.length += 1 + sprintf(shown.local.sun_path + 1, "%05x", name_count);
  return find_abstract(socket, shown) >= 0 ? -EADDRINUSE : bind_as(socket, shown);
}

/* Libraries ask these services for the names of users and hosts, or send them logs, and do without them. */
bool is_optional_service(const char *path) {
  static const char *const PARTS[] = {"/nscd/", "/run/systemd/", "/sss/pipes/", "/run/dbus/", "/dev/log"};
  for (size_t at = 0; at < COUNT_OF(PARTS); at++)
    if (strstr(path, PARTS[at]) != NULL) return true;
  return false;
}

static int find_at_path(const struct thread *thread, const char *path) {
  struct place place;
  int error = locate(thread, AT_FDCWD, path, FOLLOWS, &place);
  if (error != 0) return error;
  struct stat status;
  if (stat(place.real, &status) != 0) return -errno;
  if (!S_ISSOCK(status.st_mode)) return -ECONNREFUSED;
  for (int at = name_count - 1; at >= 0; at--)
    if (names[at].inode == status.st_ino && names[at].device == status.st_dev) return at;
  if (!is_optional_service(path)) give_up(LACKS_FEATURE, OUTSIDE_SOCKET);
  return -ENOENT;
}

/* Finds the address that the kernel must get from a program that connects or sends to `shown`. */
int find_peer(const struct thread *thread, int socket, struct local_address shown, struct local_address *real) {
  if (shown.length == PATH_OFFSET) return -EINVAL;
  const char *path = shown.bytes + PATH_OFFSET;
  int number = path[0] == 0 ? find_abstract(socket, shown) : find_at_path(thread, path);
  if (number < 0) return number;
  if (names[number].owner != program) program->has_local_peer = names[number].owner->has_local_peer = true;
  char folder[PATH_MAX + 1];
  if (getcwd(folder, PATH_MAX) == NULL) fail("getcwd");
  *real = real_address(strcat(folder, "/"), number);
  if (real->length < sizeof real->local) return 0;
  give_up(LACKS_FEATURE, LONG_SOCKET_PATH);
  return -ENAMETOOLONG;
}

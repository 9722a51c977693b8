/* Calls that create, remove, rename or truncate a file of the node's folder by its name. */

#include "../supervisor.h"
#include "disk.h"

/* RENAME_EXCHANGE, which older headers lack. */
#define EXCHANGE 2

enum action { NONE, OPENS, TRUNCATES, CREATES, REMOVES, LINKS, RENAMES };

struct request {
  enum action action;
  int flags;
};

/* A name as it was before the call. The mode is 0 if there was no such file. */
struct name {
  const char *real_path;
  bool is_inside;
  char path[PATH_MAX];
  struct stat status;
};

/* No other thread runs between `before_path_call` and `after_path_call`. */
static struct request request;
static struct name first, second;

static struct request request_of(const struct thread *thread) {
  switch (call_number(thread)) {
  case SYS_creat: return (struct request){OPENS, O_CREAT | O_TRUNC};
  case SYS_open: return (struct request){OPENS, argument(thread, 1)};
  case SYS_openat: return (struct request){OPENS, argument(thread, 2)};
  case SYS_truncate: return (struct request){TRUNCATES, 0};
  case SYS_mkdir:
  case SYS_mkdirat:
  case SYS_mknod:
  case SYS_mknodat:
  case SYS_symlink:
  case SYS_symlinkat: return (struct request){CREATES, 0};
  case SYS_rmdir:
  case SYS_unlink:
  case SYS_unlinkat: return (struct request){REMOVES, 0};
  case SYS_link:
  case SYS_linkat: return (struct request){LINKS, 0};
  case SYS_rename:
  case SYS_renameat: return (struct request){RENAMES, 0};
  case SYS_renameat2: return (struct request){RENAMES, argument(thread, 4)};
  default: return (struct request){NONE, 0};
  }
}

static void look_up(const char *real_path, struct name *name) {
  name->real_path = real_path;
  name->is_inside = real_path != NULL && path_in_folder(real_path, name->path);
  if (!name->is_inside) return;
  for (size_t end = strlen(name->path); end > 0 && name->path[end - 1] == '/'; end--) name->path[end - 1] = 0;
  if (lstat(real_path, &name->status) != 0) name->status.st_mode = 0;
}

static bool exists(const struct name *name) { return name->is_inside && name->status.st_mode != 0; }
static bool creates(void) { return request.action == CREATES || (request.action == OPENS && request.flags & O_CREAT); }
/* Sockets and pipes hold no data. */
static bool is_modelled(mode_t mode) { return S_ISREG(mode) || S_ISDIR(mode) || S_ISLNK(mode); }

/* Takes real paths without links. Returns false if it has answered the call, or the node has halted. */
bool before_path_call(struct thread *thread, const char *path, const char *second_path) {
  first.real_path = NULL;
  first.is_inside = second.is_inside = false;
  request = request_of(thread);
  enum action action = request.action;
  if (drive()->folder == NULL || action == NONE) return true;
  if (action == OPENS && (!(request.flags & (O_CREAT | O_TRUNC)) || request.flags & O_PATH)) return true;
  look_up(path, &first);
  look_up(second_path, &second);
  if (!first.is_inside && !second.is_inside) return true;
  if (creates() && !exists(&first) && refuses_write(thread, true)) return false;
  bool is_point = action == RENAMES && second.is_inside && (exists(&first) || !first.is_inside);
  return !is_point || !halts_at_file(thread, JUST_BEFORE, AT_RENAME, second.path);
}

static void note_new_file(void) {
  struct stat status;
  if (lstat(first.real_path, &status) != 0 || !is_modelled(status.st_mode)) return;
  forget_written(status.st_ino);
  if (!drive()->is_mounted) return;
  size_t length = S_ISLNK(status.st_mode) ? status.st_size : 0;
  char *target = report_with_data(FILE_CREATED, first.path, status.st_mode & (S_IFMT | 0777), 0, length);
  if (length > 0 && readlink(first.real_path, target, length) < 0) fail("readlink");
}

static void note_unlinked(const struct name *name) {
  if (!exists(name) || !S_ISREG(name->status.st_mode)) return;
  report_change(FILE_MEASURED, name->path, name->status.st_size, 0);
  if (name->status.st_nlink == 1) forget_written(name->status.st_ino);
}

static void report_both(enum disk_report kind, bool exchanges) {
  if (!drive()->is_mounted || (exists(&first) && !is_modelled(first.status.st_mode) && !exists(&second))) return;
  if (!first.is_inside || !second.is_inside)
    return report_change(FILE_MOVED_ACROSS, first.is_inside ? first.path : second.path, 0, 0);
  size_t length = strlen(second.path);
  memcpy(report_with_data(kind, first.path, exchanges, 0, length), second.path, length);
}

static void note_renamed(struct thread *thread) {
  if (!(request.flags & EXCHANGE)) note_unlinked(&second);
  report_both(FILE_RENAMED, request.flags & EXCHANGE);
  if (second.is_inside) halts_at_file(thread, JUST_AFTER, AT_RENAME, second.path);
}

void after_path_call(struct thread *thread, long result) {
  // It may become standard error, whose writes do not stop.
  if (request.action == OPENS && first.real_path != NULL && result >= 0) note_changed_elsewhere(first.real_path);
  if (!first.is_inside && !second.is_inside) return;
  check_real_space(result);
  if (result < 0) return;
  switch (request.action) {
  case OPENS:
    if (!exists(&first)) note_new_file();
    else if (request.flags & O_TRUNC && S_ISREG(first.status.st_mode)) note_resized(first.path, &first.status, 0);
    return;
  case TRUNCATES: return note_resized(first.path, &first.status, argument(thread, 1));
  case CREATES: return note_new_file();
  case REMOVES:
    note_unlinked(&first);
    if (is_modelled(first.status.st_mode)) report_change(FILE_REMOVED, first.path, 0, 0);
    return;
  case LINKS: return report_both(FILE_LINKED, false);
  case RENAMES: return note_renamed(thread);
  case NONE: return;
  }
}

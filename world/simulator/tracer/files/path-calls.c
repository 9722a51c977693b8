/* The calls at which a server stops so that it sees the fixed machine. Those with a path run with the real one. */

#include "../supervisor.h"
#include "../disk/disk.h"
#include "files.h"

#include <sys/inotify.h>

/* How a call names a file: by a path, by a folder's descriptor and a path, or by a descriptor. */
enum form { PATH = 1, AT, OPEN };

struct path_call {
  path_handler *handle;
  enum form form;
  int how;
  /* The argument with flags such as AT_SYMLINK_NOFOLLOW, if there is one, and that with which the name begins. */
  int flags, first;
};

uint64_t put_in_scratch(const struct thread *thread, size_t offset, const char *text) {
  write_memory(thread, SCRATCH_ADDRESS + offset, text, strlen(text) + 1);
  return SCRATCH_ADDRESS + offset;
}

static int open_flags(const struct thread *thread, int next) {
  return call_number(thread) == SYS_creat ? O_CREAT | O_WRONLY | O_TRUNC : argument(thread, next);
}

static int way_of_lookup(const struct thread *thread, int how, int flags, int next) {
  switch (call_number(thread)) {
  case SYS_open:
  case SYS_openat:
    flags = open_flags(thread, next);
    if (flags & O_CREAT) return flags & (O_NOFOLLOW | O_EXCL) ? CHANGES : CHANGES | FOLLOWS;
    return (flags & O_NOFOLLOW ? 0 : FOLLOWS) | (flags & O_ACCMODE ? CHANGES : 0);
  case SYS_inotify_add_watch: return argument(thread, next) & IN_DONT_FOLLOW ? 0 : FOLLOWS;
  default: return flags & AT_SYMLINK_NOFOLLOW ? how & ~FOLLOWS : flags & AT_SYMLINK_FOLLOW ? how | FOLLOWS : how;
  }
}

/* Returns the number of the argument after the name, or an error. */
static int locate_argument(const struct thread *thread, struct path_call call, struct place *place) {
  char path[PATH_MAX];
  int which = call.first + (call.form == AT), next = which + 1, flags = call.flags ? argument(thread, call.flags) : 0;
  int directory = call.form == PATH ? AT_FDCWD : (int)argument(thread, call.first);
  bool may_be_null = (flags & AT_EMPTY_PATH) || call_number(thread) == SYS_utimensat;
  if (call.form == OPEN || (may_be_null && argument(thread, which) == 0))
    return take_descriptor(thread, directory, place) ?: next;
  int error = read_path(thread, argument(thread, which), path);
  if (error != 0) return error;
  if (path[0] == 0 && (flags & AT_EMPTY_PATH)) return take_descriptor(thread, directory, place) ?: next;
  return locate(thread, directory, path, way_of_lookup(thread, call.how, flags, next), place) ?: next;
}

/* Runs and answers the call. Returns whether it has succeeded. A second name has as many arguments as the first. */
static bool run_at(struct thread *thread, const struct place *place, int next, const struct place *second) {
  if (!before_path_call(thread, place->real, second == NULL ? NULL : second->real)) return false;
  struct call call = thread->call;
  if (!place->is_native) call.arguments[next - 1] = put_in_scratch(thread, 0, place->real);
  if (second != NULL) call.arguments[2 * next - 1] = put_in_scratch(thread, PATH_MAX, second->real);
  long result = run_instead(thread, call);
  answer(thread, result);
  after_path_call(thread, result);
  return result >= 0;
}

static void use_file(struct thread *thread, const struct place *place, int next) {
  if (!place->is_native) run_at(thread, place, next, NULL);
}

static void open_file(struct thread *thread, const struct place *place, int next) {
  int flags = open_flags(thread, next);
  enum origin origin = origin_of_file(place->real);
  if (origin == MOVABLE || origin == INSTALLED) note_opened(thread, place->real);
  if (origin != OF_TRIAL && !(flags & (O_CREAT | O_TRUNC))) return use_file(thread, place, next);
  bool is_new = (flags & O_CREAT) && access(place->real, F_OK) != 0;
  if (!run_at(thread, place, next, NULL)) return;
  if (is_new) note_created(place->real);
  else if (flags & O_TRUNC) note_modified(place);
}

static void add_name(struct thread *thread, const struct place *place, int next) {
  if (run_at(thread, place, next, NULL)) note_created(place->real);
}

static void remove_name(struct thread *thread, const struct place *place, int next) {
  if (run_at(thread, place, next, NULL)) note_folder_changed(place->real);
}

static void resize_file(struct thread *thread, const struct place *place, int next) {
  if (run_at(thread, place, next, NULL)) note_modified(place);
}

static void link_or_rename(struct thread *thread, const struct place *place, int next) {
  struct place second;
  bool is_link = call_number(thread) == SYS_link || call_number(thread) == SYS_linkat;
  int error = locate_argument(thread, (struct path_call){NULL, next == 1 ? PATH : AT, CHANGES, 0, next}, &second);
  if (error < 0) return answer(thread, error);
  // Whether the trial's files share a device with the project depends on the host.
  bool is_named = place->descriptor == AT_FDCWD;
  if (is_named && (origin_of_file(place->real) == OF_TRIAL) != (origin_of_file(second.real) == OF_TRIAL))
    return answer(thread, -EXDEV);
  if (!run_at(thread, place, next, &second)) return;
  if (!is_link) note_folder_changed(place->real);
  note_folder_changed(second.real);
}

static void set_times(struct thread *thread, const struct place *place, int next) {
  struct timespec times[2] = {{0, UTIME_NOW}, {0, UTIME_NOW}};
  long given[4], unit_ns = call_number(thread) == SYS_utimensat ? 1 : US;
  bool has_seconds_only = call_number(thread) == SYS_utime;
  if (read_memory(thread, argument(thread, next), given, has_seconds_only ? sizeof given / 2 : sizeof given))
    for (int at = 0; at < 2; at++) {
      times[at].tv_sec = given[has_seconds_only ? at : 2 * at];
      times[at].tv_nsec = has_seconds_only ? 0 : given[2 * at + 1] * unit_ns;
    }
  if (run_at(thread, place, next, NULL)) note_times(place, times);
}

static const struct path_call PATH_CALLS[] = {
    [SYS_open] = {open_file, PATH, 0, 0, 0},
    [SYS_openat] = {open_file, AT, 0, 0, 0},
    [SYS_creat] = {open_file, PATH, CHANGES | FOLLOWS, 0, 0},
    [SYS_execve] = {execute, PATH, FOLLOWS, 0, 0},
    [SYS_execveat] = {execute, AT, FOLLOWS, 4, 0},
    [SYS_access] = {use_file, PATH, FOLLOWS, 0, 0},
    [SYS_faccessat] = {use_file, AT, FOLLOWS, 0, 0},
    [SYS_faccessat2] = {use_file, AT, FOLLOWS, 3, 0},
    [SYS_chdir] = {use_file, PATH, FOLLOWS, 0, 0},
    [SYS_inotify_add_watch] = {use_file, PATH, 0, 0, 1},

    [SYS_stat] = {tell_status, PATH, FOLLOWS, 0, 0},
    [SYS_lstat] = {tell_status, PATH, 0, 0, 0},
    [SYS_fstat] = {tell_status, OPEN, 0, 0, 0},
    [SYS_newfstatat] = {tell_status, AT, FOLLOWS, 3, 0},
    [SYS_statx] = {tell_status, AT, FOLLOWS, 2, 0},
    [SYS_statfs] = {tell_file_system, PATH, FOLLOWS, 0, 0},
    [SYS_fstatfs] = {tell_file_system, OPEN, 0, 0, 0},
    [SYS_readlink] = {tell_link, PATH, 0, 0, 0},
    [SYS_readlinkat] = {tell_link, AT, 0, 0, 0},

    [SYS_mkdir] = {add_name, PATH, CHANGES, 0, 0},
    [SYS_mkdirat] = {add_name, AT, CHANGES, 0, 0},
    [SYS_symlink] = {add_name, PATH, CHANGES, 0, 1},
    [SYS_symlinkat] = {add_name, AT, CHANGES, 0, 1},
    [SYS_rmdir] = {remove_name, PATH, CHANGES, 0, 0},
    [SYS_unlink] = {remove_name, PATH, CHANGES, 0, 0},
    [SYS_unlinkat] = {remove_name, AT, CHANGES, 0, 0},
    [SYS_rename] = {link_or_rename, PATH, CHANGES, 0, 0},
    [SYS_renameat] = {link_or_rename, AT, CHANGES, 0, 0},
    [SYS_renameat2] = {link_or_rename, AT, CHANGES, 0, 0},
    [SYS_link] = {link_or_rename, PATH, 0, 0, 0},
    [SYS_linkat] = {link_or_rename, AT, 0, 4, 0},
    [SYS_truncate] = {resize_file, PATH, CHANGES | FOLLOWS, 0, 0},

    [SYS_chmod] = {use_file, PATH, FOLLOWS, 0, 0},
    [SYS_fchmodat] = {use_file, AT, FOLLOWS, 0, 0},
    [SYS_chown] = {change_owner, PATH, FOLLOWS, 0, 0},
    [SYS_lchown] = {change_owner, PATH, 0, 0, 0},
    [SYS_fchown] = {change_owner, OPEN, 0, 0, 0},
    [SYS_fchownat] = {change_owner, AT, FOLLOWS, 4, 0},
    [SYS_utime] = {set_times, PATH, FOLLOWS, 0, 0},
    [SYS_utimes] = {set_times, PATH, FOLLOWS, 0, 0},
    [SYS_futimesat] = {set_times, AT, FOLLOWS, 0, 0},
    [SYS_utimensat] = {set_times, AT, FOLLOWS, 3, 0},
};

/* Only some file systems have extended attributes, so ours has none. */
static void lack_attributes(struct thread *thread) { answer(thread, -ENOTSUP); }

static handler *const OTHER_CALLS[] = {
    [SYS_getcwd] = on_getcwd,
    [SYS_getdents] = refuse_call,
    [SYS_getdents64] = on_getdents,
    [SYS_setxattr... SYS_fremovexattr] = lack_attributes,

    [SYS_getuid] = on_get_user,
    [SYS_geteuid] = on_get_user,
    [SYS_getgid] = on_get_user,
    [SYS_getegid] = on_get_user,
    [SYS_setfsuid] = on_get_user,
    [SYS_setfsgid] = on_get_user,
    [SYS_getresuid] = on_get_users,
    [SYS_getresgid] = on_get_users,
    [SYS_setuid] = on_set_user,
    [SYS_setgid] = on_set_user,
    [SYS_setreuid] = on_set_user,
    [SYS_setregid] = on_set_user,
    [SYS_setresuid] = on_set_user,
    [SYS_setresgid] = on_set_user,
    [SYS_getgroups] = on_groups,
    [SYS_setgroups] = on_groups,
    [SYS_capget] = on_capget,
    [SYS_getrlimit] = on_limit,
    [SYS_setrlimit] = on_limit,
    [SYS_prlimit64] = on_limit,
    [SYS_uname] = on_uname,
};

static bool has_path(size_t number) { return number < COUNT_OF(PATH_CALLS) && PATH_CALLS[number].handle != NULL; }
static bool is_other(size_t number) { return number < COUNT_OF(OTHER_CALLS) && OTHER_CALLS[number] != NULL; }

/* For the filter. Returns their count. */
size_t list_machine_calls(int numbers[]) {
  size_t count = 0;
  for (size_t number = 0; number < MAX(COUNT_OF(PATH_CALLS), COUNT_OF(OTHER_CALLS)); number++)
    if (has_path(number) || is_other(number)) numbers[count++] = number;
  return count;
}

static bool changes_content(long number) {
  return number == SYS_write || number == SYS_writev || number == SYS_pwrite64 || number == SYS_pwritev ||
         number == SYS_pwritev2 || number == SYS_ftruncate || number == SYS_fallocate;
}

/* Returns false if the call is left to other handlers. */
bool handle_machine_call(struct thread *thread) {
  long number = call_number(thread);
  struct place place;
  if (changes_content(number) && copy_of(thread->process, argument(thread, 0)).type == S_IFREG) {
    take_descriptor(thread, argument(thread, 0), &place);
    note_modified(&place);
  } else if (has_path(number)) {
    int next = locate_argument(thread, PATH_CALLS[number], &place);
    if (next < 0) answer(thread, next);
    else PATH_CALLS[number].handle(thread, &place, next);
  } else if (is_other(number)) OTHER_CALLS[number](thread);
  return has_path(number) || is_other(number);
}

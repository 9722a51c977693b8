/*
 * Dispatches the system calls through which a server sees its virtual file system and user. For a call with a path, it
 * resolves the virtual path (lookup.c), and passes the result to the handler in PATH_CALLS. Most handlers let the
 * kernel run the call with the real path, which they put into scratch memory in the tracee. `next_arg` is always the
 * index of the argument after the path.
 */

#include "../tracer.h"
#include "../disk/disk.h"
#include "files.h"

#include <sys/inotify.h>

/* How a call names a file: by a path, by a folder's descriptor and a path, or by a descriptor. */
enum form { PATH = 1, AT, FD };

struct path_call {
  path_handler *handle;
  enum form form;
  int lookup_flags;
  /* The index of the argument with flags such as AT_SYMLINK_NOFOLLOW, or 0; and of the first that names the file. */
  int flags_arg, first_arg;
};

uint64_t put_in_scratch(const struct thread *thread, size_t offset, const char *text) {
  write_memory(thread, SCRATCH_ADDRESS + offset, text, strlen(text) + 1);
  return SCRATCH_ADDRESS + offset;
}

static int open_flags(const struct thread *thread, int next_arg) {
  return call_number(thread) == SYS_creat ? O_CREAT | O_WRONLY | O_TRUNC : argument(thread, next_arg);
}

static int choose_lookup_flags(const struct thread *thread, int lookup_flags, int flags, int next_arg) {
  switch (call_number(thread)) {
  case SYS_open:
  case SYS_openat:
    flags = open_flags(thread, next_arg);
    if (flags & O_CREAT) return flags & (O_NOFOLLOW | O_EXCL) ? LOOKUP_MODIFY : LOOKUP_MODIFY | LOOKUP_FOLLOW;
    return (flags & O_NOFOLLOW ? 0 : LOOKUP_FOLLOW) | (flags & O_ACCMODE ? LOOKUP_MODIFY : 0);
  case SYS_inotify_add_watch: return argument(thread, next_arg) & IN_DONT_FOLLOW ? 0 : LOOKUP_FOLLOW;
  default:
    return flags & AT_SYMLINK_NOFOLLOW ? lookup_flags & ~LOOKUP_FOLLOW
           : flags & AT_SYMLINK_FOLLOW ? lookup_flags | LOOKUP_FOLLOW
                                       : lookup_flags;
  }
}

/* Returns the number of the argument after the name, or an error. */
static int resolve_argument(const struct thread *thread, struct path_call call, struct resolved_path *resolved) {
  char path[PATH_MAX];
  int arg_index = call.first_arg + (call.form == AT), next_arg = arg_index + 1,
      flags = call.flags_arg ? argument(thread, call.flags_arg) : 0;
  int directory = call.form == PATH ? AT_FDCWD : (int)argument(thread, call.first_arg);
  bool may_be_null = (flags & AT_EMPTY_PATH) || call_number(thread) == SYS_utimensat;
  if (call.form == FD || (may_be_null && argument(thread, arg_index) == 0))
    return wrap_descriptor(thread, directory, resolved) ?: next_arg;
  int error = read_path(thread, argument(thread, arg_index), path);
  if (error != 0) return error;
  if (path[0] == 0 && (flags & AT_EMPTY_PATH)) return wrap_descriptor(thread, directory, resolved) ?: next_arg;
  int lookup_flags = choose_lookup_flags(thread, call.lookup_flags, flags, next_arg);
  return resolve_path(thread, directory, path, lookup_flags, resolved) ?: next_arg;
}

/* Runs and answers the call. Returns whether it has succeeded. A second name has as many arguments as the first. */
static bool run_with_real_path(struct thread *thread, const struct resolved_path *resolved, int next_arg,
                               const struct resolved_path *second) {
  if (!before_path_call(thread, resolved->real_path, second == NULL ? NULL : second->real_path)) return false;
  struct call call = thread->call;
  if (!resolved->is_native) call.arguments[next_arg - 1] = put_in_scratch(thread, 0, resolved->real_path);
  if (second != NULL) call.arguments[2 * next_arg - 1] = put_in_scratch(thread, PATH_MAX, second->real_path);
  long result = run_substitute(thread, call);
  answer_call(thread, result);
  after_path_call(thread, result);
  return result >= 0;
}

static void forward_call(struct thread *thread, const struct resolved_path *resolved, int next_arg) {
  // A native path needs no translation, so the kernel can run the call unchanged.
  if (!resolved->is_native) run_with_real_path(thread, resolved, next_arg, NULL);
}

static void open_file(struct thread *thread, const struct resolved_path *resolved, int next_arg) {
  int flags = open_flags(thread, next_arg);
  enum origin origin = origin_of_file(resolved->real_path);
  if (origin == ORIGIN_PROJECT || origin == ORIGIN_INSTALLED) note_opened(thread, resolved->real_path);
  if (origin != ORIGIN_TRIAL && !(flags & (O_CREAT | O_TRUNC))) return forward_call(thread, resolved, next_arg);
  bool is_new = (flags & O_CREAT) && access(resolved->real_path, F_OK) != 0;
  if (!run_with_real_path(thread, resolved, next_arg, NULL)) return;
  if (is_new) note_created(resolved->real_path);
  else if (flags & O_TRUNC) note_modified(resolved);
}

static void create_entry(struct thread *thread, const struct resolved_path *resolved, int next_arg) {
  if (run_with_real_path(thread, resolved, next_arg, NULL)) note_created(resolved->real_path);
}

static void remove_entry(struct thread *thread, const struct resolved_path *resolved, int next_arg) {
  if (run_with_real_path(thread, resolved, next_arg, NULL)) note_folder_changed(resolved->real_path);
}

static void resize_file(struct thread *thread, const struct resolved_path *resolved, int next_arg) {
  if (run_with_real_path(thread, resolved, next_arg, NULL)) note_modified(resolved);
}

static void link_or_rename(struct thread *thread, const struct resolved_path *resolved, int next_arg) {
  struct resolved_path second;
  bool is_link = call_number(thread) == SYS_link || call_number(thread) == SYS_linkat;
  int error = resolve_argument(thread, (struct path_call){NULL, next_arg == 1 ? PATH : AT, LOOKUP_MODIFY, 0, next_arg},
                               &second);
  if (error < 0) return answer_call(thread, error);
  // The trial's folder shares a device with other files only on some hosts, so crossing between them always fails.
  bool is_named = resolved->descriptor == AT_FDCWD;
  bool is_source_in_trial = origin_of_file(resolved->real_path) == ORIGIN_TRIAL;
  bool is_target_in_trial = origin_of_file(second.real_path) == ORIGIN_TRIAL;
  if (is_named && is_source_in_trial != is_target_in_trial)
    return refuse_call(thread, EXDEV, "between the trial's files and the host's");
  if (!run_with_real_path(thread, resolved, next_arg, &second)) return;
  if (!is_link) note_folder_changed(resolved->real_path);
  note_folder_changed(second.real_path);
  note_status_changed(second.real_path);
}

static void set_times(struct thread *thread, const struct resolved_path *resolved, int next_arg) {
  struct timespec times[2] = {{0, UTIME_NOW}, {0, UTIME_NOW}};
  long given[4], unit_ns = call_number(thread) == SYS_utimensat ? NS : US;
  bool has_seconds_only = call_number(thread) == SYS_utime;
  if (read_memory(thread, argument(thread, next_arg), given, has_seconds_only ? sizeof given / 2 : sizeof given))
    for (int i = 0; i < 2; i++) {
      times[i].tv_sec = given[has_seconds_only ? i : 2 * i];
      times[i].tv_nsec = has_seconds_only ? 0 : given[2 * i + 1] * unit_ns;
    }
  if (run_with_real_path(thread, resolved, next_arg, NULL)) note_times(resolved, times);
}

static const struct path_call PATH_CALLS[] = {
    [SYS_open] = {open_file, PATH, 0, 0, 0},
    [SYS_openat] = {open_file, AT, 0, 0, 0},
    [SYS_creat] = {open_file, PATH, LOOKUP_MODIFY | LOOKUP_FOLLOW, 0, 0},
    [SYS_execve] = {execute_program, PATH, LOOKUP_FOLLOW, 0, 0},
    [SYS_execveat] = {execute_program, AT, LOOKUP_FOLLOW, 4, 0},
    [SYS_access] = {forward_call, PATH, LOOKUP_FOLLOW, 0, 0},
    [SYS_faccessat] = {forward_call, AT, LOOKUP_FOLLOW, 0, 0},
    [SYS_faccessat2] = {forward_call, AT, LOOKUP_FOLLOW, 3, 0},
    [SYS_chdir] = {forward_call, PATH, LOOKUP_FOLLOW, 0, 0},
    [SYS_inotify_add_watch] = {forward_call, PATH, 0, 0, 1},

    [SYS_stat] = {on_stat, PATH, LOOKUP_FOLLOW, 0, 0},
    [SYS_lstat] = {on_stat, PATH, 0, 0, 0},
    [SYS_fstat] = {on_stat, FD, 0, 0, 0},
    [SYS_newfstatat] = {on_stat, AT, LOOKUP_FOLLOW, 3, 0},
    [SYS_statx] = {on_stat, AT, LOOKUP_FOLLOW, 2, 0},
    [SYS_statfs] = {on_statfs, PATH, LOOKUP_FOLLOW, 0, 0},
    [SYS_fstatfs] = {on_statfs, FD, 0, 0, 0},
    [SYS_readlink] = {on_readlink, PATH, 0, 0, 0},
    [SYS_readlinkat] = {on_readlink, AT, 0, 0, 0},

    [SYS_mkdir] = {create_entry, PATH, LOOKUP_MODIFY, 0, 0},
    [SYS_mkdirat] = {create_entry, AT, LOOKUP_MODIFY, 0, 0},
    [SYS_symlink] = {create_entry, PATH, LOOKUP_MODIFY, 0, 1},
    [SYS_symlinkat] = {create_entry, AT, LOOKUP_MODIFY, 0, 1},
    [SYS_rmdir] = {remove_entry, PATH, LOOKUP_MODIFY, 0, 0},
    [SYS_unlink] = {remove_entry, PATH, LOOKUP_MODIFY, 0, 0},
    [SYS_unlinkat] = {remove_entry, AT, LOOKUP_MODIFY, 0, 0},
    [SYS_rename] = {link_or_rename, PATH, LOOKUP_MODIFY, 0, 0},
    [SYS_renameat] = {link_or_rename, AT, LOOKUP_MODIFY, 0, 0},
    [SYS_renameat2] = {link_or_rename, AT, LOOKUP_MODIFY, 0, 0},
    [SYS_link] = {link_or_rename, PATH, 0, 0, 0},
    [SYS_linkat] = {link_or_rename, AT, 0, 4, 0},
    [SYS_truncate] = {resize_file, PATH, LOOKUP_MODIFY | LOOKUP_FOLLOW, 0, 0},

    [SYS_chmod] = {forward_call, PATH, LOOKUP_FOLLOW, 0, 0},
    [SYS_fchmodat] = {forward_call, AT, LOOKUP_FOLLOW, 0, 0},
    [SYS_chown] = {on_chown, PATH, LOOKUP_FOLLOW, 0, 0},
    [SYS_lchown] = {on_chown, PATH, 0, 0, 0},
    [SYS_fchown] = {on_chown, FD, 0, 0, 0},
    [SYS_fchownat] = {on_chown, AT, LOOKUP_FOLLOW, 4, 0},
    [SYS_utime] = {set_times, PATH, LOOKUP_FOLLOW, 0, 0},
    [SYS_utimes] = {set_times, PATH, LOOKUP_FOLLOW, 0, 0},
    [SYS_futimesat] = {set_times, AT, LOOKUP_FOLLOW, 0, 0},
    [SYS_utimensat] = {set_times, AT, LOOKUP_FOLLOW, 3, 0},
};

/* Only some file systems have extended attributes, so ours has none. */
static void reject_xattr(struct thread *thread) { refuse_call(thread, ENOTSUP, ""); }

static handler *const OTHER_CALLS[] = {
    [SYS_getcwd] = on_getcwd,
    [SYS_getdents] = abort_unhandled_call,
    [SYS_getdents64] = on_getdents,
    [SYS_setxattr... SYS_fremovexattr] = reject_xattr,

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
static bool is_other_call(size_t number) { return number < COUNT_OF(OTHER_CALLS) && OTHER_CALLS[number] != NULL; }

/* Lists the calls of both tables, at which the seccomp filter must stop. Returns their count. */
size_t list_machine_calls(int numbers[]) {
  size_t count = 0;
  for (size_t number = 0; number < MAX(COUNT_OF(PATH_CALLS), COUNT_OF(OTHER_CALLS)); number++)
    if (has_path(number) || is_other_call(number)) numbers[count++] = number;
  return count;
}

static bool is_write_call(long number) {
  return number == SYS_write || number == SYS_writev || number == SYS_pwrite64 || number == SYS_pwritev ||
         number == SYS_pwritev2 || number == SYS_ftruncate || number == SYS_fallocate;
}

/* Returns false if the call is left to other handlers. */
bool handle_machine_call(struct thread *thread) {
  long number = call_number(thread);
  struct resolved_path resolved;
  if (is_write_call(number) && get_fd_copy(thread->process, argument(thread, 0)).type == S_IFREG) {
    wrap_descriptor(thread, argument(thread, 0), &resolved);
    note_modified(&resolved);
  } else if (has_path(number)) {
    resolved.real_path[0] = 0;
    int next_arg = resolve_argument(thread, PATH_CALLS[number], &resolved);
    if (next_arg == -ENOENT) record_missing_file(thread, resolved.real_path);
    if (next_arg < 0) answer_call(thread, next_arg);
    else PATH_CALLS[number].handle(thread, &resolved, next_arg);
  } else if (is_other_call(number)) OTHER_CALLS[number](thread);
  return has_path(number) || is_other_call(number);
}

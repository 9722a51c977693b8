/*
 * Emulates stat, statfs, readlink, getcwd and chown for servers, from virtual paths and metadata (inodes.c). Answering
 * them here takes one ptrace stop, whereas correcting the kernel's answer would take two. `next_arg` is the index of
 * the argument after the path.
 */

#include "../tracer.h"
#include "../disk/disk.h"
#include "files.h"

#include <linux/magic.h>
#include <sys/statfs.h>
#include <sys/sysmacros.h>

static struct timespec as_timespec(struct statx_timestamp time) { return (struct timespec){time.tv_sec, time.tv_nsec}; }

void on_stat(struct thread *thread, const struct resolved_path *resolved, int next_arg) {
  struct statx reported;
  char target[PATH_MAX];
  int error = get_virtual_statx(resolved, &reported);
  if (error != 0) return answer_call(thread, error);
  if (S_ISLNK(reported.stx_mode) && read_link(thread, resolved, target) == 0) reported.stx_size = strlen(target);
  if (call_number(thread) == SYS_statx) return answer_with_data(thread, next_arg + 2, &reported, sizeof reported);
  struct stat status = {.st_dev = makedev(reported.stx_dev_major, reported.stx_dev_minor),
                        .st_ino = reported.stx_ino,
                        .st_mode = reported.stx_mode,
                        .st_nlink = reported.stx_nlink,
                        .st_uid = reported.stx_uid,
                        .st_gid = reported.stx_gid,
                        .st_rdev = makedev(reported.stx_rdev_major, reported.stx_rdev_minor),
                        .st_size = reported.stx_size,
                        .st_blksize = reported.stx_blksize,
                        .st_blocks = reported.stx_blocks,
                        .st_atim = as_timespec(reported.stx_atime),
                        .st_mtim = as_timespec(reported.stx_mtime),
                        .st_ctim = as_timespec(reported.stx_ctime)};
  answer_with_data(thread, next_arg, &status, sizeof status);
}

/* A disk of 64 GB that is half full. */
void on_statfs(struct thread *thread, const struct resolved_path *resolved, int next_arg) {
  enum { BLOCKS = 1 << 24, FILES = 1 << 22, HAS_FLAGS = 0x20 };
  struct resolved_path named;
  if (call_number(thread) == SYS_fstatfs && resolve_descriptor(thread, argument(thread, 0), &named) == 0)
    resolved = &named;
  struct statfs reported = {.f_type = EXT4_SUPER_MAGIC,
                            .f_bsize = PAGE_BYTES,
                            .f_frsize = PAGE_BYTES,
                            .f_blocks = BLOCKS,
                            .f_files = FILES,
                            .f_ffree = FILES / 2,
                            .f_namelen = NAME_MAX,
                            .f_flags = HAS_FLAGS};
  reported.f_bfree = reported.f_bavail = is_disk_full(resolved->real_path) ? 0 : BLOCKS / 2;
  if (strip_folder(resolved->virtual_path, "/proc")) reported.f_type = PROC_SUPER_MAGIC;
  if (strip_folder(resolved->virtual_path, "/dev/shm")) reported.f_type = TMPFS_MAGIC;
  answer_with_data(thread, next_arg, &reported, sizeof reported);
}

static void answer_text(struct thread *thread, int arg_index, const char *text, long length) {
  answer_call(thread, write_memory(thread, argument(thread, arg_index), text, length) ? length : -EFAULT);
}

void on_readlink(struct thread *thread, const struct resolved_path *resolved, int next_arg) {
  char target[PATH_MAX];
  int capacity = argument(thread, next_arg + 1), error = capacity <= 0 ? -EINVAL : read_link(thread, resolved, target);
  if (error != 0) answer_call(thread, error);
  else answer_text(thread, next_arg, target, MIN((int)strlen(target), capacity));
}

void on_getcwd(struct thread *thread) {
  struct resolved_path resolved;
  if (resolve_descriptor(thread, AT_FDCWD, &resolved) != 0 || access(resolved.real_path, F_OK) != 0)
    return answer_call(thread, -ENOENT);
  if (strlen(resolved.virtual_path) >= argument(thread, 1)) return answer_call(thread, -ERANGE);
  answer_text(thread, 0, resolved.virtual_path, strlen(resolved.virtual_path) + 1);
}

/* An ordinary user can give a file only to itself. */
void on_chown(struct thread *thread, const struct resolved_path *resolved, int next_arg) {
  struct statx reported;
  int error = get_virtual_statx(resolved, &reported);
  for (int arg_index = next_arg; error == 0 && arg_index <= next_arg + 1; arg_index++) {
    int id = argument(thread, arg_index);
    if (id != -1 && (id != USER_ID || reported.stx_uid != USER_ID))
      error = note_refusal(thread, EPERM, "with another owner");
  }
  answer_call(thread, error);
}

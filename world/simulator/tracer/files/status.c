/* Calls that only ask about a file. We answer them ourselves, which takes one stop and not two. */

#include "../supervisor.h"
#include "../disk/disk.h"
#include "files.h"

#include <linux/magic.h>
#include <sys/statfs.h>
#include <sys/sysmacros.h>

static struct timespec as_timespec(struct statx_timestamp time) { return (struct timespec){time.tv_sec, time.tv_nsec}; }

void tell_status(struct thread *thread, const struct place *place, int next) {
  struct statx shown;
  char target[PATH_MAX];
  int error = shown_status(place, &shown);
  if (error != 0) return answer(thread, error);
  if (S_ISLNK(shown.stx_mode) && read_link(thread, place, target) == 0) shown.stx_size = strlen(target);
  if (call_number(thread) == SYS_statx) return answer_with(thread, next + 2, &shown, sizeof shown);
  struct stat status = {.st_dev = makedev(shown.stx_dev_major, shown.stx_dev_minor),
                        .st_ino = shown.stx_ino,
                        .st_mode = shown.stx_mode,
                        .st_nlink = shown.stx_nlink,
                        .st_uid = shown.stx_uid,
                        .st_gid = shown.stx_gid,
                        .st_rdev = makedev(shown.stx_rdev_major, shown.stx_rdev_minor),
                        .st_size = shown.stx_size,
                        .st_blksize = shown.stx_blksize,
                        .st_blocks = shown.stx_blocks,
                        .st_atim = as_timespec(shown.stx_atime),
                        .st_mtim = as_timespec(shown.stx_mtime),
                        .st_ctim = as_timespec(shown.stx_ctime)};
  answer_with(thread, next, &status, sizeof status);
}

/* A disk of 64 GB that is half full. */
void tell_file_system(struct thread *thread, const struct place *place, int next) {
  enum { BLOCKS = 1 << 24, FILES = 1 << 22, HAS_FLAGS = 0x20 };
  struct place named;
  if (call_number(thread) == SYS_fstatfs && locate_descriptor(thread, argument(thread, 0), &named) == 0) place = &named;
  struct statfs shown = {.f_type = EXT4_SUPER_MAGIC,
                         .f_bsize = PAGE_BYTES,
                         .f_frsize = PAGE_BYTES,
                         .f_blocks = BLOCKS,
                         .f_files = FILES,
                         .f_ffree = FILES / 2,
                         .f_namelen = NAME_MAX,
                         .f_flags = HAS_FLAGS};
  shown.f_bfree = shown.f_bavail = is_disk_full(place->real) ? 0 : BLOCKS / 2;
  if (below(place->shown, "/proc")) shown.f_type = PROC_SUPER_MAGIC;
  if (below(place->shown, "/dev/shm")) shown.f_type = TMPFS_MAGIC;
  answer_with(thread, next, &shown, sizeof shown);
}

static void answer_text(struct thread *thread, int which, const char *text, long length) {
  answer(thread, write_memory(thread, argument(thread, which), text, length) ? length : -EFAULT);
}

void tell_link(struct thread *thread, const struct place *place, int next) {
  char target[PATH_MAX];
  int room = argument(thread, next + 1), error = room <= 0 ? -EINVAL : read_link(thread, place, target);
  if (error != 0) answer(thread, error);
  else answer_text(thread, next, target, MIN((int)strlen(target), room));
}

void on_getcwd(struct thread *thread) {
  struct place place;
  if (locate_descriptor(thread, AT_FDCWD, &place) != 0 || access(place.real, F_OK) != 0) return answer(thread, -ENOENT);
  if (strlen(place.shown) >= argument(thread, 1)) return answer(thread, -ERANGE);
  answer_text(thread, 0, place.shown, strlen(place.shown) + 1);
}

/* An ordinary user can give a file only to itself. */
void change_owner(struct thread *thread, const struct place *place, int next) {
  struct statx shown;
  int error = shown_status(place, &shown);
  for (int which = next; error == 0 && which <= next + 1; which++) {
    int id = argument(thread, which);
    if (id != -1 && (id != USER_ID || shown.stx_uid != USER_ID)) error = -EPERM;
  }
  answer(thread, error);
}

/* Calls that change an open file of the node's folder. */

#include "../supervisor.h"
#include "disk.h"

#include <linux/falloc.h>
#include <sys/mman.h>

#define BLOCK_BYTES 4096
/* The flags of pwritev2, which older headers lack. */
enum { WRITE_DSYNC = 2, WRITE_SYNC = 4, WRITE_APPEND = 16, WRITE_NO_APPEND = 32 };

struct open_file {
  int copy, flags;
  struct stat status;
  char path[PATH_MAX];
};

struct write {
  off_t at;
  size_t length, count;
  struct iovec parts[IOV_MAX];
};

/* Returns false unless the descriptor can write to a file in the folder. */
static bool find_file(struct thread *thread, int descriptor, struct open_file *file) {
  struct copy copy = copy_of(thread->process, descriptor);
  if (copy.type != S_IFREG || !path_of_copy(copy.descriptor, file->path)) return false;
  file->copy = copy.descriptor;
  file->flags = fcntl(file->copy, F_GETFL);
  return *file->path != 0 && (file->flags & O_ACCMODE) != O_RDONLY && fstat(file->copy, &file->status) == 0;
}

/* Reserved space is really a hole, so holes count as reserved. */
static bool needs_space(const struct open_file *file, off_t end) {
  const struct written_file *known = written_file(file->status.st_ino);
  return end > roundup(MAX(file->status.st_size, known == NULL ? 0 : known->reserved_end), BLOCK_BYTES);
}

static int flags_of_write(const struct thread *thread, int flags) {
  int own = call_number(thread) == SYS_pwritev2 ? argument(thread, 5) : 0;
  if (own & WRITE_DSYNC) flags |= O_DSYNC;
  if (own & WRITE_SYNC) flags |= O_SYNC;
  if (own & WRITE_APPEND) flags |= O_APPEND;
  return own & WRITE_NO_APPEND ? flags & ~O_APPEND : flags;
}

static void load_write(const struct thread *thread, const struct open_file *file, struct write *write) {
  long number = call_number(thread);
  write->parts[0] = (struct iovec){(void *)argument(thread, 1), argument(thread, 2)};
  write->count = 1;
  if (number != SYS_write && number != SYS_pwrite64) {
    write->count = MIN(argument(thread, 2), IOV_MAX);
    read_memory(thread, argument(thread, 1), write->parts, write->count * sizeof *write->parts);
  }
  write->length = 0;
  for (size_t at = 0; at < write->count; at++) write->length += write->parts[at].iov_len;
  write->at = number == SYS_write || number == SYS_writev ? -1 : (off_t)argument(thread, 3);
  if (file->flags & O_APPEND) write->at = file->status.st_size;
  else if (write->at < 0) write->at = lseek(file->copy, 0, SEEK_CUR);
}

/* The data reaches the file after the wait, so a kill loses it. */
static bool waits(struct thread *thread, const struct open_file *file) {
  int64_t delay_ns = crash_point_delay(thread);
  if (file->flags & O_DSYNC) begin_sync(thread, WRITING, file->path, file->status.st_ino);
  else if (delay_ns > 0 || must_write_wait(thread, drive()->slowness))
    wait_for_disk(thread, WRITING, disk_time(thread, 1) + delay_ns);
  else return false;
  thread->disk_inode = file->status.st_ino;
  return true;
}

static void write_to(struct thread *thread, struct open_file *file) {
  struct write write;
  file->flags = flags_of_write(thread, file->flags);
  if (!thread->retries && waits(thread, file)) return;
  load_write(thread, file, &write);
  if (write.length == 0 || refuses_write(thread, needs_space(file, write.at + write.length))) return;
  long written = finish_call(thread);
  check_real_space(written);
  if (written <= 0) return answer(thread, written);
  note_written(file->status.st_ino);
  if (drive()->is_mounted) {
    char *data = report_with_data(FILE_WRITTEN, file->path, write.at, (file->flags & O_DIRECT) != 0, written);
    process_vm_readv(thread->tid, &(struct iovec){data, written}, 1, write.parts, write.count, 0);
  }
  if (file->flags & O_DSYNC) end_sync(thread, file->path, (file->flags & O_SYNC) != O_SYNC, written);
  else answer(thread, written);
}

void note_resized(const char *path, const struct stat *before, off_t size) {
  struct written_file *file = note_written(before->st_ino);
  file->was_emptied |= size == 0;
  if (size <= before->st_size) file->reserved_end = 0;
  report_change(FILE_MEASURED, path, before->st_size, 0);
  report_change(FILE_RESIZED, path, size, 0);
}

static long resize(const struct open_file *file, off_t size) {
  if (ftruncate(file->copy, size) != 0) return -errno;
  note_resized(file->path, &file->status, size);
  return 0;
}

static void truncate_file(struct thread *thread, struct open_file *file) {
  answer(thread, resize(file, argument(thread, 1)));
}

/* It allocates nothing. The files are in memory, where a store's large, empty logs would cost more than the trial. */
static void allocate(struct thread *thread, struct open_file *file) {
  enum { KEEP = FALLOC_FL_KEEP_SIZE, PUNCH = FALLOC_FL_PUNCH_HOLE | KEEP, ZERO = FALLOC_FL_ZERO_RANGE };
  int mode = argument(thread, 1);
  off_t at = argument(thread, 2), length = argument(thread, 3);
  if (at < 0 || length <= 0) return answer(thread, -EINVAL);
  if (mode != PUNCH && (mode & ~(KEEP | ZERO))) return answer(thread, -EOPNOTSUPP);
  if (length > INT64_MAX - at) return answer(thread, -EFBIG);
  off_t end = at + length;
  if (refuses_write(thread, mode != PUNCH && needs_space(file, end))) return;
  struct written_file *known = note_written(file->status.st_ino);
  if (mode & ~KEEP) {
    if (fallocate(file->copy, PUNCH, at, length) != 0) return answer(thread, -errno);
    report_change(FILE_PUNCHED, file->path, at, end);
  }
  if (mode != PUNCH) {
    known->reserved_end = MAX(known->reserved_end, end);
    report_change(FILE_RESERVED, file->path, at, end);
  }
  answer(thread, mode & KEEP || end <= file->status.st_size ? 0 : resize(file, end));
}

static void note_mapping(struct thread *thread) {
  struct open_file file;
  bool can_write = argument(thread, 2) & PROT_WRITE && (argument(thread, 3) & (MAP_SHARED | MAP_ANON)) == MAP_SHARED;
  if (can_write && find_file(thread, argument(thread, 4), &file)) report_change(FILE_MAPPED, file.path, 0, 0);
}

/* For a descriptor that the program has used. Closing matters only to a file that was emptied and written anew. */
void note_closed(struct copy copy) {
  char path[PATH_MAX];
  struct written_file *file = copy.type == S_IFREG && drive()->is_mounted ? written_file(copy.inode) : NULL;
  struct stat status;
  if (file == NULL || !file->was_emptied || fstat(copy.descriptor, &status) != 0 || status.st_size == 0) return;
  file->was_emptied = false;
  if (path_of_copy(copy.descriptor, path)) report_change(FILE_CLOSED, path, 0, 0);
}

static bool change_file(struct thread *thread, void change(struct thread *, struct open_file *)) {
  struct open_file file;
  if (!find_file(thread, argument(thread, 0), &file)) return false;
  change(thread, &file);
  return true;
}

/* Returns false if the call is left to its usual handler. */
bool handle_disk_call(struct thread *thread) {
  if (drive()->folder == NULL) return false;
  if (!thread->retries) thread->disk_inode = 0;
  switch (call_number(thread)) {
  case SYS_write:
  case SYS_writev:
  case SYS_pwrite64:
  case SYS_pwritev:
  case SYS_pwritev2:
    if (change_file(thread, write_to)) return true;
    note_written_elsewhere(thread);
    return false;
  case SYS_ftruncate: return change_file(thread, truncate_file);
  case SYS_fallocate: return change_file(thread, allocate);
  case SYS_fsync:
  case SYS_fdatasync: return sync_file(thread);
  case SYS_msync: return sync_mappings(thread);
  case SYS_sync:
  case SYS_syncfs: return sync_everything(thread);
  case SYS_mmap: note_mapping(thread); return false;
  default: return false;
  }
}

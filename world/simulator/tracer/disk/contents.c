/*
 * Handles the system calls that change an open file in a node's data folder: writes, ftruncate, fallocate and shared
 * mappings. A write may first wait for the disk or fail by an injected fault. Each change is applied to the real file
 * and reported to the simulator's disk model, which needs it to simulate a power cut.
 */

#include "../tracer.h"
#include "../files/files.h"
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

/* Returns false unless our descriptor can write to a file in the folder. */
static bool load_file(int copy, struct open_file *file) {
  if (!find_path_by_fd(copy, file->path)) return false;
  file->copy = copy;
  file->flags = fcntl(file->copy, F_GETFL);
  // An unlinked file has the empty path.
  return *file->path != 0 && (file->flags & O_ACCMODE) != O_RDONLY && fstat(file->copy, &file->status) == 0;
}

static bool find_file(struct thread *thread, int descriptor, struct open_file *file) {
  struct fd_copy copy = get_fd_copy(thread->process, descriptor);
  return copy.type == S_IFREG && copy.kind != MEMORY_FILE && load_file(copy.descriptor, file);
}

/* Whether a write up to `end` needs new blocks. Our fallocate leaves holes, so all holes count as allocated. */
static bool needs_space(const struct open_file *file, off_t end) {
  const struct written_file *written = find_written_file(file->status.st_ino);
  return end > roundup(MAX(file->status.st_size, written == NULL ? 0 : written->reserved_end), BLOCK_BYTES);
}

/* Adds the RWF_* flags of one write to the flags of its file. */
int apply_write_flags(int flags, int rwf_flags) {
  if (rwf_flags & WRITE_DSYNC) flags |= O_DSYNC;
  if (rwf_flags & WRITE_SYNC) flags |= O_SYNC;
  if (rwf_flags & WRITE_APPEND) flags |= O_APPEND;
  return rwf_flags & WRITE_NO_APPEND ? flags & ~O_APPEND : flags;
}

static void load_write(const struct thread *thread, const struct open_file *file, struct file_write *write) {
  long number = call_number(thread);
  write->parts[0] = (struct iovec){(void *)argument(thread, 1), argument(thread, 2)};
  write->count = 1;
  write->held_data = NULL;
  if (number != SYS_write && number != SYS_pwrite64) {
    write->count = MIN(argument(thread, 2), IOV_MAX);
    read_memory(thread, argument(thread, 1), write->parts, write->count * sizeof *write->parts);
  }
  write->length = 0;
  for (size_t i = 0; i < write->count; i++) write->length += write->parts[i].iov_len;
  write->offset = number == SYS_write || number == SYS_writev ? -1 : (off_t)argument(thread, 3);
  if (file->flags & O_APPEND) write->offset = file->status.st_size;
  else if (write->offset < 0) write->offset = lseek(file->copy, 0, SEEK_CUR);
}

/* Returns whether it has parked the thread. The data reaches the file only after the wait, so a kill loses it. */
static bool delay_write(struct thread *thread, const struct open_file *file) {
  int64_t delay_ns = draw_crash_point_delay(thread);
  if (file->flags & O_DSYNC) begin_sync(thread, DISK_WRITING, file->path, file->status.st_ino);
  else if (delay_ns > 0 || must_write_wait(thread, current_drive()->slowness))
    wait_for_disk(thread, DISK_WRITING, draw_disk_latency(thread, 1) + delay_ns);
  else return false;
  thread->disk_inode = file->status.st_ino;
  return true;
}

static long write_held_data(int descriptor, const struct file_write *write) {
  long written = pwrite(descriptor, write->held_data, write->length, write->offset);
  if (written < 0) return -errno;
  note_modified(&(struct resolved_path){.descriptor = descriptor});
  return written;
}

static void finish_write(struct thread *thread, const struct open_file *file, struct file_write *write) {
  if (inject_write_fault(thread, needs_space(file, write->offset + write->length))) return;
  enum crash_call call = classify_write(file->path, write->offset, write->length, file->status.st_size);
  if (check_file_crash_point(thread, CRASH_BEFORE, call, file->path)) return;
  long written = write->held_data == NULL ? run_to_syscall_stop(thread) : write_held_data(file->copy, write);
  require_host_space(written);
  if (written <= 0) {
    record_call_end(thread, -written);
    return answer_call(thread, written);
  }
  write->length = written;
  record_write_end(thread, file->path, write);
  note_written(file->status.st_ino);
  write_shadow(file->status.st_ino, write->offset, written);
  if (current_drive()->is_modelled) {
    bool is_direct = file->flags & O_DIRECT;
    char *data = report_with_data(REPORT_WRITTEN, file->path, write->offset, is_direct, written);
    copy_written_bytes(thread, write, data, written);
  }
  if (check_file_crash_point(thread, CRASH_AFTER, call, file->path)) return;
  // O_SYNC includes the bit of O_DSYNC.
  bool is_data_only = (file->flags & O_SYNC) != O_SYNC;
  if (file->flags & O_DSYNC) end_write_sync(thread, file->path, is_data_only, write);
  else answer_call(thread, written);
}

static void write_file(struct thread *thread, struct open_file *file) {
  struct file_write write;
  file->flags = apply_write_flags(file->flags, call_number(thread) == SYS_pwritev2 ? argument(thread, 5) : 0);
  load_write(thread, file, &write);
  if (!thread->is_retrying) {
    record_write_begin(thread, file->path, &write);
    if (delay_write(thread, file)) return;
  }
  if (write.length == 0) return record_call_end(thread, 0);
  finish_write(thread, file, &write);
}

/* Always fills in `write`. Returns false unless it changes a file in the folder. */
static bool load_held_write(struct held_write held, struct open_file *file, struct file_write *write) {
  *write = (struct file_write){.offset = held.offset, .length = held.length, .held_data = held.data};
  bool is_inside = load_file(held.descriptor, file);
  file->flags = apply_write_flags(fcntl(held.descriptor, F_GETFL), held.rwf_flags);
  if (file->flags & O_APPEND && fstat(held.descriptor, &file->status) == 0) write->offset = file->status.st_size;
  return is_inside && held.length > 0;
}

/* Returns whether it has parked the thread. `finish_held_write` must follow in either case. */
bool begin_held_write(struct thread *thread, struct held_write held) {
  struct open_file file;
  struct file_write write;
  if (!load_held_write(held, &file, &write)) return false;
  record_write_begin(thread, file.path, &write);
  thread->disk_inode = file.status.st_ino;
  return delay_write(thread, &file);
}

/* Answers the call, unless the node halts at a crash point. */
void finish_held_write(struct thread *thread, struct held_write held) {
  struct open_file file;
  struct file_write write;
  if (load_held_write(held, &file, &write)) return finish_write(thread, &file, &write);
  if (current_drive()->folder != NULL) note_descriptor_written_elsewhere(held.descriptor);
  long written = write_held_data(held.descriptor, &write);
  record_call_end(thread, MAX(-written, 0));
  answer_call(thread, written);
}

void note_resized(const char *path, const struct stat *before, off_t size) {
  struct written_file *file = note_written(before->st_ino);
  resize_shadow(before->st_ino);
  file->was_emptied |= size == 0;
  if (size <= before->st_size) file->reserved_end = 0;
  // From the old size, the model can tell whether it has missed writes to this file.
  report_change(REPORT_MEASURED, path, before->st_size, 0);
  report_change(REPORT_RESIZED, path, size, 0);
}

static long resize_file(const struct open_file *file, off_t size) {
  if (ftruncate(file->copy, size) != 0) return -errno;
  note_resized(file->path, &file->status, size);
  return 0;
}

static void answer_file_call(struct thread *thread, long result) {
  record_file_call_end(thread, result);
  answer_call(thread, result);
}

static void on_ftruncate(struct thread *thread, struct open_file *file) {
  record_file_call_begin(thread, (struct file_call){IO_TRUNCATE, file->path, NULL, file->status, argument(thread, 1)});
  if (check_file_crash_point(thread, CRASH_BEFORE, CRASH_AT_TRUNCATE, file->path)) return;
  answer_file_call(thread, resize_file(file, argument(thread, 1)));
  check_file_crash_point(thread, CRASH_AFTER, CRASH_AT_TRUNCATE, file->path);
}

/* It allocates nothing. The files are in memory, where a store's large, empty logs would cost more than the trial. */
static void on_fallocate(struct thread *thread, struct open_file *file) {
  enum { KEEP = FALLOC_FL_KEEP_SIZE, PUNCH = FALLOC_FL_PUNCH_HOLE | KEEP, ZERO = FALLOC_FL_ZERO_RANGE };
  int mode = argument(thread, 1);
  off_t offset = argument(thread, 2), length = argument(thread, 3);
  if (offset < 0 || length <= 0) return answer_call(thread, -EINVAL);
  if (mode != PUNCH && (mode & ~(KEEP | ZERO))) return refuse_call(thread, EOPNOTSUPP, "with a rare mode");
  if (length > INT64_MAX - offset) return answer_call(thread, -EFBIG);
  off_t end = offset + length;
  record_file_call_begin(thread, (struct file_call){IO_ALLOCATE, file->path, NULL, file->status, 0});
  if (inject_write_fault(thread, mode != PUNCH && needs_space(file, end))) return;
  if (check_file_crash_point(thread, CRASH_BEFORE, CRASH_AT_ALLOCATE, file->path)) return;
  struct written_file *written = note_written(file->status.st_ino);
  bool zeroes_range = mode & ~KEEP;
  if (zeroes_range) {
    if (fallocate(file->copy, PUNCH, offset, length) != 0) return answer_file_call(thread, -errno);
    punch_shadow(file->status.st_ino, offset, length);
    report_change(REPORT_PUNCHED, file->path, offset, end);
  }
  if (mode != PUNCH) {
    written->reserved_end = MAX(written->reserved_end, end);
    report_change(REPORT_RESERVED, file->path, offset, end);
  }
  answer_file_call(thread, mode & KEEP || end <= file->status.st_size ? 0 : resize_file(file, end));
  check_file_crash_point(thread, CRASH_AFTER, CRASH_AT_ALLOCATE, file->path);
}

static void note_mapping(struct thread *thread) {
  struct open_file file;
  bool is_shared_file = (argument(thread, 3) & (MAP_SHARED | MAP_ANON)) == MAP_SHARED;
  if (!is_shared_file || !find_file(thread, argument(thread, 4), &file)) return;
  bool is_writable = argument(thread, 2) & PROT_WRITE;
  if (is_writable) report_change(REPORT_MAPPED, file.path, 0, 0);
  // The file is open for writing, so mprotect can make the mapping writable later, without a stop.
  if (is_writable || current_drive()->is_modelled) watch_mapped_file(file.copy, file.status.st_ino, file.path);
}

/* For a descriptor that the program has used. Closing matters only to a file that was emptied and written anew. */
void note_closed(struct fd_copy copy) {
  char path[PATH_MAX];
  struct written_file *file =
      copy.type == S_IFREG && current_drive()->is_modelled ? find_written_file(copy.inode) : NULL;
  struct stat status;
  if (file == NULL || !file->was_emptied || fstat(copy.descriptor, &status) != 0 || status.st_size == 0) return;
  file->was_emptied = false;
  scan_mapped_file(copy.inode);
  if (find_path_by_fd(copy.descriptor, path)) report_change(REPORT_CLOSED, path, 0, 0);
}

static bool change_file(struct thread *thread, void change(struct thread *, struct open_file *)) {
  struct open_file file;
  if (!find_file(thread, argument(thread, 0), &file)) return false;
  change(thread, &file);
  return true;
}

/* Returns false if the call is left to its usual handler. */
bool handle_disk_call(struct thread *thread) {
  if (current_drive()->folder == NULL) return false;
  if (!thread->is_retrying) reset_disk_wait(thread);
  switch (call_number(thread)) {
  case SYS_write:
  case SYS_writev:
  case SYS_pwrite64:
  case SYS_pwritev:
  case SYS_pwritev2:
    if (change_file(thread, write_file)) return true;
    note_written_elsewhere(thread);
    return false;
  case SYS_ftruncate: return change_file(thread, on_ftruncate);
  case SYS_fallocate: return change_file(thread, on_fallocate);
  case SYS_fsync:
  case SYS_fdatasync: return sync_file(thread);
  case SYS_msync: return sync_mappings(thread);
  case SYS_sync:
  case SYS_syncfs: return sync_everything(thread);
  case SYS_mmap: note_mapping(thread); return false;
  default: return false;
  }
}

/*
 * Finds writes through shared mappings, which make no system call. Each mapped file has a shadow: a copy of what the
 * simulator's disk model knows of it. A scan compares the two, and reports the blocks that differ as written. Scans run
 * before anything can make those blocks durable, once a second, and when a program ends.
 *
 * We watch the file and not the mapping, so munmap, mremap, mprotect, fork and kills need no handling. Scans skip
 * holes, so a sparse file costs only as much as its data.
 */

#include "../tracer.h"
#include "../files/files.h"
#include "disk.h"

#include <linux/falloc.h>
#include <sys/mman.h>

#define BLOCK_BYTES 4096
#define SCAN_INTERVAL_NS SECOND

/* One of our descriptors, and our mapping of it. That is a byte longer than the file, because it cannot be empty. */
struct view {
  int descriptor;
  char *bytes;
};

struct mapped_file {
  struct mapped_file *next;
  ino_t inode;
  off_t size;
  struct view real, shadow;
  /* A scan has found writes that the file's modification time does not show yet. */
  bool has_stale_time;
};

static struct view open_view(int descriptor, int protection) {
  char *bytes = descriptor < 0 ? MAP_FAILED : mmap(NULL, 1, protection, MAP_SHARED, descriptor, 0);
  if (bytes == MAP_FAILED || madvise(bytes, 1, MADV_DONTFORK) != 0) die("watching a mapped file");
  return (struct view){descriptor, bytes};
}

static void close_view(struct view view, off_t size) {
  munmap(view.bytes, size + 1);
  close(view.descriptor);
}

/* Follows the real file's size. */
static void update_size(struct mapped_file *file) {
  off_t size = lseek(file->real.descriptor, 0, SEEK_END);
  if (size == file->size) return;
  file->real.bytes = mremap(file->real.bytes, file->size + 1, size + 1, MREMAP_MAYMOVE);
  file->shadow.bytes = mremap(file->shadow.bytes, file->size + 1, size + 1, MREMAP_MAYMOVE);
  if (file->real.bytes == MAP_FAILED || file->shadow.bytes == MAP_FAILED || ftruncate(file->shadow.descriptor, size))
    die("watching a mapped file");
  file->size = size;
}

static struct mapped_file *find_mapped_file(ino_t inode) {
  EACH(file, current_drive()->mapped_files) if (file->inode == inode) return file;
  return NULL;
}

bool is_watched(ino_t inode) { return find_mapped_file(inode) != NULL; }

/* Copies the changed blocks of a range to the shadow, and reports them if there is a path. Returns whether any were. */
static bool copy_changed_blocks(struct mapped_file *file, off_t at, off_t end, const char *path) {
  bool has_changed = false;
  update_size(file);
  end = MIN(end, file->size);
  while (at < end && (at = lseek(file->real.descriptor, at, SEEK_DATA)) >= 0) {
    off_t hole = lseek(file->real.descriptor, at, SEEK_HOLE);
    if (hole < 0) die("lseek");
    for (at -= at % BLOCK_BYTES; at < MIN(hole, end); at += BLOCK_BYTES) {
      size_t length = MIN(BLOCK_BYTES, file->size - at);
      const char *block = file->real.bytes + at;
      if (memcmp(file->shadow.bytes + at, block, length) == 0) continue;
      memcpy(file->shadow.bytes + at, block, length);
      has_changed = true;
      if (path != NULL)
        memcpy(report_with_data(REPORT_MAPPED_WRITE, path, at, current_drive()->scanned_at, length), block, length);
    }
  }
  return has_changed;
}

static void scan_range(struct mapped_file *file, off_t start, off_t end) {
  char path[PATH_MAX];
  bool is_reported = current_drive()->is_modelled && find_path_by_fd(file->real.descriptor, path) && *path != 0;
  if (!copy_changed_blocks(file, start, end, is_reported ? path : NULL)) return;
  file->has_stale_time = true;
  // A mapped file that is never synced is usually shared memory, for which no crash point should wait.
  struct written_file *written = find_written_file(file->inode);
  if (written != NULL && written->is_ever_synced) written->is_unsynced = true;
}

static void forget_mapped_file(struct mapped_file **link) {
  struct mapped_file *file = *link;
  *link = file->next;
  close_view(file->real, file->size);
  close_view(file->shadow, file->size);
  free(file);
}

void forget_mapped_files(void) {
  while (current_drive()->mapped_files != NULL) forget_mapped_file(&current_drive()->mapped_files);
  current_drive()->scanned_at = 0;
}

static void forget_deleted_files(void) {
  struct stat status;
  for (struct mapped_file **link = &current_drive()->mapped_files; *link != NULL;)
    if (fstat((*link)->real.descriptor, &status) == 0 && status.st_nlink == 0) forget_mapped_file(link);
    else link = &(*link)->next;
}

/* Call this before the program gets its mapping. */
void watch_mapped_file(int descriptor, ino_t inode, const char *path) {
  if (is_watched(inode)) return;
  forget_deleted_files();
  // A duplicate of the descriptor would share the program's offset, and keep its locks.
  char link[32];
  snprintf(link, sizeof link, "/proc/self/fd/%d", descriptor);
  int reopened = open(link, O_RDONLY | O_CLOEXEC);
  if (reopened < 0 && errno == EACCES) return report_change(REPORT_UNWATCHED, path, 0, 0);
  struct mapped_file *file = xrealloc(NULL, sizeof *file);
  *file = (struct mapped_file){.next = current_drive()->mapped_files, .inode = inode};
  file->real = open_view(reopened, PROT_READ);
  file->shadow = open_view(memfd_create("shadow", MFD_CLOEXEC), PROT_READ | PROT_WRITE);
  current_drive()->mapped_files = file;
  copy_changed_blocks(file, 0, INT64_MAX, NULL);
}

/* Only a mapping whose path is in the folder counts, because the syncs of any other are not seen. */
static bool has_shared_mapping(const struct thread *thread, ino_t inode) {
  char line[PATH_MAX + 128], path[PATH_MAX];
  snprintf(path, sizeof path, "/proc/%d/maps", thread->tid);
  FILE *maps = fopen(path, "re");
  if (maps == NULL) return false;
  bool is_found = false;
  while (!is_found && fgets(line, sizeof line, maps) != NULL) {
    unsigned long mapped_inode;
    char permissions[5], *real_path = strchr(line, '/');
    if (real_path == NULL || sscanf(line, "%*s %4s %*s %*s %lu", permissions, &mapped_inode) != 2) continue;
    is_found = mapped_inode == inode && permissions[3] == 's' && to_node_path(real_path, path);
  }
  fclose(maps);
  return is_found;
}

/* For a file that has just got its first name in the folder, such as one made with O_TMPFILE. */
void watch_if_mapped(const struct thread *thread, const char *real_path, const char *path) {
  struct stat status;
  int descriptor = open(real_path, O_PATH | O_NOFOLLOW | O_CLOEXEC);
  if (descriptor < 0) return;
  if (fstat(descriptor, &status) == 0 && S_ISREG(status.st_mode) && has_shared_mapping(thread, status.st_ino))
    watch_mapped_file(descriptor, status.st_ino, path);
  close(descriptor);
}

void scan_mapped_file(ino_t inode) {
  struct mapped_file *file = find_mapped_file(inode);
  if (file != NULL && current_drive()->is_modelled) scan_range(file, 0, INT64_MAX);
}

void scan_mapped_files(void) {
  if (!current_drive()->is_modelled) return;
  forget_deleted_files();
  EACH(file, current_drive()->mapped_files) scan_range(file, 0, INT64_MAX);
  current_drive()->scanned_at = now();
}

/* Runs before each step, so that the model knows a write's age to a second, and writes it back in time. */
void scan_mapped_files_if_due(void) {
  if (now() >= current_drive()->scanned_at + SCAN_INTERVAL_NS) scan_mapped_files();
}

/* For a sync. It also updates the modification time, at the last moment that POSIX allows. */
void flush_mapped_range(ino_t inode, off_t start, off_t end) {
  struct mapped_file *file = find_mapped_file(inode);
  if (file == NULL) return;
  scan_range(file, start, end);
  if (file->has_stale_time) note_modified(&(struct resolved_path){.descriptor = file->real.descriptor});
  file->has_stale_time = false;
}

/* The next three repeat on the shadow what a system call has just done to the file, and has reported itself. */
void write_shadow(ino_t inode, off_t offset, size_t length) {
  struct mapped_file *file = find_mapped_file(inode);
  if (file == NULL) return;
  update_size(file);
  memcpy(file->shadow.bytes + offset, file->real.bytes + offset, length);
}

void resize_shadow(ino_t inode) {
  struct mapped_file *file = find_mapped_file(inode);
  if (file != NULL) update_size(file);
}

void punch_shadow(ino_t inode, off_t offset, off_t length) {
  struct mapped_file *file = find_mapped_file(inode);
  if (file != NULL && fallocate(file->shadow.descriptor, FALLOC_FL_PUNCH_HOLE | FALLOC_FL_KEEP_SIZE, offset, length))
    die("fallocate");
}

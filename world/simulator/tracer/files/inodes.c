/*
 * Keeps virtual metadata for each file that a server uses, so that stat returns inode numbers, times, owners and sizes
 * that depend neither on the run nor on the host's file system. Entries are created on first use, in a hash table keyed
 * by the real inode.
 */

#include "../tracer.h"
#include "files.h"

#define BLOCK_BYTES 4096
#define SECTOR_BYTES 512
/* The beginning of 2024, before any trial. */
#define FIXED_TIME ((struct statx_timestamp){.tv_sec = 1704067200})
/* The trial's files are counted from 100. The numbers of others come from their paths, and fit into a double. */
#define FIRST_NUMBER 100
#define FIRST_HASHED_NUMBER (1ULL << 48)

/* MariaDB writes its log as to persistent memory, without syncs, if it lies on the device of /dev/shm. */
enum device { MAIN_DEVICE = 1, SHARED_MEMORY_DEVICE, KERNEL_DEVICE };

struct inode {
  struct inode *next;
  /* The real device and inode number, and the birth time, because a file system may reuse a number. */
  struct identity {
    uint64_t major, minor, number, born_seconds, born_ns;
  } identity;
  uint64_t number;
  enum origin origin;
  enum device device;
  struct statx_timestamp born, accessed, modified, changed;
};

static struct inode *buckets[4096];
uint64_t next_inode_number = FIRST_NUMBER;

/* FNV-1a, with its upper half folded in. */
uint64_t hash_name(const char *name) {
  uint64_t hash = 0xcbf29ce484222325;
  while (*name != 0) hash = (hash ^ (unsigned char)*name++) * 0x100000001b3;
  return hash ^ hash >> 32;
}

static struct statx_timestamp wall_time(void) {
  // Clock readings run slightly ahead of virtual time, and a file's time must not precede the latest.
  int64_t ns = program->clock->wall_origin_ns + MAX(now(), program->clock->last_wall_reading_ns);
  return (struct statx_timestamp){.tv_sec = ns / SECOND, .tv_nsec = ns % SECOND};
}

static void init_inode(struct inode *inode, const char *real_path, const struct statx *status, bool is_new) {
  char virtual_path[PATH_MAX];
  to_virtual_path(real_path, virtual_path);
  inode->origin = is_new ? ORIGIN_TRIAL : origin_of_file(real_path);
  bool is_kernel_file =
      virtual_path[0] != '/' || strip_folder(virtual_path, "/proc") || strip_folder(virtual_path, "/sys");
  inode->device = is_kernel_file                           ? KERNEL_DEVICE
                  : strip_folder(virtual_path, "/dev/shm") ? SHARED_MEMORY_DEVICE
                                                           : MAIN_DEVICE;
  inode->number = FIRST_HASHED_NUMBER + hash_name(virtual_path) % FIRST_HASHED_NUMBER;
  // Python and Java compare the times of their installed files with those in their caches.
  inode->born = inode->origin == ORIGIN_INSTALLED && S_ISREG(status->stx_mode) ? status->stx_mtime : FIXED_TIME;
  if (inode->origin == ORIGIN_TRIAL) inode->number = next_inode_number++, inode->born = wall_time();
  inode->accessed = inode->modified = inode->changed = inode->born;
}

/* The file is our descriptor, or the path if that is AT_FDCWD. */
static bool stat_real_file(int descriptor, const char *real_path, struct statx *status) {
  const char *path = descriptor == AT_FDCWD ? real_path : "";
  return statx(descriptor, path, AT_EMPTY_PATH | AT_SYMLINK_NOFOLLOW, STATX_BASIC_STATS | STATX_BTIME, status) == 0;
}

static struct identity identity_of(const struct statx *status) {
  return (struct identity){status->stx_dev_major, status->stx_dev_minor, status->stx_ino, status->stx_btime.tv_sec,
                           status->stx_btime.tv_nsec};
}

static struct inode *find_inode(const struct statx *status) {
  struct identity identity = identity_of(status);
  EACH(inode, buckets[status->stx_ino % COUNT_OF(buckets)])
    if (memcmp(&inode->identity, &identity, sizeof identity) == 0) return inode;
  return NULL;
}

/* It hides any older entry of the same identity. That one stays, because a power cut may bring its file back. */
static void insert_inode(struct inode *inode, const struct statx *status) {
  struct inode **bucket = &buckets[status->stx_ino % COUNT_OF(buckets)];
  inode->identity = identity_of(status);
  inode->next = *bucket;
  *bucket = inode;
}

/* Returns null with errno. */
static struct inode *get_inode(int descriptor, const char *real_path, struct statx *status, bool is_new) {
  if (!stat_real_file(descriptor, real_path, status)) return NULL;
  struct inode *inode = is_new ? NULL : find_inode(status);
  if (inode != NULL) return inode;
  inode = xrealloc(NULL, sizeof *inode);
  insert_inode(inode, status);
  char fd_link[32], name[PATH_MAX] = "";
  sprintf(fd_link, "/proc/self/fd/%d", descriptor);
  init_inode(inode, descriptor != AT_FDCWD && readlink(fd_link, name, sizeof name - 1) > 0 ? name : real_path, status,
             is_new);
  return inode;
}

static struct inode *find_inode_by_path(const char *real_path) {
  struct statx status;
  return stat_real_file(AT_FDCWD, real_path, &status) ? find_inode(&status) : NULL;
}

/* Returns 0 for a file that has no entry yet. */
uint64_t find_inode_number(const char *real_path) {
  const struct inode *inode = find_inode_by_path(real_path);
  return inode == NULL ? 0 : inode->number;
}

/* Gives a file that a power cut has brought back, as a new real file, the number and the times that it had. */
void restore_inode(uint64_t number, const char *real_path) {
  struct statx status;
  if (!stat_real_file(AT_FDCWD, real_path, &status)) return;
  for (size_t bucket = 0; bucket < COUNT_OF(buckets); bucket++)
    for (struct inode **link = &buckets[bucket]; *link != NULL; link = &(*link)->next) {
      struct inode *inode = *link;
      if (inode->number != number) continue;
      *link = inode->next;
      return insert_inode(inode, &status);
    }
}

/* The number is 0 for a file that has no entry yet. */
struct saved_inode save_inode(const char *real_path) {
  const struct inode *inode = find_inode_by_path(real_path);
  if (inode == NULL) return (struct saved_inode){0};
  return (struct saved_inode){
      inode->number, inode->origin, inode->device, {inode->born, inode->accessed, inode->modified, inode->changed}};
}

void load_inode(const char *real_path, const struct saved_inode *saved) {
  struct statx status;
  if (saved->number == 0 || !stat_real_file(AT_FDCWD, real_path, &status) || find_inode(&status) != NULL) return;
  struct inode *inode = xrealloc(NULL, sizeof *inode);
  *inode = (struct inode){.number = saved->number,
                          .origin = saved->origin,
                          .device = saved->device,
                          .born = saved->times[0],
                          .accessed = saved->times[1],
                          .modified = saved->times[2],
                          .changed = saved->times[3]};
  insert_inode(inode, &status);
}

/* The umask of whoever made the file must not show. */
static mode_t to_virtual_mode(mode_t mode, enum origin origin) {
  if (origin == ORIGIN_TRIAL || origin == ORIGIN_INSTALLED || S_ISLNK(mode)) return mode;
  return origin == ORIGIN_PROJECT ? mode & ~022 : (mode & S_IFMT) | (S_ISDIR(mode) ? 0555 : 0444);
}

int get_virtual_statx(const struct resolved_path *resolved, struct statx *reported) {
  struct statx real;
  const struct inode *inode = get_inode(resolved->descriptor, resolved->real_path, &real, false);
  if (inode == NULL) return -errno;
  uint64_t size = S_ISDIR(real.stx_mode) ? BLOCK_BYTES : real.stx_size;
  unsigned owner = inode->origin == ORIGIN_INSTALLED && real.stx_uid == 0 ? 0 : USER_ID;
  bool counts_links = inode->origin == ORIGIN_TRIAL && !S_ISDIR(real.stx_mode);
  *reported = (struct statx){.stx_mask = STATX_BASIC_STATS | STATX_BTIME,
                             .stx_blksize = BLOCK_BYTES,
                             .stx_nlink = counts_links ? real.stx_nlink : MIN(real.stx_nlink, 1),
                             .stx_uid = owner,
                             .stx_gid = owner,
                             .stx_mode = to_virtual_mode(real.stx_mode, inode->origin),
                             .stx_ino = inode->number,
                             .stx_size = size,
                             .stx_blocks = roundup(size, BLOCK_BYTES) / SECTOR_BYTES,
                             .stx_atime = inode->accessed,
                             .stx_btime = inode->born,
                             .stx_ctime = inode->changed,
                             .stx_mtime = inode->modified,
                             .stx_rdev_major = real.stx_rdev_major,
                             .stx_rdev_minor = real.stx_rdev_minor,
                             .stx_dev_minor = inode->device};
  return 0;
}

static void touch_file(int descriptor, const char *real_path) {
  struct inode *inode = get_inode(descriptor, real_path, &(struct statx){0}, false);
  if (inode != NULL) inode->modified = inode->changed = wall_time();
}

void note_modified(const struct resolved_path *resolved) { touch_file(resolved->descriptor, resolved->real_path); }

void note_status_changed(const char *real_path) {
  struct inode *inode = find_inode_by_path(real_path);
  if (inode != NULL) inode->changed = wall_time();
}

/* Updates the times of the parent folder, which has gained or lost this name. */
void note_folder_changed(const char *real_path) {
  char folder[PATH_MAX], *end = stpcpy(folder, real_path);
  while (end > folder && end[-1] == '/') end--;
  while (end > folder && end[-1] != '/') end--;
  *end = 0;
  if (end > folder) touch_file(AT_FDCWD, folder);
}

void note_created(const char *real_path) {
  get_inode(AT_FDCWD, real_path, &(struct statx){0}, true);
  note_folder_changed(real_path);
}

static void set_time(struct statx_timestamp *time, struct timespec to) {
  if (to.tv_nsec == UTIME_NOW) *time = wall_time();
  else if (to.tv_nsec != UTIME_OMIT) *time = (struct statx_timestamp){.tv_sec = to.tv_sec, .tv_nsec = to.tv_nsec};
}

/* The times are those of utimensat. */
void note_times(const struct resolved_path *resolved, const struct timespec times[2]) {
  struct inode *inode = get_inode(resolved->descriptor, resolved->real_path, &(struct statx){0}, false);
  if (inode == NULL) return;
  set_time(&inode->accessed, times[0]);
  set_time(&inode->modified, times[1]);
  inode->changed = wall_time();
}

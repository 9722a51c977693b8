/*
 * Lists a folder in the order of the names' hashes, as ext4 does. The descriptor's offset is the next hash, so that
 * removing a file during a listing skips no other, and dup, fork and lseek stay native.
 */

#include "../supervisor.h"
#include "files.h"

#include <dirent.h>

#define END (1 << 30)

static off_t position_of(const char *name) {
  return strcmp(name, ".") == 0 ? 0 : strcmp(name, "..") == 0 ? 1 : 2 + hash_of_name(name) % (END - 2);
}

static int by_position(const struct dirent **a, const struct dirent **b) {
  return position_of((*a)->d_name) - position_of((*b)->d_name) ?: strcmp((*a)->d_name, (*b)->d_name);
}

/* Adds nothing for a hidden file. */
static void add_entry(const struct thread *thread, struct place place, const char *name, struct bytes *entries) {
  struct statx status;
  if (enter_folder(thread, &place, name) != 0 || shown_status(&place, &status) != 0) return;
  size_t length = roundup(offsetof(struct dirent64, d_name) + strlen(name) + 1, 8);
  reserve(entries, sizeof(struct dirent64));
  struct dirent64 *entry = memset(entries->data + entries->length, 0, length);
  entry->d_ino = status.stx_ino;
  entry->d_off = position_of(name) + 1;
  entry->d_reclen = length;
  entry->d_type = IFTODT(status.stx_mode);
  strcpy(entry->d_name, name);
  entries->length += length;
}

/* Returns the next position, or an error. Names with the same hash stay together. */
static off_t list(const struct thread *thread, const struct place *folder, off_t from, struct bytes *entries) {
  struct dirent **names;
  int count = scandir(folder->real, &names, NULL, by_position);
  if (count < 0) return -errno;
  size_t room = (unsigned)argument(thread, 2), complete = 0;
  for (int at = 0; at < count; free(names[at++])) {
    off_t position = position_of(names[at]->d_name);
    if (position < from || entries->length > room) continue;
    if (position > from) from = position, complete = entries->length;
    add_entry(thread, *folder, names[at]->d_name, entries);
  }
  free(names);
  if (entries->length <= room) return END;
  entries->length = complete;
  return complete == 0 ? -EINVAL : from;
}

void on_getdents(struct thread *thread) {
  static struct bytes entries;
  struct place folder;
  struct copy copy = copy_of(thread->process, argument(thread, 0));
  off_t position = copy.type == S_IFDIR ? lseek(copy.descriptor, 0, SEEK_CUR) : -1;
  if (position >= END) return answer(thread, 0);
  // The kernel then gives the error.
  if (position < 0 || locate_descriptor(thread, argument(thread, 0), &folder) != 0) return;
  if (below(folder.shown, "/proc")) describe_all_processes(thread, &folder);
  entries.length = 0;
  position = list(thread, &folder, position, &entries);
  if (position < 0) return answer(thread, position);
  if (!write_memory(thread, argument(thread, 1), entries.data, entries.length)) return answer(thread, -EFAULT);
  lseek(copy.descriptor, position, SEEK_SET);
  answer(thread, entries.length);
}

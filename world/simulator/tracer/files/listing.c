/*
 * Emulates getdents64 for servers, so that a listing is the same on every host. Entries come in the order of their
 * names' hashes, as on ext4. The descriptor's offset is the next hash, so that removing a file during a listing skips
 * no other, and dup, fork and lseek need no emulation.
 */

#include "../tracer.h"
#include "files.h"

#include <dirent.h>

#define END_POSITION (1 << 30)

static off_t position_of(const char *name) {
  return strcmp(name, ".") == 0 ? 0 : strcmp(name, "..") == 0 ? 1 : 2 + hash_name(name) % (END_POSITION - 2);
}

static int compare_positions(const struct dirent **a, const struct dirent **b) {
  return position_of((*a)->d_name) - position_of((*b)->d_name) ?: strcmp((*a)->d_name, (*b)->d_name);
}

/* Adds nothing for a hidden file. */
static void add_entry(const struct thread *thread, struct resolved_path resolved, const char *name,
                      struct bytes *entries) {
  struct statx status;
  if (append_component(thread, &resolved, name) != 0 || get_virtual_statx(&resolved, &status) != 0) return;
  size_t length = roundup(offsetof(struct dirent64, d_name) + strlen(name) + 1, 8);
  reserve_bytes(entries, sizeof(struct dirent64));
  struct dirent64 *entry = memset(entries->data + entries->length, 0, length);
  entry->d_ino = status.stx_ino;
  entry->d_off = position_of(name) + 1;
  entry->d_reclen = length;
  entry->d_type = IFTODT(status.stx_mode);
  strcpy(entry->d_name, name);
  entries->length += length;
}

/* Returns the next position, or an error. Names with the same hash stay together. */
static off_t list_entries(const struct thread *thread, const struct resolved_path *folder, off_t from,
                          struct bytes *entries) {
  struct dirent **names;
  int count = scandir(folder->real_path, &names, NULL, compare_positions);
  if (count < 0) return -errno;
  size_t capacity = (unsigned)argument(thread, 2), complete_length = 0;
  for (int i = 0; i < count; free(names[i++])) {
    off_t position = position_of(names[i]->d_name);
    if (position < from || entries->length > capacity) continue;
    if (position > from) from = position, complete_length = entries->length;
    add_entry(thread, *folder, names[i]->d_name, entries);
  }
  free(names);
  if (entries->length <= capacity) return END_POSITION;
  entries->length = complete_length;
  return complete_length == 0 ? -EINVAL : from;
}

void on_getdents(struct thread *thread) {
  static struct bytes entries;
  struct resolved_path folder;
  struct fd_copy copy = get_fd_copy(thread->process, argument(thread, 0));
  off_t position = copy.type == S_IFDIR ? lseek(copy.descriptor, 0, SEEK_CUR) : -1;
  if (position >= END_POSITION) return answer_call(thread, 0);
  // The kernel then gives the error.
  if (position < 0 || resolve_descriptor(thread, argument(thread, 0), &folder) != 0) return;
  if (strip_folder(folder.virtual_path, "/proc")) generate_task_folders(thread, &folder);
  entries.length = 0;
  position = list_entries(thread, &folder, position, &entries);
  if (position < 0) return answer_call(thread, position);
  if (!write_memory(thread, argument(thread, 1), entries.data, entries.length)) return answer_call(thread, -EFAULT);
  lseek(copy.descriptor, position, SEEK_SET);
  answer_call(thread, entries.length);
}

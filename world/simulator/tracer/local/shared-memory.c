/*
 * Handles System V shared memory, with virtual keys and ids. Each real segment has no key, and is marked for removal at
 * once. It lasts only while the tracer or a program is attached to it, so none is left however the trial ends.
 */

#include "../tracer.h"
#include "../files/files.h"
#include "local.h"

#include <sys/mman.h>
#include <sys/shm.h>

/* A segment's id is its index. */
static struct segment {
  int key, real_id, permissions, creator_id;
  size_t size;
  /* Null once a program has removed it. */
  void *our_attachment;
} *segments;
static int segment_count;

static int create_segment(const struct thread *thread, int key, size_t size, int flags) {
  // Few machines have huge pages to spare.
  if (flags & SHM_HUGETLB) return -ENOMEM;
  int id = shmget(IPC_PRIVATE, size, 0700 | SHM_NORESERVE);
  if (id < 0) return -errno;
  void *attachment = shmat(id, NULL, SHM_RDONLY);
  shmctl(id, IPC_RMID, NULL);
  if (attachment == MAP_FAILED) return -ENOMEM;
  // A child that we have forked to launch a program must not count as attached.
  madvise(attachment, size, MADV_DONTFORK);
  segments = xrealloc(segments, (segment_count + 1) * sizeof *segments);
  segments[segment_count] = (struct segment){key, id, flags & 0777, thread->process->id, size, attachment};
  return segment_count++;
}

void on_shmget(struct thread *thread) {
  int key = argument(thread, 0), flags = argument(thread, 2);
  size_t size = argument(thread, 1);
  for (int id = 0; key != IPC_PRIVATE && id < segment_count; id++) {
    if (segments[id].key != key) continue;
    if ((flags & IPC_CREAT) && (flags & IPC_EXCL)) return answer_call(thread, -EEXIST);
    return answer_call(thread, size > segments[id].size ? -EINVAL : id);
  }
  answer_call(thread, key == IPC_PRIVATE || (flags & IPC_CREAT) ? create_segment(thread, key, size, flags) : -ENOENT);
}

/* Returns the segment that the call names, or null. Once it is destroyed, another process may have got its real id. */
static struct segment *find_segment(const struct thread *thread, struct shmid_ds *real) {
  int id = argument(thread, 0);
  if (id < 0 || id >= segment_count || shmctl(segments[id].real_id, IPC_STAT, real) != 0) return NULL;
  return real->shm_cpid == getpid() ? &segments[id] : NULL;
}

void on_shmat(struct thread *thread) {
  const struct segment *segment = find_segment(thread, &(struct shmid_ds){0});
  if (segment == NULL) return answer_call(thread, -EINVAL);
  struct call call = thread->call;
  call.arguments[0] = segment->real_id;
  answer_call(thread, run_substitute(thread, call));
}

static void answer_ipc_stat(struct thread *thread, const struct segment *segment, int attachments) {
  bool is_removed = segment->our_attachment == NULL;
  struct shmid_ds reported = {.shm_segsz = segment->size, .shm_cpid = segment->creator_id};
  reported.shm_nattch = is_removed ? attachments : attachments - 1;
  fill_ipc_perm(&reported.shm_perm, segment->key, segment->permissions | (is_removed ? SHM_DEST : 0));
  answer_with_data(thread, 2, &reported, sizeof reported);
}

void on_shmctl(struct thread *thread) {
  int command = argument(thread, 1);
  // The other commands, such as IPC_INFO and SHM_STAT, would reveal the host's segments.
  if (command > IPC_STAT && command != SHM_LOCK && command != SHM_UNLOCK) return abort_unhandled_call(thread);
  struct shmid_ds state;
  struct segment *segment = find_segment(thread, &state);
  if (segment == NULL || command < 0) return answer_call(thread, -EINVAL);
  if (command == IPC_STAT) return answer_ipc_stat(thread, segment, state.shm_nattch);
  if (command == IPC_SET) return set_ipc_permissions(thread, 2, &segment->permissions);
  if (command == IPC_RMID) {
    shmdt(segment->our_attachment);
    segment->our_attachment = NULL;
    segment->key = IPC_PRIVATE;
  }
  answer_call(thread, 0);
}

/* All programs have one user, so permissions on segments and semaphores are stored but never checked. */
void fill_ipc_perm(struct ipc_perm *reported, int key, int permissions) {
  // The key is the first field, whose name differs between C libraries.
  memcpy(reported, &key, sizeof key);
  reported->uid = reported->cuid = reported->gid = reported->cgid = USER_ID;
  reported->mode = permissions;
}

void set_ipc_permissions(struct thread *thread, int arg_index, int *permissions) {
  struct ipc_perm wanted;
  if (!read_memory(thread, argument(thread, arg_index), &wanted, sizeof wanted)) return answer_call(thread, -EFAULT);
  *permissions = wanted.mode & 0777;
  answer_call(thread, 0);
}

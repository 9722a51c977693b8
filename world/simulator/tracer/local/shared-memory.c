/*
 * System V shared memory. Keys and ids are ours. Each real segment has no key, and is marked for removal at once: it
 * lasts only while we or a program are attached to it, so none is left however the trial ends.
 */

#include "../supervisor.h"
#include "../files/files.h"
#include "local.h"

#include <sys/mman.h>
#include <sys/shm.h>

/* A segment's id is its index. */
static struct segment {
  int key, real_id, rights, creator;
  size_t size;
  /* Null once a program has removed it. */
  void *our_attachment;
} *segments;
static int segment_count;

static int create(const struct thread *thread, int key, size_t size, int flags) {
  // Few machines have huge pages to spare.
  if (flags & SHM_HUGETLB) return -ENOMEM;
  int id = shmget(IPC_PRIVATE, size, 0700 | SHM_NORESERVE);
  if (id < 0) return -errno;
  void *attachment = shmat(id, NULL, SHM_RDONLY);
  shmctl(id, IPC_RMID, NULL);
  if (attachment == MAP_FAILED) return -ENOMEM;
  // A launcher must not count as attached.
  madvise(attachment, size, MADV_DONTFORK);
  segments = resized(segments, (segment_count + 1) * sizeof *segments);
  segments[segment_count] = (struct segment){key, id, flags & 0777, thread->process->id, size, attachment};
  return segment_count++;
}

void on_shmget(struct thread *thread) {
  int key = argument(thread, 0), flags = argument(thread, 2);
  size_t size = argument(thread, 1);
  for (int id = 0; key != IPC_PRIVATE && id < segment_count; id++) {
    if (segments[id].key != key) continue;
    if ((flags & IPC_CREAT) && (flags & IPC_EXCL)) return answer(thread, -EEXIST);
    return answer(thread, size > segments[id].size ? -EINVAL : id);
  }
  answer(thread, key == IPC_PRIVATE || (flags & IPC_CREAT) ? create(thread, key, size, flags) : -ENOENT);
}

/* The one that the call names, or null. After its end, its real id may be another process's. */
static struct segment *segment_of(const struct thread *thread, struct shmid_ds *real) {
  int id = argument(thread, 0);
  if (id < 0 || id >= segment_count || shmctl(segments[id].real_id, IPC_STAT, real) != 0) return NULL;
  return real->shm_cpid == getpid() ? &segments[id] : NULL;
}

void on_shmat(struct thread *thread) {
  const struct segment *segment = segment_of(thread, &(struct shmid_ds){0});
  if (segment == NULL) return answer(thread, -EINVAL);
  struct call call = thread->call;
  call.arguments[0] = segment->real_id;
  answer(thread, run_instead(thread, call));
}

static void describe(struct thread *thread, const struct segment *segment, int attachments) {
  bool is_removed = segment->our_attachment == NULL;
  struct shmid_ds shown = {.shm_segsz = segment->size, .shm_cpid = segment->creator};
  shown.shm_nattch = is_removed ? attachments : attachments - 1;
  show_rights(&shown.shm_perm, segment->key, segment->rights | (is_removed ? SHM_DEST : 0));
  answer_with(thread, 2, &shown, sizeof shown);
}

void on_shmctl(struct thread *thread) {
  int command = argument(thread, 1);
  if (command > IPC_STAT && command != SHM_LOCK && command != SHM_UNLOCK) return refuse_call(thread);
  struct shmid_ds state;
  struct segment *segment = segment_of(thread, &state);
  if (segment == NULL || command < 0) return answer(thread, -EINVAL);
  if (command == IPC_STAT) return describe(thread, segment, state.shm_nattch);
  if (command == IPC_SET) return set_rights(thread, 2, &segment->rights);
  if (command == IPC_RMID) {
    shmdt(segment->our_attachment);
    segment->our_attachment = NULL;
    segment->key = IPC_PRIVATE;
  }
  answer(thread, 0);
}

/* All programs have one user, so the rights to segments and semaphores are only remembered. */
void show_rights(struct ipc_perm *shown, int key, int rights) {
  // It comes first, under a name that differs between C libraries.
  memcpy(shown, &key, sizeof key);
  shown->uid = shown->cuid = shown->gid = shown->cgid = USER_ID;
  shown->mode = rights;
}

void set_rights(struct thread *thread, int which, int *rights) {
  struct ipc_perm wanted;
  if (!read_memory(thread, argument(thread, which), &wanted, sizeof wanted)) return answer(thread, -EFAULT);
  *rights = wanted.mode & 0777;
  answer(thread, 0);
}

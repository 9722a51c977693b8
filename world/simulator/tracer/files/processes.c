/* The files in /proc that change. Each is written when it is looked up. A program sees only its own processes. */

#include "../supervisor.h"
#include "files.h"

#include <stdint.h>

/* Every process seems to have 64 MB. */
#define PAGES 16384

struct task {
  const struct process *process;
  int id;
  pid_t tid;
  const char *state;
  char name[32];
};

struct described {
  const char *path;
  /* Without a function, the text is fixed. */
  void (*write)(FILE *, const struct task *);
  const char *text;
};

static int parent_id(const struct task *task) {
  return task->process->parent == NULL ? OUTSIDER_ID : task->process->parent->id;
}

static void write_stat(FILE *file, const struct task *task) {
  enum { FIRST_ADDRESS = 26, STACK_ADDRESS = 28, FIELDS = 52 };
  fprintf(file, "%d (%s) %c %d %d %d 0 -1 0 0 0 0 0 0 0 0 0 20 0 %d 0 1 %d %d %lu", task->id, task->name,
          task->state[0], parent_id(task), shown_id(getpgid(task->tid)), program->first_id,
          living_threads(task->process), PAGES * PAGE_BYTES, PAGES, UINT64_MAX);
  // Some collectors of garbage find the stack here.
  char real[1024], *rest = read_proc(task->tid, "stat", real, sizeof real) ? strrchr(real, ')') : NULL;
  for (int field = 2; field <= FIELDS; field++) {
    const char *value = strsep(&rest, " ");
    if (field >= FIRST_ADDRESS) fprintf(file, " %s", field <= STACK_ADDRESS && value != NULL ? value : "0");
  }
  fputs("\n", file);
}

static void write_status(FILE *file, const struct task *task) {
  fprintf(file, "Name:\t%s\nState:\t%s\nTgid:\t%d\nPid:\t%d\nPPid:\t%d\nTracerPid:\t0\n", task->name, task->state,
          task->process->id, task->id, parent_id(task));
  fprintf(file, "Uid:\t%1$d\t%1$d\t%1$d\t%1$d\nGid:\t%1$d\t%1$d\t%1$d\t%1$d\n", USER_ID);
  fprintf(file, "VmPeak:\t%1$d kB\nVmSize:\t%1$d kB\nVmHWM:\t%1$d kB\nVmRSS:\t%1$d kB\n", PAGES * PAGE_BYTES / 1024);
  fprintf(file, "Threads:\t%d\nCpus_allowed:\tf\nMems_allowed:\t1\n", living_threads(task->process));
  fputs("voluntary_ctxt_switches:\t0\nnonvoluntary_ctxt_switches:\t0\n", file);
}

static void write_statm(FILE *file, const struct task *task) {
  fprintf(file, "%1$d %1$d 0 0 0 0 0\n", task->process->has_ended ? 0 : PAGES);
}

static void write_limits(FILE *file, const struct task *task) {
  struct rlimit limit = limit_of(task->process, RLIMIT_NOFILE);
  fprintf(file, "%-25s %-20s %-20s Units\n", "Limit", "Soft Limit", "Hard Limit");
  fprintf(file, "%-25s %-20lu %-20lu files\n", "Max open files", (unsigned long)limit.rlim_cur,
          (unsigned long)limit.rlim_max);
}

/* The C library finds the first thread's stack here. */
static void write_maps(FILE *file, const struct task *task) {
  char line[PATH_MAX], name[PATH_MAX];
  sprintf(name, "/proc/%d/maps", task->tid);
  FILE *real = fopen(name, "re");
  while (real != NULL && fgets(line, sizeof line, real) != NULL) {
    int kept = 0;
    name[0] = 0;
    sscanf(line, "%*s %*s %*s%n %*s %*s %[^\n]", &kept, name);
    to_shown(name, name);
    fprintf(file, "%.*s 00:00 %u %s\n", kept, line, name[0] == '/' ? (unsigned)hash_of_name(name) : 0, name);
  }
  if (real != NULL) fclose(real);
}

static void write_uptime(FILE *file, const struct task *task) {
  (void)task;
  fprintf(file, "%.2f 0.00\n", (double)(MONOTONIC_ORIGIN_NS + now()) / SECOND);
}

static void write_uuid(FILE *file, const struct task *task) {
  (void)task;
  for (const char *form = "xxxxxxxx-xxxx-4xxx-8xxx-xxxxxxxxxxxx\n"; *form != 0; form++)
    fputc(*form == 'x' ? "0123456789abcdef"[draw(DATA, program->data_draws++, 0) % 16] : *form, file);
}

#define MOUNTS "/dev/root / ext4 rw 0 0\nproc /proc proc rw 0 0\ntmpfs /dev/shm tmpfs rw 0 0\n"

static const struct described OF_TASK[] = {
    {"/stat", write_stat, NULL},
    {"/status", write_status, NULL},
    {"/statm", write_statm, NULL},
    {"/limits", write_limits, NULL},
    {"/maps", write_maps, NULL},
    {"/mounts", NULL, MOUNTS},
    {"/mountinfo", NULL, "1 1 0:1 / / rw - ext4 /dev/root rw\n"},
    {"/oom_score_adj", NULL, "0\n"},
    {0},
};

static const struct described OF_KERNEL[] = {
    {"/uptime", write_uptime, NULL},
    {"/sys/kernel/random/uuid", write_uuid, NULL},
    {"/mounts", NULL, MOUNTS},
    {0},
};

/* The kernel's own files are the same in every run, once the targets of links are translated. */
static const char *const NATIVE[] = {"/exe", "/cwd", "/root", "/fd", "/cmdline", "/environ", "/comm", "/auxv"};

static void write_described(const struct described *one, const char *path, const char *real, struct task *task) {
  while (one->path != NULL && strcmp(one->path, path) != 0) one++;
  FILE *file = one->path == NULL ? NULL : fopen(real, "we");
  if (file == NULL) return;
  if (task != NULL && read_proc(task->tid, "comm", task->name, sizeof task->name)) *strchrnul(task->name, '\n') = 0;
  if (one->write != NULL) one->write(file, task);
  else fputs(one->text, file);
  fclose(file);
}

static bool find_task(const struct thread *caller, int id, struct task *task) {
  const struct thread *thread = id > OUTSIDER_ID ? thread_with_id(id) : NULL;
  const struct process *process = thread != NULL ? thread->process : process_with_id(id);
  const char *state = thread == NULL ? "Z (zombie)" : thread == caller ? "R (running)" : "S (sleeping)";
  *task = (struct task){.process = process, .id = id, .tid = real_id(id), .state = state};
  return process != NULL;
}

/* For the two links that tell a thread its ids. */
bool own_link(const struct thread *thread, const char *shown, char *target) {
  if (strcmp(shown, "/proc/self") == 0) sprintf(target, "%d", thread->process->id);
  else if (strcmp(shown, "/proc/thread-self") == 0) sprintf(target, "%d/task/%d", thread->process->id, thread->id);
  else return false;
  return true;
}

/* For any place in /proc. Returns false if its process is gone. */
bool describe_process(const struct thread *thread, struct place *place) {
  const char *rest = below(place->shown, "/proc");
  char text[32];
  struct task task;
  int id, length;
  if (own_link(thread, place->shown, text)) return symlink(text, place->real) == 0 || errno == EEXIST;
  if (sscanf(rest, "/%d%n", &id, &length) != 1) return write_described(OF_KERNEL, rest, place->real, NULL), true;
  rest += length;
  if (sscanf(rest, "/task/%d%n", &id, &length) == 1) rest += length;
  if (!find_task(thread, id, &task)) return false;
  sprintf(text, "/proc/%d", task.tid);
  for (size_t at = 0; at < COUNT_OF(NATIVE); at++)
    if (below(rest, NATIVE[at])) return join(place->real, text, rest);
  if (*rest == 0 || strcmp(rest, "/task") == 0) mkdir(place->real, 0700);
  else write_described(OF_TASK, rest, place->real, &task);
  return true;
}

/* Before /proc, or a folder of threads, is listed. */
void describe_all_processes(const struct thread *caller, const struct place *folder) {
  EACH(thread, program->threads) {
    char threads[32], name[16];
    sprintf(threads, "/proc/%d/task", thread->process->id);
    bool is_top = strcmp(folder->shown, "/proc") == 0;
    if (!is_top && strcmp(folder->shown, threads) != 0) continue;
    struct place place = *folder;
    sprintf(name, "%d", is_top ? thread->process->id : thread->id);
    enter_folder(caller, &place, name);
  }
}

/*
 * Generates the changing files of a server's /proc, with virtual ids and fixed statistics. Each is written as an
 * ordinary file whenever lookup.c resolves its path. A program sees only its own processes.
 */

#include "../tracer.h"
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

struct proc_file {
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
  long start_time = has_own_boot() ? task->process->uptime_at_start_ns / CLOCK_TICK : 1;
  fprintf(file, "%d (%s) %c %d %d %d 0 -1 0 0 0 0 0 0 0 0 0 20 0 %d 0 %ld %d %d %lu", task->id, task->name,
          task->state[0], parent_id(task), to_virtual_id(getpgid(task->tid)), program->first_id,
          count_live_threads(task->process), start_time, PAGES * PAGE_BYTES, PAGES, UINT64_MAX);
  // Keep the real addresses of the code and the stack: some garbage collectors find the stack here.
  char real_stat[1024],
      *rest = read_proc(task->tid, "stat", real_stat, sizeof real_stat) ? strrchr(real_stat, ')') : NULL;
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
  fprintf(file, "Threads:\t%d\nCpus_allowed:\tf\nMems_allowed:\t1\n", count_live_threads(task->process));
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
  FILE *real_maps = fopen(name, "re");
  while (real_maps != NULL && fgets(line, sizeof line, real_maps) != NULL) {
    int prefix_length = 0;
    name[0] = 0;
    sscanf(line, "%*s %*s %*s%n %*s %*s %[^\n]", &prefix_length, name);
    to_virtual_path(name, name);
    fprintf(file, "%.*s 00:00 %u %s\n", prefix_length, line, name[0] == '/' ? (unsigned)hash_name(name) : 0, name);
  }
  if (real_maps != NULL) fclose(real_maps);
}

static void write_uptime(FILE *file, const struct task *task) {
  (void)task;
  fprintf(file, "%.2f 0.00\n", (double)(program->clock->monotonic_origin_ns + now()) / SECOND);
}

/* As on Linux, the boot time moves with the wall clock. */
static void write_machine_stat(FILE *file, const struct task *task) {
  (void)task;
  write_kernel_statistics(file, (program->clock->wall_origin_ns - program->uptime_origin_ns) / SECOND);
}

#define UUID_PATTERN "xxxxxxxx-xxxx-4xxx-8xxx-xxxxxxxxxxxx\n"

static void write_boot_id(FILE *file, const struct task *task) {
  (void)task;
  uint64_t bits = program->boot_id;
  for (const char *pattern = UUID_PATTERN; *pattern != 0; pattern++)
    fputc(*pattern == 'x' ? "0123456789abcdef"[(bits = mix64(bits)) % 16] : *pattern, file);
}

static void write_uuid(FILE *file, const struct task *task) {
  (void)task;
  for (const char *pattern = UUID_PATTERN; *pattern != 0; pattern++)
    fputc(*pattern == 'x' ? "0123456789abcdef"[draw(DRAW_DATA, program->data_draws++, 0) % 16] : *pattern, file);
}

static void write_host_name(FILE *file, const struct task *task) {
  (void)task;
  fprintf(file, "%s\n", program->host.name);
}

#define MOUNTS "/dev/root / ext4 rw 0 0\nproc /proc proc rw 0 0\ntmpfs /dev/shm tmpfs rw 0 0\n"

static const struct proc_file TASK_FILES[] = {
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

static const struct proc_file KERNEL_FILES[] = {
    {"/uptime", write_uptime, NULL},
    {"/sys/kernel/random/uuid", write_uuid, NULL},
    {"/mounts", NULL, MOUNTS},
    {0},
};

/* For a machine with its own boot, these replace the files that all others share. */
static const struct proc_file BOOT_FILES[] = {
    {"/uptime", write_uptime, NULL},
    {"/stat", write_machine_stat, NULL},
    {"/sys/kernel/random/boot_id", write_boot_id, NULL},
    {0},
};

/* Likewise for a machine that is a host of its own. */
static const struct proc_file HOST_FILES[] = {
    {"/sys/kernel/hostname", write_host_name, NULL},
    {0},
};

/* The kernel's own files are the same in every run, once the targets of links are translated. */
static const char *const NATIVE_FILES[] = {"/exe", "/cwd", "/root", "/fd", "/cmdline", "/environ", "/comm", "/auxv"};

static const struct proc_file *find_proc_file(const struct proc_file *entry, const char *path) {
  while (entry->path != NULL && strcmp(entry->path, path) != 0) entry++;
  return entry->path == NULL ? NULL : entry;
}

static void write_proc_file(const struct proc_file *entry, const char *real_path, struct task *task) {
  FILE *file = entry == NULL ? NULL : fopen(real_path, "we");
  if (file == NULL) return;
  if (task != NULL && read_proc(task->tid, "comm", task->name, sizeof task->name)) *strchrnul(task->name, '\n') = 0;
  if (entry->write != NULL) entry->write(file, task);
  else fputs(entry->text, file);
  fclose(file);
}

static void write_kernel_file(const char *path, char real_path[PATH_MAX]) {
  const struct proc_file *own_file = has_own_boot() ? find_proc_file(BOOT_FILES, path) : NULL;
  if (own_file == NULL && has_own_host()) own_file = find_proc_file(HOST_FILES, path);
  if (own_file == NULL) return write_proc_file(find_proc_file(KERNEL_FILES, path), real_path, NULL);
  // Each machine needs its own copy, because others may run between its open and its read.
  char suffix[16];
  sprintf(suffix, ".%d", program->machine);
  if (concat_path(real_path, real_path, suffix)) write_proc_file(own_file, real_path, NULL);
}

static bool find_task(const struct thread *caller, int id, struct task *task) {
  const struct thread *thread = id > OUTSIDER_ID ? find_thread(id) : NULL;
  const struct process *process = thread != NULL ? thread->process : find_process(id);
  const char *state = thread == NULL ? "Z (zombie)" : thread == caller ? "R (running)" : "S (sleeping)";
  *task = (struct task){.process = process, .id = id, .tid = to_real_id(id), .state = state};
  return process != NULL;
}

/* Gives the target of /proc/self or /proc/thread-self. Returns false for any other path. */
bool read_self_link(const struct thread *thread, const char *virtual_path, char *target) {
  if (strcmp(virtual_path, "/proc/self") == 0) sprintf(target, "%d", thread->process->id);
  else if (strcmp(virtual_path, "/proc/thread-self") == 0)
    sprintf(target, "%d/task/%d", thread->process->id, thread->id);
  else return false;
  return true;
}

/* Creates the file behind a path in /proc, or redirects it to the kernel's. Returns false if its process is gone. */
bool generate_proc_entry(const struct thread *thread, struct resolved_path *resolved) {
  const char *rest = strip_folder(resolved->virtual_path, "/proc");
  char text[32];
  struct task task;
  int id, length;
  if (read_self_link(thread, resolved->virtual_path, text))
    return symlink(text, resolved->real_path) == 0 || errno == EEXIST;
  if (sscanf(rest, "/%d%n", &id, &length) != 1) return write_kernel_file(rest, resolved->real_path), true;
  rest += length;
  if (sscanf(rest, "/task/%d%n", &id, &length) == 1) rest += length;
  if (!find_task(thread, id, &task)) return false;
  sprintf(text, "/proc/%d", task.tid);
  for (size_t i = 0; i < COUNT_OF(NATIVE_FILES); i++)
    if (strip_folder(rest, NATIVE_FILES[i])) return concat_path(resolved->real_path, text, rest);
  if (*rest == 0 || strcmp(rest, "/task") == 0) mkdir(resolved->real_path, 0700);
  else write_proc_file(find_proc_file(TASK_FILES, rest), resolved->real_path, &task);
  return true;
}

/* Before /proc, or a folder of threads, is listed. */
void generate_task_folders(const struct thread *caller, const struct resolved_path *folder) {
  EACH(thread, program->threads) {
    char threads[32], name[16];
    sprintf(threads, "/proc/%d/task", thread->process->id);
    bool is_top = strcmp(folder->virtual_path, "/proc") == 0;
    if (!is_top && strcmp(folder->virtual_path, threads) != 0) continue;
    struct resolved_path resolved = *folder;
    sprintf(name, "%d", is_top ? thread->process->id : thread->id);
    append_component(caller, &resolved, name);
  }
}

/*
 * Shows traced programs the same CPUs on every host. It writes replacements for the files in /proc and /sys that
 * describe them, and emulates the affinity calls.
 */

#include "../tracer.h"
#include "files.h"

/* Pools with a worker for each processor need a few, and each further one costs stops. */
#define PROCESSORS 4
#define PROCESSOR_FOLDER "/sys/devices/system/cpu"

/* We write only some of these. The others are missing, so that no program finds the host's quotas. */
static const char *const REPLACED_PATHS[] = {PROCESSOR_FOLDER, "/proc/cpuinfo",     "/proc/stat",
                                             "/sys/fs/cgroup", "/proc/self/cgroup", "/sys/devices/system/node"};

static char root[PATH_MAX];

/* Creates a file below MACHINE_FOLDER, with its parent folders. */
static FILE *create_file(const char *name) {
  char path[128];
  snprintf(path, sizeof path, MACHINE_FOLDER "%s", name);
  for (char *slash = path; (slash = strchr(slash + 1, '/')) != NULL; *slash = '/') {
    *slash = 0;
    mkdir(path, 0755);
  }
  FILE *file = fopen(path, "w");
  if (file == NULL) die(path);
  return file;
}

static void write_number(const char *name, const char *prefix, int number) {
  FILE *file = create_file(name);
  fprintf(file, "%s%d\n", prefix, number);
  if (fclose(file) != 0) die(name);
}

/* The text of /proc/stat. */
void write_kernel_statistics(FILE *file, int64_t boot_time_s) {
  fprintf(file, "cpu  0 0 0 0 0 0 0 0 0 0\n");
  for (int i = 0; i < PROCESSORS; i++) fprintf(file, "cpu%d 0 0 0 0 0 0 0 0 0 0\n", i);
  fprintf(file, "intr 0\nctxt 0\nbtime %ld\nprocesses 1\nprocs_running 1\nprocs_blocked 0\n", (long)boot_time_s);
}

void write_cpu_files(void) {
  FILE *cpuinfo = create_file("/proc/cpuinfo"), *proc_stat = create_file("/proc/stat");
  for (int i = 0; i < PROCESSORS; i++) {
    fprintf(cpuinfo, "processor\t: %d\nmodel name\t: Simulated processor\ncpu MHz\t\t: 1000.000\n", i);
    fprintf(cpuinfo, "physical id\t: 0\ncore id\t\t: %d\ncpu cores\t: %d\n\n", i, PROCESSORS);
    char name[64];
    snprintf(name, sizeof name, PROCESSOR_FOLDER "/cpu%d/online", i);
    write_number(name, "", 1);
  }
  write_kernel_statistics(proc_stat, 0);
  write_number(PROCESSOR_FOLDER "/online", "0-", PROCESSORS - 1);
  write_number(PROCESSOR_FOLDER "/possible", "0-", PROCESSORS - 1);
  write_number(PROCESSOR_FOLDER "/present", "0-", PROCESSORS - 1);
  if (fclose(cpuinfo) != 0 || fclose(proc_stat) != 0 || realpath(MACHINE_FOLDER, root) == NULL) die(MACHINE_FOLDER);
  mount_machine(root);
}

/* The file that stands for this path, or NULL if it is not about the machine. Valid until the next call. */
const char *find_machine_file(const char *path) {
  static char file[2 * PATH_MAX];
  for (size_t i = 0; i < COUNT_OF(REPLACED_PATHS); i++) {
    if (!strip_folder(path, REPLACED_PATHS[i])) continue;
    snprintf(file, sizeof file, "%s%s", root, path);
    return file;
  }
  return NULL;
}

/* sched_getaffinity and sched_setaffinity. Every thread stays free to use all processors of its process. */
void on_affinity(struct thread *thread) {
  uint64_t all = has_one_processor(thread->process) ? 1 : (1 << PROCESSORS) - 1, requested = 0;
  int id = argument(thread, 0);
  unsigned length = argument(thread, 1);
  if (id != 0 && find_thread(id) == NULL) return answer_call(thread, -ESRCH);
  if (call_number(thread) == SYS_sched_setaffinity) {
    read_memory(thread, argument(thread, 2), &requested, length < sizeof requested ? length : sizeof requested);
    return answer_call(thread, requested & all ? 0 : -EINVAL);
  }
  if (length == 0 || length % sizeof all != 0) return answer_call(thread, -EINVAL);
  write_memory(thread, argument(thread, 2), &all, sizeof all);
  answer_call(thread, sizeof all);
}

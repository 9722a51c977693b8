/* The processors that programs see. They are the same on every host, by whichever call or file a program asks. */

#include "../supervisor.h"
#include "files.h"

/* Pools with a worker for each processor need a few, and each further one costs stops. */
#define PROCESSORS 4
/* In the supervisor's folder. The files below it have the paths under which programs look for them. */
#define ROOT ".machine"
#define PROCESSOR_FOLDER "/sys/devices/system/cpu"

/* We write only some of these. The others are missing, so that no program finds the host's quotas. */
static const char *const REPLACED[] = {PROCESSOR_FOLDER, "/proc/cpuinfo",     "/proc/stat",
                                       "/sys/fs/cgroup", "/proc/self/cgroup", "/sys/devices/system/node"};

static char root[PATH_MAX];

/* Makes its folders, too. */
static FILE *new_file(const char *name) {
  char path[128];
  snprintf(path, sizeof path, ROOT "%s", name);
  for (char *slash = path; (slash = strchr(slash + 1, '/')) != NULL; *slash = '/') {
    *slash = 0;
    mkdir(path, 0755);
  }
  FILE *file = fopen(path, "w");
  if (file == NULL) fail(path);
  return file;
}

static void write_number(const char *name, const char *before, int number) {
  FILE *file = new_file(name);
  fprintf(file, "%s%d\n", before, number);
  if (fclose(file) != 0) fail(name);
}

void describe_machine(void) {
  FILE *models = new_file("/proc/cpuinfo"), *times = new_file("/proc/stat");
  fprintf(times, "cpu  0 0 0 0 0 0 0 0 0 0\n");
  for (int at = 0; at < PROCESSORS; at++) {
    fprintf(models, "processor\t: %d\nmodel name\t: Simulated processor\ncpu MHz\t\t: 1000.000\n", at);
    fprintf(models, "physical id\t: 0\ncore id\t\t: %d\ncpu cores\t: %d\n\n", at, PROCESSORS);
    fprintf(times, "cpu%d 0 0 0 0 0 0 0 0 0 0\n", at);
    char name[64];
    snprintf(name, sizeof name, PROCESSOR_FOLDER "/cpu%d/online", at);
    write_number(name, "", 1);
  }
  fprintf(times, "intr 0\nctxt 0\nbtime 0\nprocesses 1\nprocs_running 1\nprocs_blocked 0\n");
  write_number(PROCESSOR_FOLDER "/online", "0-", PROCESSORS - 1);
  write_number(PROCESSOR_FOLDER "/possible", "0-", PROCESSORS - 1);
  write_number(PROCESSOR_FOLDER "/present", "0-", PROCESSORS - 1);
  if (fclose(models) != 0 || fclose(times) != 0 || realpath(ROOT, root) == NULL) fail(ROOT);
  mount_machine(root);
}

/* The file that stands for this path, or NULL if it is not about the machine. Valid until the next call. */
const char *machine_file(const char *path) {
  static char file[2 * PATH_MAX];
  for (size_t at = 0; at < COUNT_OF(REPLACED); at++) {
    if (!below(path, REPLACED[at])) continue;
    snprintf(file, sizeof file, "%s%s", root, path);
    return file;
  }
  return NULL;
}

/* sched_getaffinity and sched_setaffinity. Every thread stays free to use all processors. */
void on_affinity(struct thread *thread) {
  uint64_t all = (1 << PROCESSORS) - 1, asked = 0;
  int id = argument(thread, 0);
  unsigned length = argument(thread, 1);
  if (id != 0 && thread_with_id(id) == NULL) return answer(thread, -ESRCH);
  if (call_number(thread) == SYS_sched_setaffinity) {
    read_memory(thread, argument(thread, 2), &asked, length < sizeof asked ? length : sizeof asked);
    return answer(thread, asked & all ? 0 : -EINVAL);
  }
  if (length == 0 || length % sizeof all != 0) return answer(thread, -EINVAL);
  write_memory(thread, argument(thread, 2), &all, sizeof all);
  answer(thread, sizeof all);
}

/*
 * Breakpoints and watchpoints. They are armed only while a thread of the debugged process runs its own code. So they
 * apply to every thread, however new, and neither the rest of the tracer nor a child process ever meets one.
 */

#include "debugger.h"

#define BREAKPOINT_BYTES (sizeof BREAKPOINT_CODE - 1)
#define WORD_BYTES 8

static struct breakpoint {
  struct breakpoint *next;
  uint64_t address;
  bool is_armed;
  char replaced[BREAKPOINT_BYTES];
} *breakpoints;

static struct watchpoint {
  uint64_t address;
  size_t length;
  char value[WATCHED_WORDS_MAX * WORD_BYTES];
} watchpoints[WATCHED_WORDS_MAX];
static size_t watchpoint_count;

/* Unlike `write_memory`, /proc/PID/mem can write to code. */
static int memory = -1;

static int open_memory(pid_t pid) {
  char path[32];
  snprintf(path, sizeof path, "/proc/%d/mem", pid);
  return open(path, O_RDWR | O_CLOEXEC);
}

void open_traps(void) {
  memory = open_memory(debuggee->pid);
  if (memory < 0) die("/proc/PID/mem");
}

void close_traps(void) {
  while (breakpoints != NULL) set_breakpoint(breakpoints->address, false);
  watchpoint_count = 0;
  close(memory);
}

/* Returns how many bytes could be read. */
size_t read_debuggee(uint64_t address, void *to, size_t length) {
  ssize_t count = pread(memory, to, length, address);
  return MAX(0, count);
}

static bool write_instruction(int file, uint64_t address, const char *code) {
  return pwrite(file, code, BREAKPOINT_BYTES, address) == BREAKPOINT_BYTES;
}

static struct breakpoint **find_breakpoint(uint64_t address) {
  struct breakpoint **link = &breakpoints;
  while (*link != NULL && (*link)->address != address) link = &(*link)->next;
  return link;
}

bool has_breakpoint(uint64_t address) { return *find_breakpoint(address) != NULL; }

/* Returns false if the code cannot be changed. */
bool set_breakpoint(uint64_t address, bool is_set) {
  struct breakpoint **link = find_breakpoint(address), *existing = *link;
  if (is_set && existing == NULL) {
    char code[BREAKPOINT_BYTES];
    if (read_debuggee(address, code, sizeof code) == 0 || !write_instruction(memory, address, code)) return false;
    *link = xrealloc(NULL, sizeof **link);
    **link = (struct breakpoint){.address = address};
  } else if (!is_set && existing != NULL) {
    *link = existing->next;
    free(existing);
  }
  return true;
}

/* Returns false if the processor cannot watch them all. */
static bool arm_watchpoints(const struct thread *thread) {
  uint64_t words[WATCHED_WORDS_MAX];
  size_t count = 0;
  for (const struct watchpoint *point = watchpoints; point < watchpoints + watchpoint_count; point++)
    for (uint64_t word = point->address & -WORD_BYTES; word < point->address + point->length; word += WORD_BYTES) {
      if (count == WATCHED_WORDS_MAX) return false;
      words[count++] = word;
    }
  return watch_words(thread->tid, words, count);
}

bool add_watchpoint(const struct thread *thread, uint64_t address, size_t length) {
  struct watchpoint point = {.address = address, .length = length};
  if (watchpoint_count == COUNT_OF(watchpoints) || length > sizeof point.value) return false;
  read_debuggee(address, point.value, length);
  watchpoints[watchpoint_count++] = point;
  bool is_possible = arm_watchpoints(thread);
  watch_words(thread->tid, NULL, 0);
  if (!is_possible) watchpoint_count--;
  return is_possible;
}

void remove_watchpoint(uint64_t address, size_t length) {
  for (size_t i = 0; i < watchpoint_count; i++) {
    if (watchpoints[i].address != address || watchpoints[i].length != length) continue;
    watchpoints[i] = watchpoints[--watchpoint_count];
    return;
  }
}

/*
 * Returns the address of a watchpoint whose value has changed, or 0. Comparing values also finds what a system call or
 * another process has written, which the processor does not trap.
 */
uint64_t take_changed_watchpoint(void) {
  for (struct watchpoint *point = watchpoints; point < watchpoints + watchpoint_count; point++) {
    struct watchpoint before = *point;
    read_debuggee(point->address, point->value, point->length);
    if (memcmp(before.value, point->value, point->length) != 0) return point->address;
  }
  return 0;
}

void arm_traps(const struct thread *thread, bool with_breakpoints) {
  if (watchpoint_count > 0 && !arm_watchpoints(thread)) die("watchpoint");
  EACH(point, breakpoints)
    point->is_armed = with_breakpoints && read_debuggee(point->address, point->replaced, BREAKPOINT_BYTES) > 0 &&
                      write_instruction(memory, point->address, BREAKPOINT_CODE);
}

/* The program may have replaced the code meanwhile, as by unloading a library. */
static void restore_code(int file) {
  char code[BREAKPOINT_BYTES];
  EACH(point, breakpoints) {
    if (!point->is_armed || pread(file, code, sizeof code, point->address) <= 0) continue;
    if (memcmp(code, BREAKPOINT_CODE, sizeof code) == 0) write_instruction(file, point->address, point->replaced);
  }
}

/* `status` is that of the thread's stop. If it has forked, the child has a copy of the breakpoints. */
void disarm_traps(const struct thread *thread, int status) {
  if (watchpoint_count > 0) watch_words(thread->tid, NULL, 0);
  restore_code(memory);
  int event = ptrace_event_of(status);
  if (event != PTRACE_EVENT_FORK && event != PTRACE_EVENT_VFORK && event != PTRACE_EVENT_CLONE) return;
  unsigned long child = 0;
  ptrace(PTRACE_GETEVENTMSG, thread->tid, NULL, &child);
  int child_memory = open_memory(child);
  restore_code(child_memory);
  close(child_memory);
}

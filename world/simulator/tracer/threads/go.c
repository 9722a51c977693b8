/*
 * Optimizations for Go programs. They are deterministic without these, but make many more ptrace stops, mostly in
 * sysmon: the runtime's monitor thread, which takes processors away from goroutines that block in system calls.
 */

#include "../tracer.h"

/* sysmon sleeps for 20 µs to 10 ms while the program has work. We recognize it by that, and lengthen its sleeps. */
#define SYSMON_FIRST_SLEEP_NS (20 * US)
#define SYSMON_SLEEP_NS (100 * MS)
/* How long a goroutine may block in a call before we wake sysmon. Most short disk waits end before that. */
#define SYSMON_DELAY_NS (100 * US)
#define SYSMON_DISK_DELAY_NS MS
#define DISK_WAITS_PER_EARLY_WAKE 16
/* sysmon takes the processor from a goroutine when it sees it in the same call for the second time. */
#define SYSMON_ROUNDS 2
/* Shared libraries lie much further from an executable's entry point. */
#define EXECUTABLE_BYTES_MAX (1LL << 30)

/* Go's linker puts a note with its name into the first page. */
bool is_go_file(const char *path) {
  static const char NOTE[] = {4, 0, 0, 0, 'G', 'o', 0, 0};
  char page[PAGE_BYTES];
  int file = open(path, O_RDONLY | O_CLOEXEC);
  ssize_t length = file < 0 ? 0 : read(file, page, sizeof page);
  if (file >= 0) close(file);
  return length > 0 && memmem(page, length, NOTE, sizeof NOTE) != NULL;
}

/*
 * With a second processor, Go wakes a thread for each goroutine that becomes ready. That takes a third of a server's
 * stops, and the thread seldom finds work: only in a race seed does it run before its waker waits.
 */
bool has_one_processor(const struct process *process) { return process->is_go && is_server() && !is_race_seed(); }

/*
 * Runs after each exec. If the first executable was in Go, its seccomp filter lets reads of stdin run natively. Later
 * executables inherit that filter but might block in such a read, so their reads must stop again.
 */
void prepare_go(struct thread *thread) {
  struct process *process = thread->process;
  char path[64];
  snprintf(path, sizeof path, "/proc/%d/exe", process->pid);
  process->is_go = is_go_file(path);
  process->sysmon_id = 0;
  if (program->began_as_go && program->has_executed) stop_at_reads(thread);
  set_stdin_flags_for(process);
}

/*
 * If its input never blocks, Go waits in its poller, and needs no monitor to keep other goroutines running. All
 * processes share the pipe's flags, so we set them for whichever is about to run.
 */
void set_stdin_flags_for(const struct process *process) {
  if (process->is_go == program->is_input_for_go) return;
  program->is_input_for_go = process->is_go;
  if (process->is_go) program->input_flags = fcntl(program->input_reader, F_GETFL);
  fcntl(program->input_reader, F_SETFL, process->is_go ? O_NONBLOCK : program->input_flags);
}

/* Ignores F_SETFL on stdin, which must stay non-blocking because its reads may run natively. Go copes with that. */
void on_go_fcntl(struct thread *thread) {
  if (thread->process->is_go && (int)argument(thread, 0) == STDIN_FILENO) answer_call(thread, 0);
}

static bool is_netpoller(const struct thread *thread) {
  return thread->state == ON_DESCRIPTORS && call_number(thread) == SYS_epoll_pwait;
}

/* Postpones the deadline of a thread that has just been parked, if it is sysmon or the netpoller. */
void adjust_go_wait(struct thread *thread) {
  struct process *process = thread->process;
  bool is_sleep = call_number(thread) == SYS_nanosleep;
  if (is_sleep && process->sysmon_id == 0 && thread->requested_deadline == now() + SYSMON_FIRST_SLEEP_NS)
    process->sysmon_id = thread->id;
  if (is_sleep && thread->id == process->sysmon_id) thread->deadline = (now() / SYSMON_SLEEP_NS + 1) * SYSMON_SLEEP_NS;
  // The poller rounds its timeout down, and would wake twice for each timer.
  else if (is_netpoller(thread) && (int)argument(thread, 3) > 1) thread->deadline += MS;
}

/* A thread that waits in a C library may do so for a goroutine. */
static bool is_idle_in_runtime(const struct thread *thread) {
  int64_t distance = instruction_pointer(&thread->registers) - thread->process->entry_address;
  return (thread->state == ON_FUTEX || is_netpoller(thread)) && llabs(distance) < EXECUTABLE_BYTES_MAX;
}

/*
 * Runs when all threads wait. A goroutine that blocks in a call holds a lone processor. So sysmon runs at once, and
 * other goroutines go on during a sync as they do with several processors. Returns whether it has woken sysmon.
 */
bool free_go_processor(void) {
  EACH(thread, program->threads) {
    if (!has_one_processor(thread->process) || thread->state == DEAD || is_idle_in_runtime(thread)) continue;
    struct thread *sysmon = find_thread(thread->process->sysmon_id);
    if (sysmon == NULL || sysmon == thread || sysmon->state != ASLEEP) continue;
    if (thread->sysmon_rounds == SYSMON_ROUNDS) continue;
    thread->sysmon_rounds++;
    answer_call(sysmon, 0);
    return true;
  }
  return false;
}

/*
 * Runs when all threads wait. A goroutine that blocks or spins may still hold up others, whatever the processors. So
 * sysmon is woken soon, and less often the longer the call lasts.
 */
void schedule_go_sysmon(const struct process *process) {
  struct thread *sysmon = find_thread(process->sysmon_id);
  if (sysmon == NULL || sysmon->state != ASLEEP) return;
  EACH(thread, program->threads) {
    if (thread->process != process || thread == sysmon || thread->state == ON_FUTEX || is_netpoller(thread)) continue;
    if (thread->state == ON_DISK && has_one_processor(process)) continue;
    bool is_early =
        thread->state != ON_DISK || draw(DRAW_EARLY_SYSMON, thread->parked_at, 0) % DISK_WAITS_PER_EARLY_WAKE == 0;
    int64_t wake_at = now() + MAX(now() - thread->parked_at, is_early ? SYSMON_DELAY_NS : SYSMON_DISK_DELAY_NS);
    if (wake_at < thread->requested_deadline && wake_at < sysmon->deadline) sysmon->deadline = wake_at;
  }
}

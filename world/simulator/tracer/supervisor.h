/*
 * The supervisor runs unmodified programs in virtual time, as step functions: (time, input) -> (output, next deadline).
 *
 * A seccomp filter stops a program at each system call that could block, tell the time or differ between runs, and
 * ptrace hands the call to us. Only one thread runs at a time, and the seed chooses which. A call that would block is
 * parked at its stop until it no longer would. Everything else runs natively. This header has the data that all files
 * share, and what each file offers.
 */

#define _GNU_SOURCE
#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include <sys/ptrace.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/uio.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

#include "processor/architecture.h"

#define NEVER INT64_MAX
/* The descriptor under which a program inherits the file with its clock and vDSO. */
#define CLOCK_DESCRIPTOR 1000
#define COUNT_OF(array) (sizeof(array) / sizeof *(array))
#define EACH(item, list) for (__typeof__(list) item = (list); item != NULL; item = item->next)

/* How a step ended. bridge.ts has the same list. */
enum outcome {
  WAITING, EXITED, NOT_STARTED, UNHANDLED_CALL, USES_SOCKET, SPINS, BLOCKS, FORKS, FLOODS, LOST, LACKS_FEATURE
};

/* What the simulator lacks, where the name of a call would not tell. ending.ts has the same list. */
enum feature {
  OUTSIDE_SOCKET,
  LONG_SOCKET_PATH,
  NETLINK_REQUEST,
};

enum state {
  RUNNABLE, ASLEEP, ON_FUTEX, ON_DESCRIPTORS, ON_CHILD, ON_SIGNAL, ON_LOCK, ON_DISK, ON_VFORK, ON_SIBLINGS,
  ON_SEMAPHORE, SPINNING, DEAD
};

/* bridge.ts has the same list, and sends the disk's times with each step. */
enum disk_work { IDLE, SYNCING, WRITING };

struct disk {
  struct range {
    double min, max;
  } usual_ns, slow_ns;
  double slow_ppm;
};

struct futex {
  pid_t pid;
  uint64_t address;
  bool is_private;
};

struct thread {
  struct thread *next;
  struct process *process;
  pid_t tid;
  /* The id that the program sees. */
  int id;
  enum state state;
  /* The processor to which it is bound, counted from 1. */
  int processor;
  /* The latest call, whose number is NO_CALL once it is answered, and the registers with which it began. */
  struct call call;
  registers registers;
  /* The call was parked, and must be handled again before the thread runs. */
  bool retries;
  bool exits_alone;
  int signal_to_deliver;
  /* When the wait began, when it ends, and when the thread asked it to end. */
  int64_t parked_at, deadline, asked_deadline;
  enum disk_work disk_work;
  /* The file in a server's folder that its call waits for, or 0. */
  ino_t disk_inode;
  /* Calls and fruitless looks for work since it last waited, and how often it has given way in this step. */
  int calls, polls, ways_given;
  uint64_t id_address;
  struct scheduling {
    int nice, policy, priority;
  } scheduling;
  /* Its place in the queue of a futex or a semaphore. */
  uint64_t ticket;
  struct futex futex;
  uint32_t futex_bits;
  uint64_t awaited_signals;
  /* The result of its call if a signal ends the wait. */
  long interruption;
  /* For a call that takes several tries: the bytes moved so far, and the latest pause. */
  int64_t transferred, pause_ns;
  /* The descriptors that it waits for, as our copies of them. */
  struct pollfd *awaited;
  size_t awaited_count;
  /* The signal mask of its wait, if that has one of its own. */
  bool has_mask;
  uint64_t mask;
  /* The child that it has made and whose id it has yet to be told. */
  int new_child;
  /* The watchdog has sent it a SIGSTOP, which the program must not notice. */
  bool is_stop_pending;
  struct spin {
    bool has_rested;
    int length;
    /* A digest of its registers. */
    uint64_t resting_point;
    int64_t began_at;
  } spin;
};

struct process {
  struct process *next, *parent;
  struct program *program;
  pid_t pid;
  int id, pidfd;
  bool is_go, has_long_turns, is_signalled, has_ended, was_awaited;
  /* The monitor thread of Go, once it is known. */
  int monitor_id;
  bool has_pending_signal;
  /* Other programs have sent these. They arrive in its next step. */
  uint64_t signals_from_neighbours;
  /* The ids of the thread that has created it, and of its own thread that is first in line for the next signal. */
  int creator, preferred_thread;
  int death_signal, timers_created;
  /* Those that a server has changed. */
  struct limits {
    struct rlimit values[RLIM_NLIMITS];
    bool is_set[RLIM_NLIMITS];
  } limits;
  /* Where the watchdog began to see it at work. */
  struct stretch {
    int64_t outputs, virtual_ns, processor_ns;
  } stretch;
  /* Our copies of its descriptors, by their numbers. */
  struct copy {
    int descriptor;
    enum { NOT_COPIED, PLAIN_FILE, RANDOM_DEVICE, STREAM } kind;
    /* S_IFREG and so on. It is 0 for an eventfd and the like. */
    mode_t type;
    ino_t inode;
    struct stand_in *stand_in;
    struct socket *socket;
  } *copies;
  size_t copies_count;
};

/* An eventfd in place of a timerfd or a signalfd. */
struct stand_in {
  struct stand_in *next;
  int descriptor, eventfd_id;
  /* Null for a signalfd, which has the other fields. */
  struct timer *timer;
  uint64_t signals;
  int reader, reading_process;
};

struct bytes {
  char *data;
  size_t length, capacity;
};

/* records.ts has the same list and layout. `length` bytes of data follow a record. */
enum subject { NETWORK, DISK, MACHINE, CRASH_POINT, OBSERVATION };

struct record {
  uint16_t subject, kind;
  uint32_t length;
  double at_ns, values[4];
};

/* One run of one command, with all the processes that it starts. */
struct program {
  /* For a server or its client: the machine that it shares with its node's other programs, from 1. Otherwise 0. */
  int machine;
  struct thread *threads;
  struct process *processes, *root;
  struct timer *timers;
  struct stand_in *stand_ins;
  int sockets_made;
  /* The kernel's id for each of ours, counted from `first_id`. */
  pid_t *real_ids;
  bool has_owned_descriptor;
  struct clock_page *clock;
  int clock_file, input, output, errors;
  ino_t output_inode, errors_inode;
  /* The program's end of its input, and the flags that this has for processes that are not written in Go. */
  int input_reader, input_flags;
  bool began_as_go, is_input_for_go;
  /* The thread that is in a long turn. It runs next, whatever its rank. */
  int runner;
  struct bytes unread;
  /* The current step has brought more than one line. */
  bool has_several_inputs;
  struct disk disk;
  uint64_t seed, data_draws;
  int first_id, ids_used, forks_since_output;
  int64_t busy_ns;
  /* In how many steps it has written a message. */
  int64_t outputs;
  bool has_executed, has_unread_shift;
  int64_t wall_ns_at_shift;
  /* A local socket has led from it to another program, or the other way. */
  bool has_local_peer;
  bool is_woken;
  uint32_t stops, digest;
  enum outcome outcome;
  /* The wait status, the error or the number of the call. */
  int detail;
};

/* The program that the current request is about. */
extern struct program *program;

static inline bool is_server(void) { return program->machine != 0; }
static inline int64_t now(void) { return program->clock->steady_ns; }
static inline void spend(int64_t ns) { program->clock->steady_ns += ns; }
static inline long call_number(const struct thread *thread) { return thread->call.number; }
static inline uint64_t argument(const struct thread *thread, int which) { return thread->call.arguments[which]; }

/* Handles a call at which a thread has stopped: answers it, parks it, or does nothing, and so lets it run natively. */
typedef void handler(struct thread *);

/* main.c */
_Noreturn void fail(const char *what);
void *resized(void *memory, size_t size);

/* programs.c. bridge.ts has as many slots. */
#define SLOTS 256
#define EACH_NEIGHBOUR(item) for (struct program *item = NULL; (item = next_neighbour(item)) != NULL;)
void select_program(unsigned slot);
void kill_all_programs(void);
struct program *next_neighbour(struct program *previous);
void wake_program(struct program *);
size_t take_woken(uint8_t slots[SLOTS]);
void close_other_descriptors(void);

/* local/ */
bool handle_local_call(struct thread *);
bool is_optional_service(const char *path);
void undo_semaphores(const struct process *);

/* records.c */
typedef void record_taker(const struct record *, const char *data);
extern struct bytes step_records;
char *emit(struct record);
void take_records(const char *bytes, size_t length);

/* observations.c */
record_taker take_shift;
void report_observations(void);

/* tracing/launch.c */
void launch(const char *directory, char **command, char **environment);
void kill_program(void);

/* tracing/filter.c */
bool install_filter(bool input_never_blocks);
handler stop_at_reads;

/* tracing/tracee.c */
#define GONE (-1)
bool read_memory(const struct thread *, uint64_t address, void *to, size_t length);
bool write_memory(const struct thread *, uint64_t address, const void *from, size_t length);
void load_call(struct thread *);
void answer(struct thread *, long result);
void interrupt_call(struct thread *, long result);
bool answer_instruction(struct thread *);
int run_until_stop(struct thread *, int request);
void await_first_stop(pid_t tid);
long finish_call(struct thread *);
long run_instead(struct thread *, struct call);
void write_code(const struct thread *, uint64_t address, const char *code, size_t length);
long inject_call(struct thread *, struct call);
bool read_proc(pid_t tid, const char *name, char *text, size_t capacity);
int number_in_proc(pid_t tid, const char *name, const char *label);

/* tracing/substitute.c */
uint64_t place_for_data(const struct thread *, size_t length);
long run_with_data(struct thread *, struct call, int which, void *data, size_t length);
void reenter_call(struct thread *);
void answer_with(struct thread *, int which, const void *data, size_t length);

/* tracing/stops.c */
void open_list_of_stops(void);
void note_stop(const struct thread *);

/* tracing/watchdog.c */
struct watch {
  int blocked_ticks;
  int64_t first_processor_ns;
  /* Whether to look for a spinning thread, and how often we have. */
  bool seeks_spins;
  int looks;
};
void start_ticking(void);
void on_tick(struct thread *, struct watch *);
void give_up(enum outcome, int detail);

/* threads/scheduler.c */
int64_t run_step(void);
bool needs_long_turns(const struct process *);
void yield_turn(void);
void draw_next_thread(void);
bool is_busy(const struct thread *);
handler give_way;

/* threads/spins.c */
int rest_if_spinning(struct thread *, int looks);

/* threads/waits.c */
uint64_t new_ticket(void);
void park(struct thread *, enum state, int64_t deadline);
void retry(struct thread *);
bool is_polling(const struct thread *);
bool keeps_polling(struct thread *);
void wake_polling_threads(void);
int64_t expire_waits(void);

/* descriptors/writes.c */
bool seeks_races(void);
int64_t disk_time(const struct thread *, int slowness);
bool must_write_wait(const struct thread *, int slowness);
void wait_for_disk(struct thread *, enum disk_work, int64_t ns);
enum disk_work pending_disk_work(void);
handler on_write, on_sync, on_msync;

/* files/machine.c */
void describe_machine(void);
const char *machine_file(const char *path);
handler on_affinity;

/* processor/processor.c */
void use_batch_policy(void);
void share_processor(pid_t caller_tid);
void leave_processor(void);
handler move_to_processor;

/* random.c */
enum purpose { DATA, RANK, LATENESS, SLOW_DISK, DISK_TIME, WRITE_WAITS, EARLY_LOOK, PORT, RESTING_POINT };
uint64_t mixed(uint64_t);
uint64_t draw(enum purpose, uint64_t key, uint64_t second_key);
void write_random(const struct thread *, uint64_t address, size_t length);

/* calls.c */
void handle_call(struct thread *);
void refuse_call(struct thread *);

/* threads/family.c */
struct thread *add_process(pid_t pid, struct process *parent);
struct thread *thread_with_id(int id);
struct process *process_with_id(int id);
int living_threads(const struct process *);
void note_death(pid_t tid, int status);
void kill_process(struct process *);
void sweep_dead(void);
handler on_new_child, tell_new_child, release_parent, on_thread_exit, on_process_exit;

/* threads/children.c */
handler on_wait4, on_waitid;

/* threads/ids.c */
/* The id of any process outside the program, such as its parent. It lies below the first that bridge.ts gives out. */
#define OUTSIDER_ID 4999999
#define NO_SUCH_ID INT32_MAX
int new_id(pid_t tid);
struct program *neighbour_with_id(int id);
int shown_id(pid_t real);
pid_t real_id(int id);
void show_id_at(const struct thread *, uint64_t address);
struct call with_real_id(struct call, int which);
handler on_getpid, on_gettid, on_getppid, on_get_group, on_setpgid, on_setsid, on_call_with_id, on_capabilities;
handler on_io_priority, on_fcntl_with_id, on_ioctl, on_credentials_option, on_prctl;

/* threads/priorities.c */
handler on_priority, on_policy;

/* files/paths.c */
handler on_execve, on_path;

/* processor/random-device.c */
void replace_random_device(const struct thread *, uint64_t entry);
handler on_map_code;

/* files/loaded.c */
void note_opened(const struct thread *, const char *path);
void note_executed(const struct thread *);

/* tracing/image.c */
void load_vdso(const char *file);
void create_clock(void);
void destroy_clock(void);
handler on_exec;

/* threads/go.c */
bool is_go_file(const char *path);
void fit_input_to(const struct process *);
void alert_go_monitor(const struct process *);
handler prepare_go, adjust_go_wait, on_go_fcntl;

/* threads/dotnet.c */
void notice_dotnet(const char *link);
bool is_for_dotnet_tools(const char *path);

/* time/time.c */
int64_t read_duration(const struct thread *, uint64_t address, int64_t unit_ns);
bool write_duration(const struct thread *, uint64_t address, int64_t ns, int64_t unit_ns);
int64_t deadline_after(int64_t duration_ns);
int64_t deadline_at(int clock, int64_t reading_ns);
int64_t time_left_of(const struct thread *);
bool counts_processor_time(int clock);
int error_of_timing(int clock);
void set_wall_origin(int64_t origin_ns);
handler on_clock_gettime, on_clock_getres, on_gettimeofday, on_time, on_sleep, interrupt_sleep;

/* threads/futex.c */
#define ALL_BITS (~0u)
bool wants_to_own(const struct thread *);
bool futex_follows_wall(const struct thread *);
struct thread *first_waiter(struct futex, uint32_t bits);
int wake_futex(struct futex, int most, uint32_t bits);
handler on_futex;

/* threads/owned-futex.c */
int try_to_own(const struct thread *);
int disown(const struct thread *, struct futex);
void abandon_futexes(const struct thread *);
void abandon_all_futexes(const struct process *);

/* descriptors/descriptors.c */
#define DESCRIPTORS_MAX 65536
struct copy copy_of(struct process *, int descriptor);
void forget_descriptor(struct process *, size_t descriptor);
void forget_descriptors(struct process *);
bool is_ready(struct pollfd *, size_t count);
bool wake_ready_threads(void);
bool await_copies(struct thread *, struct pollfd *copies, size_t count, int64_t timeout_ns, long interruption);
handler on_close;

/* descriptors/transfers.c */
/* What a call has yet to move: its next buffer, and the length of all. */
struct rest {
  struct iovec next;
  size_t length;
};
struct rest rest_after(const struct thread *, size_t done);
bool call_blocks(const struct thread *, int mode);
int64_t timeout_of(struct copy, short event);
struct buffers {
  struct iovec parts[UIO_MAXIOV];
  size_t count, length;
};
int load_buffers(const struct thread *, size_t done, struct buffers *);
bool needs_socket(const struct thread *);
int message_flags(const struct thread *);
void await_event(struct thread *, struct copy, short event, int64_t timeout_ns);
handler on_read, on_stream_write;

/* sockets/ */
bool handle_socket_call(struct thread *);
struct socket *socket_with_inode(ino_t);
void keep_for_blocked_calls(struct process *, int descriptor);
void note_closing(void);
void sweep_sockets(void);
void close_sockets(void);
record_taker take_network_record;

/* descriptors/polls.c */
void write_time_left(const struct thread *, int64_t ns);
handler on_epoll_wait, on_epoll_pwait2, on_poll, on_select;

/* files/locks.c */
handler on_flock, on_set_lock, on_get_lock;

/* signals/signals.c */
#define SIGNAL_BIT(signal) (1ULL << ((signal) - 1))
struct signals {
  /* Pending for the thread, and for its process. */
  uint64_t own, shared;
  uint64_t blocked, ignored, caught;
};
struct signals signals_of(const struct thread *);
uint64_t pending_signals(const struct thread *);
bool is_signal(int number);
void note_signal(struct process *);
void send_death_signals(void);
void send_signals_of_neighbours(void);
bool take_signal(struct thread *, uint64_t set, siginfo_t *);
void await_signals(struct thread *, uint64_t set, int64_t deadline, long interruption);
handler before_delivery, set_death_signal, on_kill, on_pause, on_sigsuspend, on_sigtimedwait;

/* signals/interrupts.c */
/* The kernel's own results for a call that begins again after a handler with SA_RESTART, and after any handler. */
enum { RESTARTS_IF_ASKED = -512, RESTARTS = -513 };
void park_interruptibly(struct thread *, enum state, int64_t deadline, long interruption);
bool use_mask(struct thread *, uint64_t address, size_t length);
struct thread *interrupt_a_wait(void);

/* descriptors/stand-ins.c */
struct stand_in *create_stand_in(struct thread *, int flags);
struct stand_in *stand_in_at(const struct process *, int descriptor);
void add_count(const struct stand_in *, uint64_t count);
void clear_count(const struct stand_in *);
void sweep_stand_ins(void);

/* signals/signalfd.c */
void update_signalfds(const struct process *);
void watch_signalfd(struct thread *, struct stand_in *);
void read_signalfd(struct thread *, const struct stand_in *, struct iovec buffer);
handler on_signalfd;

/* time/timers.c */
int64_t fire_timers(void);
void move_wall_timers(int64_t jump_ns);
bool take_jump(struct timer *);
void note_timer_signal(const struct process *, siginfo_t *);
void delete_timer(struct timer *);
void delete_timers(const struct process *);
handler on_alarm, on_itimer, on_timer_create, on_timer_call, on_timerfd_create, on_timerfd_call;

/* descriptors/streams.c */
extern struct bytes step_output, step_errors;
void reserve(struct bytes *, size_t more);
void add_input(const char *data, size_t length);
bool feed_input(void);
bool drain_output(void);
bool unblock_output(void);

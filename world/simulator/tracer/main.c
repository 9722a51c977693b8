/*
 * supervisor FOLDER VDSO: answers the requests of bridge.ts, one at a time, through two FIFOs in the folder. When they
 * close, it kills its programs and removes the folder. If it is killed itself, the kernel kills them.
 */

#include "supervisor.h"

#include <ftw.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <sys/uio.h>

enum command { START, STEP, KILL, SHARE_PROCESSOR, LEAVE_PROCESSOR };

/* `length` bytes follow: a step's input, or the strings that `start` describes. Then come the records. */
struct request {
  uint32_t command, slot, seed, first_id;
  double steady_ns, wall_origin_ms;
  uint32_t length, caller_tid;
  struct disk disk;
  uint32_t records_length, machine;
};

/* The bytes of standard output, of standard error and of the records follow, and one for each woken slot. */
struct reply {
  int32_t outcome, detail;
  /* Negative if the program waits for input only. */
  double next_ns;
  uint32_t output_length, errors_length;
  uint32_t disk_work, records_length;
  uint32_t stops, digest, woken_count, unused;
};

static const char *folder;
static int requests, replies = -1;

/* The last words go into a reply with no known outcome, or to standard output before the FIFOs are open. */
_Noreturn void fail(const char *what) {
  struct {
    struct reply reply;
    char text[200];
  } last = {.reply.outcome = -1};
  snprintf(last.text, sizeof last.text, "%s: %s", what, strerror(errno));
  last.reply.errors_length = strlen(last.text);
  if (replies < 0 || write(replies, &last, sizeof last.reply + last.reply.errors_length) < 0) puts(last.text);
  exit(1);
}

void *resized(void *memory, size_t size) {
  void *moved = realloc(memory, size == 0 ? 1 : size);
  if (moved == NULL) fail("realloc");
  return moved;
}

static int remove_entry(const char *path, const struct stat *status, int kind, struct FTW *place) {
  (void)status, (void)kind, (void)place;
  remove(path);
  return 0;
}

static void clean_up(void) {
  leave_processor();
  kill_all_programs();
  nftw(folder, remove_entry, 16, FTW_DEPTH | FTW_PHYS | FTW_MOUNT);
}

/* Reads until `bytes` has at least this length. Exits when the other side has gone. */
static void receive(struct bytes *bytes, size_t length) {
  while (bytes->length < length) {
    reserve(bytes, length - bytes->length + PAGE_BYTES);
    ssize_t got = read(requests, bytes->data + bytes->length, bytes->capacity - bytes->length);
    if (got > 0) bytes->length += got;
    else if (got == 0 || errno != EINTR) exit(0);
  }
}

static void send_reply(int64_t next) {
  uint8_t woken[SLOTS];
  struct reply reply = {program->outcome, program->detail, next == NEVER ? -1 : next,
                        step_output.length, step_errors.length, pending_disk_work(), step_records.length,
                        program->stops, program->digest, 0, 0};
  reply.woken_count = take_woken(woken);
  struct iovec parts[] = {{&reply, sizeof reply},
                          {step_output.data, step_output.length},
                          {step_errors.data, step_errors.length},
                          {step_records.data, step_records.length},
                          {woken, reply.woken_count}};
  for (size_t first = 0; first < COUNT_OF(parts);) {
    ssize_t sent = writev(replies, parts + first, COUNT_OF(parts) - first);
    if (sent < 0 && errno != EINTR) exit(0);
    for (; sent >= 0 && first < COUNT_OF(parts) && (size_t)sent >= parts[first].iov_len; first++) sent -= parts[first].iov_len;
    if (sent > 0) parts[first] = (struct iovec){(char *)parts[first].iov_base + sent, parts[first].iov_len - sent};
  }
  program->outputs += step_output.length > 0;
  step_output.length = step_errors.length = step_records.length = 0;
}

/*
 * `text` holds strings that end in a zero: the directory, the number of words in the command, those words, and the
 * environment.
 */
static void start(const struct request *request, char *text) {
  char **strings = resized(NULL, (request->length + 2) * sizeof *strings);
  size_t count = 0;
  for (char *next = text; next < text + request->length; next += strlen(next) + 1) strings[count++] = next;
  strings[count] = NULL;
  size_t words = atoi(strings[1]);
  memmove(strings + 1, strings + 2, words * sizeof *strings);
  strings[1 + words] = NULL;
  kill_program();
  *program = (struct program){.seed = request->seed, .first_id = request->first_id, .machine = request->machine};
  take_records(text + request->length, request->records_length);
  launch(strings[0], strings + 1, strings + 2 + words);
  free(strings);
}

static int64_t step(const struct request *request, const char *input) {
  if (program->outcome != WAITING) return NEVER;
  // The program's own time may be a little ahead.
  if (request->steady_ns > now()) program->clock->steady_ns = request->steady_ns;
  set_wall_origin((int64_t)request->wall_origin_ms * MS);
  program->disk = request->disk;
  add_input(input, request->length);
  take_records(input + request->length, request->records_length);
  send_signals_of_neighbours();
  int64_t next = run_step();
  sweep_sockets();
  return next;
}

static int open_fifo(const char *name, int flags) {
  int fifo = open(name, flags | O_CLOEXEC);
  if (fifo < 0) fail(name);
  return fifo;
}

int main(int count, char **words) {
  if (count != 3) return 2;
  folder = words[1];
  atexit(clean_up);
  signal(SIGPIPE, SIG_IGN);
  load_vdso(words[2]);
  open_list_of_stops();
  if (prctl(PR_SET_CHILD_SUBREAPER, 1) != 0) fail("prctl");
  if (chdir(folder) != 0 || mkfifo("requests", 0600) != 0 || mkfifo("replies", 0600) != 0) fail(folder);
  describe_machine();
  // The other side opens both FIFOs when it sees this line, and then closes our standard input. So does its death.
  requests = open_fifo("requests", O_RDONLY | O_NONBLOCK);
  int held = open_fifo("replies", O_RDWR);
  replies = open_fifo("replies", O_WRONLY);
  if (puts("ready") < 0 || fflush(stdout) != 0) return 1;
  getchar();
  close(held);
  fcntl(requests, F_SETFL, 0);
  start_ticking();
  use_batch_policy();
  // Switching between processes is quicker if they agree in this. So we must not read the clock through the vDSO.
  trap_counter();

  for (struct bytes bytes = {0};; bytes.length = 0) {
    struct request request;
    receive(&bytes, sizeof request);
    memcpy(&request, bytes.data, sizeof request);
    receive(&bytes, sizeof request + request.length + request.records_length);
    select_program(request.slot);
    int64_t next = NEVER;
    if (request.command == START) start(&request, bytes.data + sizeof request);
    else if (request.command == STEP) next = step(&request, bytes.data + sizeof request);
    else if (request.command == SHARE_PROCESSOR) share_processor(request.caller_tid);
    else if (request.command == LEAVE_PROCESSOR) leave_processor();
    if (request.command == STEP) report_observations();
    if (request.command == KILL || program->outcome != WAITING) kill_program();
    send_reply(next);
  }
}

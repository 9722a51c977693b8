/*
 * Handles a server's execve without revealing the real path behind the virtual one. The kernel copies the path to the
 * top of the new stack, so we pad it to a fixed length and overwrite it afterwards. The kernel would also pass that
 * path to a script's interpreter, so we resolve #! lines ourselves.
 */

#include "../tracer.h"
#include "files.h"

#define SCRIPTS_MAX 5
#define HEAD_BYTES 256
/* The tracee's scratch memory holds the real path, then the arguments that we add, and then the new argv array. */
#define PREFIX_ARGS_MAX (2 * SCRIPTS_MAX + 1)
#define POINTERS_OFFSET ((1 + PREFIX_ARGS_MAX) * PATH_MAX)
#define POINTERS_MAX ((SCRATCH_BYTES - POINTERS_OFFSET) / sizeof(uint64_t))

/* The addresses of the arguments that replace argv[0], from last to first. */
struct argv_prefix {
  uint64_t args[PREFIX_ARGS_MAX];
  size_t count;
};

/* The path of the current call. */
static char program_name[PATH_MAX];

static void prepend_arg(const struct thread *thread, struct argv_prefix *prefix, const char *arg) {
  size_t i = prefix->count++;
  prefix->args[i] = put_in_scratch(thread, (1 + i) * PATH_MAX, arg);
}

/* Returns false unless it is a script that may be executed. `*option` may become empty. */
static bool parse_shebang(const char *real_path, char head[HEAD_BYTES], char **interpreter, char **option) {
  int file = open(real_path, O_RDONLY | O_CLOEXEC | O_NONBLOCK);
  if (file < 0) return false;
  ssize_t length = pread(file, memset(head, 0, HEAD_BYTES), HEAD_BYTES - 1, 0);
  close(file);
  if (length < 2 || head[0] != '#' || head[1] != '!' || access(real_path, X_OK) != 0) return false;
  char *end = strchrnul(head, '\n');
  while (end[-1] == ' ' || end[-1] == '\t') end--;
  *end = 0;
  *interpreter = head + 2 + strspn(head + 2, " \t");
  end = *interpreter + strcspn(*interpreter, " \t");
  *option = end + strspn(end, " \t");
  *end = 0;
  return **interpreter != 0;
}

/* Changes `file` to the program that the kernel must load. */
static int find_interpreter(const struct thread *thread, struct resolved_path *file, struct argv_prefix *prefix) {
  char head[HEAD_BYTES], *interpreter, *option;
  for (int scripts = 0; parse_shebang(file->real_path, head, &interpreter, &option); scripts++) {
    if (scripts == SCRIPTS_MAX) return -ELOOP;
    if (prefix->count == 0) prepend_arg(thread, prefix, program_name);
    if (*option != 0) prepend_arg(thread, prefix, option);
    prepend_arg(thread, prefix, interpreter);
    int error = resolve_path(thread, AT_FDCWD, interpreter, LOOKUP_FOLLOW, file);
    if (error != 0) return error;
  }
  return 0;
}

static int replace_argv0(const struct thread *thread, uint64_t *address, const struct argv_prefix *prefix) {
  static uint64_t argv[POINTERS_MAX];
  size_t count = 0;
  for (; count < prefix->count; count++) argv[count] = prefix->args[prefix->count - 1 - count];
  uint64_t arg, cursor = *address;
  read_memory(thread, cursor, &arg, sizeof arg);
  do {
    if (count == POINTERS_MAX) return -E2BIG;
    if (arg != 0 && !read_memory(thread, cursor += sizeof arg, &arg, sizeof arg)) return -EFAULT;
    argv[count++] = arg;
  } while (arg != 0);
  *address = SCRATCH_ADDRESS + POINTERS_OFFSET;
  write_memory(thread, *address, argv, count * sizeof arg);
  return 0;
}

/*
 * Programs on the user's PATH are found through links that the tracer makes (search-path.c). This passes the link's
 * target as argv[0], because a program may look for its other files beside that path.
 */
static void skip_program_link(const struct thread *thread, struct argv_prefix *prefix) {
  struct resolved_path link;
  if (!is_program_link(program_name) || resolve_path(thread, AT_FDCWD, program_name, 0, &link) != 0) return;
  if (read_link(thread, &link, program_name) == 0) prepend_arg(thread, prefix, program_name);
}

static void run_exec(struct thread *thread, struct call call) {
  set_registers(thread->tid, with_call(thread->registers, call), call.number);
  int status = run_until_stop(thread, PTRACE_SYSCALL);
  thread->call.number = NO_CALL;
  if (status == NO_STOP) return;
  if (ptrace_event_of(status) == PTRACE_EVENT_EXEC) return on_exec(thread);
  registers after;
  get_registers(thread->tid, &after);
  answer_call(thread, result_of(&after));
}

void execute_program(struct thread *thread, const struct resolved_path *resolved, int next_arg) {
  read_path(thread, argument(thread, next_arg - 1), program_name);
  // `next_arg` is the index of argv, which follows the path. An empty path means execveat on a descriptor.
  if (program_name[0] == 0) return run_exec(thread, thread->call);
  if (call_number(thread) == SYS_execveat && program_name[0] != '/') strcpy(program_name, resolved->virtual_path);
  struct resolved_path file = *resolved;
  struct argv_prefix prefix = {0};
  struct call call = thread->call;
  skip_program_link(thread, &prefix);
  int error = find_interpreter(thread, &file, &prefix);
  if (error == 0 && prefix.count > 0) error = replace_argv0(thread, &call.arguments[next_arg], &prefix);
  if (error != 0) return answer_call(thread, error);
  char padded[PATH_MAX];
  memset(padded, '/', sizeof padded);
  strcpy(padded + sizeof padded - 1 - strlen(file.real_path), file.real_path);
  call.arguments[next_arg - 1] = put_in_scratch(thread, 0, padded);
  run_exec(thread, call);
}

void map_scratch(struct thread *thread) {
  struct call call = {SYS_mmap, {SCRATCH_ADDRESS, SCRATCH_BYTES, PROT_READ | PROT_WRITE, SCRATCH_FLAGS, -1, 0}};
  long result = inject_call(thread, call);
  if (result != SCRATCH_ADDRESS) end_program_with(OUTCOME_LOST, -result);
}

/* The address is that of the padded path on the new stack. */
void restore_program_name(struct thread *thread, uint64_t address) {
  char name[PATH_MAX] = "";
  if (program_name[0] == 0) return;
  write_memory(thread, address, strcpy(name, program_name), sizeof name);
  inject_call(thread, (struct call){SYS_prctl, {PR_SET_NAME, address + (basename(name) - name)}});
}

/* Starts a program under ptrace, and ends it with all its processes. */

#include "../supervisor.h"
#include "../disk/disk.h"
#include "../files/files.h"

#include <sys/personality.h>
#include <sys/prctl.h>

#define TRACE_OPTIONS                                                                                            \
  (PTRACE_O_TRACESECCOMP | PTRACE_O_TRACESYSGOOD | PTRACE_O_TRACEEXEC | PTRACE_O_TRACECLONE | PTRACE_O_TRACEFORK | \
   PTRACE_O_TRACEVFORK | PTRACE_O_EXITKILL)

static _Noreturn void refuse(const char *what) {
  dprintf(STDERR_FILENO, "%s: %s\n", what, strerror(errno));
  _exit(127);
}

/* Returns the real path of the directory. */
static const char *become_server(const char *directory) {
  static char real[PATH_MAX];
  become_ordinary_user();
  if (mmap((void *)SCRATCH_ADDRESS, SCRATCH_BYTES, PROT_READ | PROT_WRITE, SCRATCH_FLAGS, -1, 0) == MAP_FAILED)
    refuse("mmap");
  return to_real(directory, real) ? real : directory;
}

static _Noreturn void become_program(const int streams[3], const char *directory, char **command, char **environment) {
  prctl(PR_SET_PDEATHSIG, SIGKILL);
  // A signal to its own group must reach neither us nor another program.
  if (setpgid(0, 0) != 0) refuse("setpgid");
  for (int number = 0; number < 3; number++) dup2(streams[number], number);
  dup2(program->clock_file, CLOCK_DESCRIPTOR);
  fcntl(CLOCK_DESCRIPTOR, F_SETFD, 0);
  close_other_descriptors();
  signal(SIGPIPE, SIG_DFL);
  // Addresses decide the order of some hash tables. If a sandbox refuses this, the probe finds out whether it matters.
  personality(ADDR_NO_RANDOMIZE);
  if (chdir(is_server() ? become_server(directory) : directory) != 0) refuse(directory);
  if (ptrace(PTRACE_TRACEME, 0, NULL, NULL) != 0) refuse("ptrace");
  kill(getpid(), SIGSTOP);
  if (!install_filter(program->began_as_go)) refuse("seccomp");
  environ = environment;
  execvp(command[0], command);
  refuse(command[0]);
}

/* Returns the program's end of a new pipe. Ours never blocks. */
static int open_stream(int *ours, bool is_input) {
  int ends[2];
  if (pipe2(ends, O_CLOEXEC) != 0) fail("pipe");
  *ours = ends[is_input];
  fcntl(*ours, F_SETFL, O_NONBLOCK);
  return ends[!is_input];
}

static ino_t inode_of(int descriptor) {
  struct stat status;
  if (fstat(descriptor, &status) != 0) fail("fstat");
  return status.st_ino;
}

void launch(const char *directory, char **command, char **environment) {
  create_clock();
  if (is_server()) lend(directory);
  program->began_as_go = !is_server() && is_go_file(command[0]);
  int streams[3] = {open_stream(&program->input, true), open_stream(&program->output, false),
                    open_stream(&program->errors, false)};
  program->output_inode = inode_of(program->output);
  program->errors_inode = inode_of(program->errors);
  pid_t pid = fork();
  if (pid < 0) fail("fork");
  if (pid == 0) become_program(streams, directory, command, environment);
  program->input_reader = streams[STDIN_FILENO];
  close(streams[STDOUT_FILENO]);
  close(streams[STDERR_FILENO]);

  int status;
  while (waitpid(pid, &status, __WALL) < 0 && errno == EINTR) continue;
  if (!WIFSTOPPED(status)) {
    drain_output();
    give_up(NOT_STARTED, 0);
    return;
  }
  if (ptrace(PTRACE_SETOPTIONS, pid, NULL, TRACE_OPTIONS) != 0) fail("ptrace");
  program->root = add_process(pid, NULL)->process;
  // Find out now whether this system lets us look at a program's descriptors.
  copy_of(program->root, STDIN_FILENO);
}

void kill_program(void) {
  if (program->clock == NULL) return;
  EACH(process, program->processes) kill_process(process);
  EACH(process, program->processes) process->was_awaited = true;
  report_recent_files();
  program->root = NULL;
  sweep_dead();
  close_sockets();
  // Orphans have become our children.
  while (waitpid(-1, NULL, WNOHANG) > 0) continue;
  close(program->input);
  close(program->input_reader);
  close(program->output);
  close(program->errors);
  free(program->unread.data);
  free(program->real_ids);
  destroy_clock();
}

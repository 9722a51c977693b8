/* Starts a program under ptrace, and ends it with all its processes. */

#include "../tracer.h"
#include "../disk/disk.h"
#include "../files/files.h"

#include <sys/personality.h>
#include <sys/prctl.h>

#define TRACE_OPTIONS                                                                                            \
  (PTRACE_O_TRACESECCOMP | PTRACE_O_TRACESYSGOOD | PTRACE_O_TRACEEXEC | PTRACE_O_TRACECLONE | PTRACE_O_TRACEFORK | \
   PTRACE_O_TRACEVFORK | PTRACE_O_EXITKILL)

static _Noreturn void exit_with_error(const char *what) {
  dprintf(STDERR_FILENO, "%s: %s\n", what, strerror(errno));
  _exit(127);
}

/* Sets up the user and the scratch memory of a server's first process. Returns the real path of the directory. */
static const char *prepare_server(const char *directory) {
  static char real[PATH_MAX];
  become_ordinary_user();
  if (mmap((void *)SCRATCH_ADDRESS, SCRATCH_BYTES, PROT_READ | PROT_WRITE, SCRATCH_FLAGS, -1, 0) == MAP_FAILED)
    exit_with_error("mmap");
  return to_real_path(directory, real) ? real : directory;
}

/* Runs in the forked child. It stops before exec, and continues in the program's first step. */
static _Noreturn void exec_program(const int streams[3], const char *directory, char **command, char **environment) {
  prctl(PR_SET_PDEATHSIG, SIGKILL);
  // A signal to its own group must reach neither us nor another program.
  if (setpgid(0, 0) != 0) exit_with_error("setpgid");
  for (int number = 0; number < 3; number++) dup2(streams[number], number);
  dup2(program->clock_file, CLOCK_DESCRIPTOR);
  fcntl(CLOCK_DESCRIPTOR, F_SETFD, 0);
  close_other_descriptors();
  signal(SIGPIPE, SIG_DFL);
  // Addresses decide the order of some hash tables. If a sandbox refuses this call, the determinism check finds out
  // whether that matters.
  personality(ADDR_NO_RANDOMIZE);
  if (chdir(is_server() ? prepare_server(directory) : directory) != 0) exit_with_error(directory);
  if (ptrace(PTRACE_TRACEME, 0, NULL, NULL) != 0) exit_with_error("ptrace");
  kill(getpid(), SIGSTOP);
  if (!install_filter(program->began_as_go)) exit_with_error("seccomp");
  environ = environment;
  execvp(command[0], command);
  exit_with_error(command[0]);
}

/* Returns the program's end of a new pipe. Ours never blocks. */
static int open_stream(int *tracer_end, bool is_input) {
  int ends[2];
  if (pipe2(ends, O_CLOEXEC) != 0) die("pipe");
  *tracer_end = ends[is_input];
  fcntl(*tracer_end, F_SETFL, O_NONBLOCK);
  return ends[!is_input];
}

static ino_t inode_of(int descriptor) {
  struct stat status;
  if (fstat(descriptor, &status) != 0) die("fstat");
  return status.st_ino;
}

void launch_program(const char *directory, char **command, char **environment) {
  create_clock();
  // A server has its own /tmp and home. If the directory lies in the host's, make it visible.
  if (is_server()) expose_host_entry(directory);
  program->began_as_go = !is_server() && is_go_file(command[0]);
  int streams[3] = {open_stream(&program->stdin_pipe, true), open_stream(&program->stdout_pipe, false),
                    open_stream(&program->stderr_pipe, false)};
  program->stdout_inode = inode_of(program->stdout_pipe);
  program->stderr_inode = inode_of(program->stderr_pipe);
  pid_t pid = fork();
  if (pid < 0) die("fork");
  if (pid == 0) exec_program(streams, directory, command, environment);
  program->input_reader = streams[STDIN_FILENO];
  close(streams[STDOUT_FILENO]);
  close(streams[STDERR_FILENO]);

  int status;
  while (waitpid(pid, &status, __WALL) < 0 && errno == EINTR) continue;
  if (!WIFSTOPPED(status)) {
    drain_output();
    end_program_with(OUTCOME_NOT_STARTED, 0);
    return;
  }
  if (ptrace(PTRACE_SETOPTIONS, pid, NULL, TRACE_OPTIONS) != 0) die("ptrace");
  program->root = add_process(pid, NULL)->process;
  // Find out now whether this system lets us look at a program's descriptors.
  get_fd_copy(program->root, STDIN_FILENO);
}

void kill_program(void) {
  // Only a running program has a clock.
  if (program->clock == NULL) return;
  EACH(process, program->processes) kill_process(process);
  EACH(process, program->processes) process->is_reaped = true;
  scan_mapped_files();
  report_recent_files();
  program->root = NULL;
  free_dead_tasks();
  close_sockets();
  // Orphans have become our children.
  while (waitpid(-1, NULL, WNOHANG) > 0) continue;
  close(program->stdin_pipe);
  close(program->input_reader);
  close(program->stdout_pipe);
  close(program->stderr_pipe);
  free(program->pending_input.data);
  free(program->real_ids);
  destroy_clock();
}

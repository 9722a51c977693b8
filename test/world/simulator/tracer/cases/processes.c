/* Children, groups and sessions. */

#include "cases.h"

#include <netinet/in.h>
#include <sys/personality.h>
#include <sys/stat.h>

static long exit_soon(void) { return usleep(1000) + 5; }

CASE(a_parent_learns_how_its_children_ended) {
  SHOW(reap(start_child(exit_soon)));
  pid_t child = start_child(wait_forever);
  siginfo_t info;
  SHOW(waitpid(child, NULL, WNOHANG | WUNTRACED));
  SHOW(waitid(P_PID, child, &info, WEXITED | WNOHANG) == 0 && info.si_pid == 0);
  SHOW(waitid(P_PID, child, &info, 0));
  SHOW(waitpid(child, NULL, 0x100));
  SHOW(waitpid(getpid(), NULL, 0));
  kill(child, SIGTERM);
  SHOW(waitid(P_ALL, 0, &info, WEXITED | WNOWAIT) == 0 && info.si_pid == child);
  SHOW(info.si_status);
  SHOW(kill(child, 0));
  SHOW(reap(child));
  SHOW(kill(child, 0));
  SHOW(wait(NULL));
  SHOW(system("echo shell | cat"));
}

CASE(ignored_children_leave_nothing_to_wait_for) {
  signal(SIGCHLD, SIG_IGN);
  start_child(exit_soon);
  start_child(exit_soon);
  SHOW(wait(NULL));
}

static pthread_t first;
static long outlive(void) { return SHOW(pthread_join(first, NULL)), 0; }

CASE(a_process_outlives_its_first_thread) {
  first = pthread_self();
  start_thread(outlive);
  pthread_exit(NULL);
}

static long execute(void) { return execlp("echo", "echo", "executed", NULL); }

CASE(any_thread_can_execute_a_program) {
  start_thread(wait_forever);
  join(start_thread(execute));
}

CASE(signals_and_waits_keep_to_a_group) {
  pid_t leader = start_child(wait_forever), member = start_child(wait_forever), other = start_child(wait_forever);
  SHOW(getpgrp() == getpid() && getpgid(leader) == getpid());
  SHOW(setpgid(member, leader));
  SHOW(setpgid(leader, 0));
  SHOW(setpgid(member, leader));
  handle(SIGTERM, 0);
  SHOW(kill(0, SIGTERM));
  SHOW(waitpid(0, NULL, 0) == other);
  SHOW(waitpid(0, NULL, 0));
  kill(leader, SIGKILL);
  SHOW(reap(leader));
  settle();
  SHOW(getpgid(member) == leader);
  SHOW(killpg(leader, SIGKILL));
  SHOW(waitpid(-leader, NULL, 0) == member);
  SHOW(killpg(leader, 0));
  SHOW(handled[SIGTERM]);
}

static long lead_session(void) {
  SHOW(getsid(0) == getppid());
  SHOW(setsid() == getpid() && getsid(0) == getpid() && getpgrp() == getpid());
  SHOW(setpgid(0, getppid()));
  return 0;
}

CASE(only_a_child_can_begin_a_session) {
  SHOW(setsid());
  SHOW(reap(start_child(lead_session)));
}

static long end_with_parent(void) { return prctl(PR_SET_PDEATHSIG, (long)parameter), pause(), getppid() == getpgrp(); }
static long leave_orphan(void) { return start_child(end_with_parent), settle(), 0; }

CASE(an_orphan_is_signalled_and_adopted) {
  handle(SIGUSR1, 0);
  prctl(PR_SET_CHILD_SUBREAPER, 1L);
  for (int turn = 0, status; turn < 2; turn++) {
    parameter = turn == 0 ? SIGUSR1 : SIGKILL;
    reap(start_child(leave_orphan));
    SHOW(wait(&status) > 0 ? status : -1);
  }
}

CASE(runtimes_can_try_out_the_kernel) {
  SHOW(personality(0xffffffff) >= 0);
  SHOW(fchmodat(AT_FDCWD, ".", 0755, AT_SYMLINK_NOFOLLOW));
}

CASE(erlang_can_bind_a_socket_that_it_never_uses) {
  struct sockaddr_in any_port = {.sin_family = AF_INET, .sin_addr = {htonl(INADDR_LOOPBACK)}};
  SHOW(bind(socket(AF_INET, SOCK_DGRAM, 0), (struct sockaddr *)&any_port, sizeof any_port));
}

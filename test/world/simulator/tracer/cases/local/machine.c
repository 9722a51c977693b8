/* Interfaces, threads that spin, and the limits for servers. */

#include "local.h"

#include <arpa/inet.h>
#include <ifaddrs.h>
#include <net/if.h>
#include <netdb.h>
#include <sys/epoll.h>
#include <sys/ioctl.h>
#include <sys/syscall.h>
#include <sys/timex.h>

static const char *text_of(const struct sockaddr *address) {
  return inet_ntoa(((const struct sockaddr_in *)address)->sin_addr);
}

CASE(loopback_is_among_the_interfaces) {
  struct ifaddrs *all;
  SHOW(getifaddrs(&all));
  for (struct ifaddrs *one = all; one != NULL; one = one->ifa_next)
    if (one->ifa_addr != NULL && one->ifa_addr->sa_family == AF_INET && !strcmp(text_of(one->ifa_addr), "127.0.0.1"))
      printf("%s %x %s\n", one->ifa_name, one->ifa_flags, text_of(one->ifa_netmask));
  SHOW(if_nametoindex("lo"));
  SHOW(if_nametoindex("no-such-thing"));
  puts(if_indextoname(1, (char[IF_NAMESIZE]){0}));
  static const int REQUESTS[] = {SIOCGIFFLAGS, SIOCGIFADDR, SIOCGIFNETMASK, SIOCGIFBRDADDR, SIOCGIFHWADDR};
  for (int at = 0; at < COUNT_OF(REQUESTS); at++) {
    struct ifreq request = {.ifr_name = "lo"};
    SHOW(ioctl(socket(AF_INET, SOCK_DGRAM, 0), REQUESTS[at], &request));
    printf("%x %s\n", request.ifr_flags, text_of(&request.ifr_addr));
  }
}

PROGRAM(lists_interfaces) {
  for (struct if_nameindex *one = if_nameindex(); one->if_name != NULL; one++) puts(one->if_name);
  struct ifreq all[8];
  struct ifconf list = {.ifc_len = sizeof all, .ifc_req = all};
  ioctl(new_stream(), SIOCGIFCONF, &list);
  for (size_t at = 0; at < list.ifc_len / sizeof *all; at++) puts(text_of(&all[at].ifr_addr));
}

/* The real kernel cannot judge this, because the host may have no network. */
PROGRAM(looks_up_configured_address) {
  struct addrinfo hints = {.ai_flags = AI_ADDRCONFIG, .ai_family = AF_INET}, *found;
  puts(getaddrinfo("127.0.0.1", NULL, &hints, &found) == 0 ? text_of(found->ai_addr) : "not found");
}

CASE(servers_can_try_out_the_kernel) {
  SHOW(syscall(SYS_perf_event_open, NULL, 0, -1, -1, 0L) < 0);
  SHOW(unshare(-1) < 0);
  struct timex state = {0};
  time_t before = time(NULL);
  SHOW(adjtimex(&state) < 0 || state.time.tv_sec >= before);
}

static _Atomic int stage;

static long spin_for_stage(void) {
  usleep(5000);
  for (stage = 1; stage != 2;) continue;
  return 0;
}

CASE(threads_can_spin_for_each_other) {
  handle(SIGTRAP, 0);
  set_blocked(SIGTRAP, true);
  pthread_t other = start_thread(spin_for_stage);
  while (stage != 1) continue;
  stage = 2;
  SHOW(join(other));
  raise(SIGTRAP);
  SHOW(handled[SIGTRAP]);
  set_blocked(SIGTRAP, false);
  SHOW(handled[SIGTRAP]);
  handle(SIGALRM, 0);
  ualarm(5000, 0);
  while (handled[SIGALRM] == 0) continue;
}

CASE(a_loop_can_spin_with_an_epoll) {
  int epoll = epoll_create1(0);
  struct epoll_event event;
  pthread_t other = start_thread(spin_for_stage);
  while (stage != 1) syscall(SYS_epoll_pwait, epoll, &event, 1, 0, NULL, 0);
  stage = 2;
  SHOW(join(other));
}

static pthread_spinlock_t lock;
static long uses;

static long change_under_lock(void) {
  usleep(5000);
  while (pthread_spin_trylock(&lock) != 0) usleep(1000);
  stage = 1;
  return pthread_spin_unlock(&lock);
}

CASE(a_long_loop_can_spin_with_a_lock) {
  pthread_spin_init(&lock, PTHREAD_PROCESS_PRIVATE);
  pthread_t other = start_thread(change_under_lock);
  for (int seen = 0; seen == 0;) {
    pthread_spin_lock(&lock);
    __atomic_fetch_add(&uses, 1, __ATOMIC_RELAXED);
    for (int look = 0; look < 15; look++) seen = stage;
    pthread_spin_unlock(&lock);
    for (int look = 0; look < 15; look++) seen = stage;
  }
  SHOW(join(other));
}

PROGRAM(spins_for_ever) {
  while (stage == 0) continue;
}

/* Without optimisation, only memory holds the count. */
PROGRAM(computes) {
  struct timespec before = ms_from_now(CLOCK_MONOTONIC, 0);
  for (int count = 0; count < 200000000; count++) continue;
  printf("%ld us\n", (ms_from_now(CLOCK_MONOTONIC, 0).tv_nsec - before.tv_nsec) / 1000);
}

PROGRAM(forks_now_and_then) {
  for (int count = 0; count < 1100; count++, usleep(200000))
    if (vfork() == 0) _exit(0);
    else wait(NULL);
}

/* instructions CASE: prints what the processor tells a program without a system call. */

#define _GNU_SOURCE
#include <signal.h>
#include <stdbool.h>
#include <stdio.h>
#include <string.h>
#include <sys/auxv.h>
#include <unistd.h>

#include "../../../../world/simulator/tracer/processor/architecture.h"

#ifdef __x86_64__
#include <cpuid.h>

static unsigned long counter(void) { return __builtin_ia32_rdtsc(); }
static unsigned long frequency(void) { return 1000000000; }
static void *signed_pointer(void) { return NULL; }

static bool has_random(void) {
  unsigned a, b, c, d;
  __cpuid(1, a, b, c, d);
  return c & bit_RDRND;
}

/* Never called. It is here to be found in the file. */
__attribute__((target("rdrnd"))) unsigned draw(void) {
  unsigned number;
  while (!__builtin_ia32_rdrand32_step(&number)) continue;
  return number;
}

/* The handler returns to CPUID, with SIGSEGV pending. So the tracer sees a trap even where the machine has none. */
static void raise_on_return(int signal) {
  (void)signal;
  raise(SIGSEGV);
}

static void ignore(int signal) { (void)signal; }

static void print_cpuid(bool is_trapped) {
  static const unsigned ASKED[][2] = {{0, 0}, {1, 0}, {7, 0}, {7, 1}, {0x80000002, 0}, {7, 251}, {7, 0}};
  struct sigaction action = {.sa_handler = is_trapped ? raise_on_return : ignore};
  sigaddset(&action.sa_mask, SIGSEGV);
  sigaction(SIGTRAP, &action, NULL);
  for (size_t at = 0; at < sizeof ASKED / sizeof *ASKED; at++) {
    unsigned a = ASKED[at][0], b, c = ASKED[at][1], d;
    __asm__ volatile("int3; cpuid" : "+a"(a), "=b"(b), "+c"(c), "=d"(d));
    if (!is_trapped && ASKED[at][0] == 1) b &= 0xffffff, c &= ~bit_RDRND;
    if (!is_trapped && ASKED[at][0] == 7 && ASKED[at][1] == 0) b &= ~bit_RDSEED, c &= ~bit_RDPID;
    printf("%x %x %x %x\n", a, b, c, d);
  }
}
#else
static unsigned long counter(void) {
  unsigned long value;
  __asm__ volatile("mrs %0, cntvct_el0" : "=r"(value));
  return value;
}

static unsigned long frequency(void) {
  unsigned long value;
  __asm__ volatile("mrs %0, cntfrq_el0" : "=r"(value));
  return value;
}

/* The hint is PACIA1716, which does nothing on a processor that cannot sign. */
static void *signed_pointer(void) {
  register void *pointer __asm__("x17") = NULL;
  __asm__ volatile("hint 8" : "+r"(pointer));
  return pointer;
}

static bool has_random(void) { return getauxval(AT_HWCAP2) & HWCAP2_RNG; }
#endif

static void print_counter(void) {
  unsigned long first = counter();
  sleep(60);
  printf("%lu s from %lu\n", (counter() - first) / frequency(), first);
}

/* Only our vDSO can use up the free readings: after a real call, the tracer would renew them. */
static void print_readings(void) {
  volatile struct clock_page *page = (struct clock_page *)CLOCK_ADDRESS;
  int before = page->free_readings = 3;
  for (int reading = 0; reading < 3; reading++) clock_gettime(CLOCK_MONOTONIC, &(struct timespec){0});
  printf("%d\n", before - page->free_readings);
}

int main(int count, char **words) {
  if (count != 2) return 2;
  if (strcmp(words[1], "counter") == 0) print_counter();
  if (strcmp(words[1], "features") == 0) printf("random %d, signature %lu\n", has_random(), (long)signed_pointer());
  if (strcmp(words[1], "readings") == 0) print_readings();
#ifdef __x86_64__
  if (strcmp(words[1], "trapped_cpuid") == 0) print_cpuid(true);
  if (strcmp(words[1], "expected_cpuid") == 0) print_cpuid(false);
#endif
  return 0;
}

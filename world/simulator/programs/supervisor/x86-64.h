/* x86-64. architecture.h explains each name. */

#define ARCHITECTURE AUDIT_ARCH_X86_64
#define CALL_INSTRUCTION 0x050f
#define CLONE_CHILD_ID 3
#define CLOCK_ADDRESS 0x6f0000000000
#define VDSO_CLOCK_GETTIME __vdso_clock_gettime

static inline void get_registers(pid_t tid, registers *r) { ptrace(PTRACE_GETREGS, tid, NULL, r); }

static inline void set_registers(pid_t tid, registers r, long number) {
  r.orig_rax = number;
  ptrace(PTRACE_SETREGS, tid, NULL, &r);
}

static inline struct call call_in(const registers *r) {
  return (struct call){r->orig_rax, {r->rdi, r->rsi, r->rdx, r->r10, r->r8, r->r9}};
}

static inline long result_in(const registers *r) { return r->rax; }
static inline uint64_t instruction_pointer(const registers *r) { return r->rip; }
static inline uint64_t stack_pointer(const registers *r) { return r->rsp; }

static inline registers with_call(registers r, struct call call) {
  r.rax = call.number;
  r.rdi = call.arguments[0];
  r.rsi = call.arguments[1];
  r.rdx = call.arguments[2];
  r.r10 = call.arguments[3];
  r.r8 = call.arguments[4];
  r.r9 = call.arguments[5];
  return r;
}

static inline registers with_result(registers r, long result) {
  r.rax = result;
  return r;
}

static inline registers rewound(registers r) {
  r.rip -= 2;
  return r;
}

static inline bool trap_counter(void) { return prctl(PR_SET_TSC, PR_TSC_SIGSEGV) == 0; }

/* The counter runs at 1 GHz. */
static inline bool emulate(registers *r, uint32_t code, struct clock_page *clock) {
  enum { RDTSC = 0x310f, RDTSCP = 0xf9010f };
  bool tells_core = (code & 0xffffff) == RDTSCP;
  if (!tells_core && (code & 0xffff) != RDTSC) return false;
  uint64_t cycles = read_clock(clock, CLOCK_MONOTONIC);
  r->rax = (uint32_t)cycles;
  r->rdx = cycles >> 32;
  if (tells_core) r->rcx = 0;
  r->rip += tells_core ? 3 : 2;
  return true;
}

static inline long call_kernel(long number, long first, long second) {
  long result;
  __asm__ volatile("syscall" : "=a"(result) : "a"(number), "D"(first), "S"(second) : "rcx", "r11", "memory");
  return result;
}

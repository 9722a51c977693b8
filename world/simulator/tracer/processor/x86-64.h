/*
 * The tracer's access to registers and instructions on x86-64, with the emulation of CPUID and RDTSC. architecture.h
 * documents each name.
 */

#define ARCHITECTURE AUDIT_ARCH_X86_64
#define CALL_INSTRUCTION 0x050f
#define CLONE_CHILD_ID 3
/* ThreadSanitizer allows mappings only in a few ranges. */
#define CLOCK_ADDRESS 0x7e8000000000
#define VDSO_NAME(name) __vdso_##name
#define HIDDEN_HWCAP2 0UL
#define RANDOM_FUNCTION                                \
  "\x50"                 /* push %rax */               \
  "\x48\x89\xe7"         /* mov %rsp, %rdi */          \
  "\xbe\x04\x00\x00\x00" /* mov $4, %esi */            \
  "\x31\xd2"             /* xor %edx, %edx */          \
  "\xb8\x3e\x01\x00\x00" /* mov $SYS_getrandom, %eax */\
  "\x0f\x05"             /* syscall */                 \
  "\x59"                 /* pop %rcx */                \
  "\x89\xc8"             /* mov %ecx, %eax */          \
  "\xc3"                 /* ret */

/* ARCH_SET_CPUID of arch_prctl(2). */
#define ALLOW_CPUID 0x1012

static inline void get_registers(pid_t tid, registers *r) { ptrace(PTRACE_GETREGS, tid, NULL, r); }

static inline void set_registers(pid_t tid, registers r, long number) {
  r.orig_rax = number;
  ptrace(PTRACE_SETREGS, tid, NULL, &r);
}

static inline struct call decode_call(const registers *r) {
  return (struct call){r->orig_rax, {r->rdi, r->rsi, r->rdx, r->r10, r->r8, r->r9}};
}

static inline long result_of(const registers *r) { return r->rax; }
static inline uint64_t instruction_pointer(const registers *r) { return r->rip; }
static inline uint64_t stack_pointer(const registers *r) { return r->rsp; }
static inline uint64_t frame_pointer(const registers *r) { return r->rbp; }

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

static inline registers rewind_to_call(registers r) {
  r.rip -= 2;
  return r;
}

static inline bool trap_cycle_counter(void) { return prctl(PR_SET_TSC, PR_TSC_SIGSEGV) == 0; }

/* Makes CPUID raise SIGSEGV. Programs ask it whether there are random instructions, which cannot be trapped. */
static const struct call CPU_SETUP_CALLS[] = {{SYS_arch_prctl, {ALLOW_CPUID, false}}};

struct cpuid {
  bool is_known;
  uint32_t leaf, subleaf, eax, ebx, ecx, edx;
};

/* The processor's answer, without its random instructions and without the number of the core. */
static inline struct cpuid read_masked_cpuid(uint32_t leaf, uint32_t subleaf) {
  enum { RDRAND = 1 << 30, RDSEED = 1 << 18, RDPID = 1 << 22 };
  struct cpuid result = {.is_known = true, .leaf = leaf, .subleaf = subleaf};
  raw_syscall(SYS_arch_prctl, ALLOW_CPUID, true);
  __asm__ volatile("cpuid"
                   : "=a"(result.eax), "=b"(result.ebx), "=c"(result.ecx), "=d"(result.edx)
                   : "a"(leaf), "c"(subleaf)
                   : "memory");
  // The tracer traps CPUID too, because context switches are faster between processes with the same setting.
  raw_syscall(SYS_arch_prctl, ALLOW_CPUID, false);
  // The top byte of ebx is the core's APIC id.
  if (leaf == 1) result.ecx &= ~RDRAND, result.ebx &= 0xffffff;
  if (leaf == 7 && subleaf == 0) result.ebx &= ~RDSEED, result.ecx &= ~RDPID;
  // These leaves give the core's position in the CPU topology.
  if (leaf == 0xb || leaf == 0x1f || leaf == 0x80000026) result.edx = 0;
  if (leaf == 0x8000001e) result.eax = 0, result.ebx &= ~0xff, result.ecx &= ~0xff;
  return result;
}

/* Answers are kept, because glibc may ask hundreds of times at each start, and a virtual machine answers slowly. */
static inline void emulate_cpuid(registers *r) {
  static struct cpuid cache[251];
  uint32_t leaf = r->rax, subleaf = r->rcx;
  struct cpuid *cached = &cache[(leaf + 37 * subleaf) % (sizeof cache / sizeof *cache)];
  if (!cached->is_known || cached->leaf != leaf || cached->subleaf != subleaf)
    *cached = read_masked_cpuid(leaf, subleaf);
  r->rax = cached->eax;
  r->rbx = cached->ebx;
  r->rcx = cached->ecx;
  r->rdx = cached->edx;
}

/* The counter runs at 1 GHz. */
static inline void emulate_rdtsc(registers *r, struct clock_page *clock) {
  uint64_t cycles = read_cycles(clock);
  r->rax = (uint32_t)cycles;
  r->rdx = cycles >> 32;
}

static inline bool emulate_instruction(registers *r, uint32_t code, struct clock_page *clock) {
  enum { CPUID = 0xa20f, RDTSC = 0x310f, RDTSCP = 0xf9010f };
  bool is_rdtscp = (code & 0xffffff) == RDTSCP;
  if ((code & 0xffff) == CPUID) emulate_cpuid(r);
  else if ((code & 0xffff) == RDTSC || is_rdtscp) emulate_rdtsc(r, clock);
  else return false;
  if (is_rdtscp) r->rcx = 0; // The number of the core.
  r->rip += is_rdtscp ? 3 : 2;
  return true;
}

static inline bool can_single_step(uint32_t code, const registers *r) {
  enum { PUSHF = 0x9c, POPF = 0x9d, INT3 = 0xcc };
  uint8_t first = code;
  // An epoll without a timeout makes no stop. Before Go 1.14, an idle thread may spin with it and never read the clock.
  if ((code & 0xffff) == CALL_INSTRUCTION)
    return (r->rax == SYS_epoll_wait || r->rax == SYS_epoll_pwait) && (int)r->r10 == 0;
  return first != PUSHF && first != POPF && first != INT3;
}

static inline void clear_step_flags(pid_t tid, uint32_t code) {
  enum { LOCK = 0xf0, PARITY = 1 << 2, HALF_CARRY = 1 << 4, TRAP = 1 << 8 };
  bool is_call = (code & 0xffff) == CALL_INSTRUCTION;
  if ((uint8_t)code != LOCK && !is_call) return;
  registers r;
  get_registers(tid, &r);
  // A call copies the flags to r11, and with them that of the single step.
  if (is_call) r.r11 &= ~TRAP;
  else r.eflags &= ~(PARITY | HALF_CARRY);
  set_registers(tid, r, NO_CALL);
}

#define BREAKPOINT_CODE "\xcc"
#define BREAKPOINT_TRAP_CODE SI_KERNEL

#define FULL(name) {NT_PRSTATUS, offsetof(registers, name), 8}
#define HALF(name) {NT_PRSTATUS, offsetof(registers, name), 4}
#define FLOATING(name, length) {NT_PRFPREG, offsetof(struct user_fpregs_struct, name), length}
#define X87(index) FLOATING(st_space[4 * index], 10)
static const struct register_range GDB_REGISTERS[] = {
    FULL(rax), FULL(rbx), FULL(rcx), FULL(rdx), FULL(rsi), FULL(rdi), FULL(rbp), FULL(rsp),
    FULL(r8), FULL(r9), FULL(r10), FULL(r11), FULL(r12), FULL(r13), FULL(r14), FULL(r15),
    FULL(rip), HALF(eflags), HALF(cs), HALF(ss), HALF(ds), HALF(es), HALF(fs), HALF(gs),
    X87(0), X87(1), X87(2), X87(3), X87(4), X87(5), X87(6), X87(7),
    // The control registers of the x87, which the kernel has in another format.
    {0, 0, 32},
    FLOATING(xmm_space, 256), FLOATING(mxcsr, 4), FULL(orig_rax), FULL(fs_base), FULL(gs_base)};
#undef FULL
#undef HALF
#undef FLOATING
#undef X87

static inline bool set_debug_register(pid_t tid, size_t index, uint64_t value) {
  return ptrace(PTRACE_POKEUSER, tid, offsetof(struct user, u_debugreg) + index * sizeof value, value) == 0;
}

static inline bool watch_words(pid_t tid, const uint64_t *addresses, size_t count) {
  const uint64_t CONTROL_REGISTER = 7, ENABLED = 1, WRITES_OF_8_BYTES = 9 << 16;
  uint64_t control = 0;
  for (size_t i = 0; i < count; i++) {
    if (!set_debug_register(tid, i, addresses[i])) return false;
    control |= ENABLED << 2 * i | WRITES_OF_8_BYTES << 4 * i;
  }
  return set_debug_register(tid, CONTROL_REGISTER, control);
}

static inline registers rewind_to_trap(registers r) {
  r.rip--;
  return r;
}

/*
 * It does the work of the instructions that the jump has replaced. Other calls than gettid (186) and getpid (39) go
 * back to glibc's own syscall instruction, where errno is set and stacks can be unwound.
 */
#define VDSO_SYSCALL                                                                       \
  ".pushsection .text; .globl __vdso_syscall; .type __vdso_syscall, @function\n"           \
  "__vdso_syscall: cmp $186, %rdi; je answer_id_call; cmp $39, %rdi; je answer_id_call\n"  \
  "mov %rdi, %rax; mov %rsi, %rdi; mov %rdx, %rsi; mov %rcx, %rdx; mov %r8, %r10\n"        \
  "mov %r9, %r8; mov 8(%rsp), %r9; jmp *%r11; .popsection"

static inline size_t redirect_wrapper(char code[PATCH_BYTES_MAX], long number, uint64_t target) {
  static const char ENDBR64[] = "\xf3\x0f\x1e\xfa";
  // The seven moves of VDSO_SYSCALL, and syscall.
  static const char ANY_WRAPPER[] = "\x48\x89\xf8\x48\x89\xf7\x48\x89\xd6\x48\x89\xca\x4d\x89\xc2\x4d\x89\xc8"
                                    "\x4c\x8b\x4c\x24\x08\x0f\x05";
  // lea 16(%rip), %r11, which is the address of that syscall.
  static const char SAVE_RETURN[] = "\x4c\x8d\x1d\x10\x00\x00\x00";
  // mov $number, %eax; syscall; ret; and a nop of 4 or 8 bytes up to the next function, which the jump needs too.
  char id_wrapper[] = "\xb8?\x00\x00\x00\x0f\x05\xc3\x0f\x1f";
  id_wrapper[1] = number;
  char *next = code + (memcmp(code, ENDBR64, sizeof ENDBR64 - 1) == 0 ? sizeof ENDBR64 - 1 : 0);
  if (number == ANY_CALL) {
    if (memcmp(next, ANY_WRAPPER, sizeof ANY_WRAPPER - 1) != 0) return 0;
    memcpy(next, SAVE_RETURN, sizeof SAVE_RETURN - 1);
    next += sizeof SAVE_RETURN - 1;
  } else {
    char nop_form = next[sizeof id_wrapper - 1];
    if (memcmp(next, id_wrapper, sizeof id_wrapper - 1) != 0 || (nop_form != '\x40' && nop_form != '\x84')) return 0;
  }
  // movabs $target, %rax; jmp *%rax
  char jump[] = "\x48\xb8--------\xff\xe0";
  memcpy(jump + 2, &target, sizeof target);
  memcpy(next, jump, sizeof jump - 1);
  return next + sizeof jump - 1 - code;
}

static inline long raw_syscall(long number, long first, long second) {
  long result;
  __asm__ volatile("syscall" : "=a"(result) : "a"(number), "D"(first), "S"(second) : "rcx", "r11", "memory");
  return result;
}

/*
 * The tracer's access to registers and instructions on aarch64 (arm64). architecture.h documents each name.
 *
 * At a PTRACE_SYSCALL stop, the kernel replaces x7 by an entry or exit marker, and ignores changes to it. So registers
 * that were read at such a stop must not be set at another kind of stop.
 */

#include <sys/uio.h>

#define ARCHITECTURE AUDIT_ARCH_AARCH64
#define CALL_INSTRUCTION 0xd4000001
#define CLONE_CHILD_ID 4
/* Some kernels have addresses of only 39 bits, and some have pages of 64 kB. */
#define CLOCK_ADDRESS 0x6f00000000
/* Signal handlers still return through the kernel's vDSO, which stays mapped. */
#define VDSO_NAME(name) __kernel_##name
/* HWCAP2_RNG, which announces the random number instructions. */
#define HIDDEN_HWCAP2 (1UL << 16)
/* No patch is needed: on aarch64, libstdc++ gets its random numbers from the kernel. */
#define RANDOM_FUNCTION ""
#define VDSO_SYSCALL ""

/* The older calls that aarch64 lacks. They get unused numbers, so that other files can list them all the same. */
enum {
  SYS_access = 900, SYS_alarm, SYS_arch_prctl, SYS_chmod, SYS_chown, SYS_creat, SYS_dup2, SYS_epoll_create,
  SYS_epoll_wait, SYS_eventfd, SYS_fork, SYS_futimesat, SYS_getdents, SYS_getpgrp, SYS_inotify_init, SYS_lchown,
  SYS_link, SYS_lstat, SYS_mkdir, SYS_mknod, SYS_open, SYS_pause, SYS_pipe, SYS_poll, SYS_readlink, SYS_rename,
  SYS_rmdir, SYS_select, SYS_signalfd, SYS_stat, SYS_symlink, SYS_time, SYS_unlink, SYS_utime, SYS_utimes, SYS_vfork
};

static inline void get_registers(pid_t tid, registers *r) {
  ptrace(PTRACE_GETREGSET, tid, (long)NT_PRSTATUS, &(struct iovec){r, sizeof *r});
}

static inline void set_registers(pid_t tid, registers r, long number) {
  ptrace(PTRACE_SETREGSET, tid, (long)NT_PRSTATUS, &(struct iovec){&r, sizeof r});
  ptrace(PTRACE_SETREGSET, tid, (long)NT_ARM_SYSTEM_CALL, &(struct iovec){&(int){number}, sizeof(int)});
}

static inline struct call decode_call(const registers *r) {
  return (struct call){(int)r->regs[8], {r->regs[0], r->regs[1], r->regs[2], r->regs[3], r->regs[4], r->regs[5]}};
}

static inline long result_of(const registers *r) { return r->regs[0]; }
static inline uint64_t instruction_pointer(const registers *r) { return r->pc; }
static inline uint64_t stack_pointer(const registers *r) { return r->sp; }
static inline uint64_t frame_pointer(const registers *r) { return r->regs[29]; }

static inline registers with_call(registers r, struct call call) {
  r.regs[8] = call.number;
  memcpy(r.regs, call.arguments, sizeof call.arguments);
  return r;
}

static inline registers with_result(registers r, long result) {
  r.regs[0] = result;
  return r;
}

static inline registers rewind_to_call(registers r) {
  r.pc -= 4;
  return r;
}

/* On aarch64, exec resets this trap, so CPU_SETUP_CALLS sets it instead. */
static inline bool trap_cycle_counter(void) { return true; }

enum { SET_ENABLED_KEYS = 60, ADDRESS_KEYS = 0xf };

static const struct call CPU_SETUP_CALLS[] = {
    // Traps the cycle counter, from Linux 6.12. Programs that never read it are deterministic on older kernels too.
    {SYS_prctl, {PR_SET_TSC, PR_TSC_SIGSEGV}},
    // Turns off the signing of pointers, whose keys the kernel draws anew for each program.
    {SYS_prctl, {SET_ENABLED_KEYS, ADDRESS_KEYS, 0}},
};

/* Emulates MRS reads of the counter and its frequency, 1 GHz. The lowest five bits name the target register. */
static inline bool emulate_instruction(registers *r, uint32_t code, struct clock_page *clock) {
  const uint32_t CNTFRQ = 0xd53be000, CNTVCT = 0xd53be040, CNTVCTSS = 0xd53be0c0, ZERO_REGISTER = 31;
  uint32_t source = code & ~31u, target = code & 31;
  if (source != CNTFRQ && source != CNTVCT && source != CNTVCTSS) return false;
  if (target != ZERO_REGISTER) r->regs[target] = source == CNTFRQ ? SECOND : read_cycles(clock);
  r->pc += 4;
  return true;
}

/* An exclusive store always fails after a step, so its loop would seem to spin. */
static inline bool can_single_step(uint32_t code, const registers *r) {
  (void)r;
  bool raises_exception = code >> 24 == 0xd4, is_exclusive = (code & 0x3f800000) == 0x08000000;
  return !raises_exception && !is_exclusive;
}

/* Atomic instructions set no flags on aarch64. */
static inline void clear_step_flags(pid_t tid, uint32_t code) { (void)tid, (void)code; }

#define BREAKPOINT_CODE "\x00\x00\x20\xd4"
#define BREAKPOINT_TRAP_CODE TRAP_BRKPT

/* x0 to x30, sp, pc and cpsr; then v0 to v31, fpsr and fpcr. */
static const struct register_range GDB_REGISTERS[] = {{NT_PRSTATUS, 0, 33 * 8 + 4}, {NT_PRFPREG, 0, 32 * 16 + 2 * 4}};

/* Not implemented: aarch64 traps before the write, so the thread would have to be stepped over it. */
static inline bool watch_words(pid_t tid, const uint64_t *addresses, size_t count) {
  (void)tid, (void)addresses;
  return count == 0;
}

static inline registers rewind_to_trap(registers r) { return r; }

/* Not implemented, so every call for an id stops. */
static inline size_t redirect_wrapper(char code[PATCH_BYTES_MAX], long number, uint64_t target) {
  (void)code, (void)number, (void)target;
  return 0;
}

static inline long raw_syscall(long number, long first, long second) {
  register long x8 __asm__("x8") = number, x0 __asm__("x0") = first, x1 __asm__("x1") = second;
  __asm__ volatile("svc 0" : "+r"(x0) : "r"(x8), "r"(x1) : "memory");
  return x0;
}

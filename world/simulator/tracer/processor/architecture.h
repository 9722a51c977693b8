/*
 * The tracer's interface to the CPU architecture. This header declares it, and includes the implementation for x86-64
 * or aarch64. No other file names a register or an instruction.
 *
 * Each implementation also defines these constants:
 *   ARCHITECTURE           its name in a seccomp filter
 *   CALL_INSTRUCTION       the code that makes a system call
 *   CLONE_CHILD_ID         which argument of clone says where the child keeps its id
 *   CLOCK_ADDRESS          where each process has its clock and then our vDSO, far from what runtimes reserve
 *   VDSO_NAME(name)        the name under which programs look for a function of the vDSO
 *   HIDDEN_HWCAP2          the features that programs are not told of in their auxiliary vector
 *   CPU_SETUP_CALLS        made after each exec, they hide what differs between runs, if the machine can do that
 *   RANDOM_FUNCTION        the code of a function that returns four bytes from getrandom, if random-device.c is needed
 *   VDSO_SYSCALL           the assembly of __vdso_syscall, to which `redirect_wrapper` sends glibc's syscall
 *   BREAKPOINT_CODE        the instruction of a breakpoint, whose SIGTRAP has the si_code BREAKPOINT_TRAP_CODE
 *   GDB_REGISTERS          the registers in the order in which gdb expects them
 */

#include <elf.h>
#include <linux/audit.h>
#include <stdbool.h>
#include <stddef.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/ptrace.h>
#include <sys/syscall.h>
#include <sys/types.h>
#include <sys/user.h>
#include <time.h>

#include "../time/clock.h"

typedef struct user_regs_struct registers;

struct call {
  long number;
  uint64_t arguments[6];
};

/* With this number the kernel skips a call that is about to begin, and does not restart one that has ended. */
#define NO_CALL (-1)

static inline void get_registers(pid_t tid, registers *);
/* Also tells the kernel which call the thread is in. */
static inline void set_registers(pid_t tid, registers, long number);

/* Valid until the call ends. */
static inline struct call decode_call(const registers *);
static inline long result_of(const registers *);
static inline uint64_t instruction_pointer(const registers *);
static inline uint64_t stack_pointer(const registers *);
static inline uint64_t frame_pointer(const registers *);

static inline registers with_call(registers, struct call);
static inline registers with_result(registers, long result);
/* Moves back to the instruction that has made the call. */
static inline registers rewind_to_call(registers);

/* Makes reading the cycle counter raise SIGSEGV, in this process and its children. Returns false on an error. */
static inline bool trap_cycle_counter(void);
/* Emulates the instruction that begins with these four bytes. Returns false if it is not one that we trap. */
static inline bool emulate_instruction(registers *, uint32_t code, struct clock_page *);

/* Whether the instruction makes no stop of its own, and does the same when ptrace runs it as a single step. */
static inline bool can_single_step(uint32_t code, const registers *);
/* After a single step, clears flags that no program uses but that would hide a cycle from threads/spins.c. */
static inline void clear_step_flags(pid_t tid, uint32_t code);

/* Bytes of one of the kernel's register sets, such as NT_PRSTATUS. With the set 0, they are unavailable. */
struct register_range {
  int set;
  size_t offset, length;
};

#define WATCHED_WORDS_MAX 4
/* Makes writes to just these aligned words of 8 bytes raise SIGTRAP. Returns false if the processor cannot. */
static inline bool watch_words(pid_t tid, const uint64_t *addresses, size_t count);
/* Moves back to the breakpoint that has raised SIGTRAP. */
static inline registers rewind_to_trap(registers);

#define PATCH_BYTES_MAX 32
/* Stands for the function syscall, which makes any call. */
#define ANY_CALL (-2)
/*
 * Changes the beginning of glibc's function for a call, so that it jumps to the target. Returns how many bytes to
 * write, or 0 if the code is not as expected.
 */
static inline size_t redirect_wrapper(char code[PATCH_BYTES_MAX], long number, uint64_t target);

/* A system call without the C library. */
static inline long raw_syscall(long number, long first, long second);

#ifdef __aarch64__
#include "aarch64.h"
#else
#include "x86-64.h"
#endif

/**
 * The constants that the simulator shares with the tracer, its ptrace program in C. Each export becomes a macro of the
 * same name. After a change, regenerate tracer/protocol.h with `node scripts/write-tracer-header.ts`.
 */

/** The FIFOs in the tracer's folder, and the line that the tracer prints once they exist. */
export const REQUEST_FIFO = 'requests';
export const REPLY_FIFO = 'replies';
export const READY_LINE = 'ready';

/**
 * The socket for gdb in the tracer's folder. Once it listens, the tracer sends an extra reply before that of the
 * current request: with this outcome, and the stopped process's id as its detail.
 */
export const GDB_SOCKET = 'gdb';
export const DEBUG_STOP_OUTCOME = 255;

/** The log of loaded files in the tracer's folder. Each entry is one of the marks, a path and a NUL. */
export const LOADED_FILES_LOG = 'loaded';
export const OPENED_MARK = 'o';
export const EXECUTED_MARK = 'x';

/** The subfolder of the tracer's folder with the replacements for files in /proc, /sys and /etc. */
export const MACHINE_FOLDER = '.machine';

/** How many programs one tracer can run at once. A reply names a slot in one byte. */
export const SLOTS = 256;

/** Programs see process and thread ids above the kernel's highest. Each start of a program gets its own range. */
export const FIRST_VIRTUAL_ID = 5_000_000;
export const IDS_PER_PROGRAM = 100_000;

/** What CLOCK_MONOTONIC reads at the start of a trial, for a program whose machine has no boot of its own. */
export const MONOTONIC_ORIGIN_NS = 1_000_000_000_000;

/** Each TCP acknowledgement costs a step, so they are batched. Every send buffer is at least twice this large. */
export const ACKNOWLEDGED_BYTES_MIN = 16384;

/** How many bytes and return addresses are recorded of one I/O event. */
export const IO_EVENT_BYTES_MAX = 65536;
export const STACK_FRAMES_MAX = 64;

/** Linux's defaults for somaxconn and ip_local_port_range. */
export const BACKLOG_MAX = 4096;
export const FIRST_EPHEMERAL_PORT = 32768;
export const EPHEMERAL_PORTS = 28232;

/** The machine that servers see, through both system calls and files. The user's id is also that of its group. */
export const USER_ID = 1000;
export const HOST_NAME = 'ordeal';
export const KERNEL_RELEASE = '5.8.0';
export const TOTAL_MEMORY_BYTES = 8 * 2 ** 30;
export const FREE_MEMORY_BYTES = 4 * 2 ** 30;

/** Paths in the file system that servers see (servers/view/mounts.ts). */
export const VIRTUAL_ROOT = '/ordeal';
export const VIRTUAL_HOME = '/ordeal/home';
export const PROGRAM_LINKS_FOLDER = '/ordeal/path';

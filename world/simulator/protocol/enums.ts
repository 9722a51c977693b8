/**
 * The enumerations that the simulator shares with the tracer, its ptrace program in C. A name's index is its number on
 * the wire. Some names and numbers enter trace hashes, so only append. After a change, regenerate tracer/protocol.h
 * with `node scripts/write-tracer-header.ts`.
 */

/** What a request asks the tracer to do. */
export const COMMANDS = [
  'start',
  'step',
  'kill',
  'pin-cpu',
  'unpin-cpu',
  'debug',
  'power-off',
  'settle-disk',
  'save-state',
  'load-state',
] as const;

/** How a step ended. After anything but 'waiting' the program is gone, and programs/ending.ts explains why. */
export const OUTCOMES = [
  'waiting',
  'exited',
  'not-started',
  'unhandled-call',
  'uses-socket',
  'spins',
  'blocks',
  'forks',
  'floods',
  'lost',
  'lacks-feature',
] as const;

/** The detail of the outcome 'lacks-feature', for cases that the name of a system call would not explain. */
export const MISSING_FEATURES = ['outside-socket', 'socket-path', 'netlink'] as const;

/** What a program's threads wait for on its disk. If they differ, the last in this list counts. */
export const DISK_WORK = ['idle', 'syncing', 'writing'] as const;

/** What a record is about. Each subject has its own kinds of record, which follow. */
export const SUBJECTS = [
  'network',
  'disk',
  'machine',
  'crash-point',
  'observation',
  'io',
  'refusal',
  'closing',
  'routine-site',
] as const;

/** Network records from the tracer, and to it. servers/network/records.ts has their fields. */
export const SOCKET_CALLS = [
  'listen',
  'connect',
  'accept',
  'send',
  'read',
  'shutdown',
  'close',
  'set-options',
  'unsimulated',
  'bind-udp',
  'send-datagram',
  'read-datagram',
] as const;
export const SOCKET_EVENTS = [
  'booted',
  'incoming',
  'established',
  'received',
  'acknowledged',
  'peer-shutdown',
  'reset',
  'timed-out',
  'datagram',
  'port-unreachable',
  'host-assigned',
] as const;

/** What a program tried to use in the socket call 'unsimulated'. */
export const UNSIMULATED_FEATURES = ['ipv6', 'address', 'dns', 'udp', 'passed-socket', 'socket-option'] as const;

/** Disk records to the tracer, and from it. servers/disk/records.ts has their fields. */
export const DISK_COMMANDS = [
  'set-folder',
  'set-condition',
  'scan-mappings',
  'forget-mappings',
  'restore-inode',
] as const;
export const DISK_REPORTS = [
  'created',
  'linked',
  'removed',
  'renamed',
  'written',
  'resized',
  'punched',
  'reserved',
  'closed',
  'mapped',
  'measured',
  'moved-out',
  'recent',
  'sync-called',
  'synced',
  'all-synced',
  'refused',
  'elsewhere',
  'mapped-write',
  'unwatched',
  'identified',
  'linked-out',
  'moved-in',
  'moved-along',
  'moved-data',
  'syncing-deleted',
  'syncing-range',
  'sync-failed',
] as const;

/** The fault that the disk command 'set-condition' injects. */
export const DISK_FAULTS = ['none', 'slow', 'full', 'write-error', 'sync-error', 'stalled'] as const;

/** Machine records, which set up the file system that servers see (servers/view.ts). */
export const VIEW_RECORDS = ['mount', 'host-folder', 'user-path', 'standard-path'] as const;

/** The fields of a crash point, and what the tracer reports on reaching it (servers/crash-points.ts). */
export const CRASH_CALLS = [
  'none',
  'sync',
  'rename',
  'send',
  'write',
  'overwrite',
  'truncate',
  'allocate',
  'create',
  'remove',
  'site',
] as const;
export const CRASH_SIDES = ['before', 'after'] as const;
export const CRASH_RECEIVERS = ['any', 'clients', 'nodes'] as const;
export const CRASH_CONDITIONS = ['none', 'unwritten', 'unsynced'] as const;
export const CRASH_REPORTS = ['unwritten', 'unsynced', 'halted', 'site'] as const;

/** Observation records from the tracer (servers/observations.ts). */
export const OBSERVATIONS = ['read-shifted-clock', 'left-processes', 'closing-exit'] as const;

/** I/O records from the tracer. servers/io/records.ts has their fields. */
export const IO_REPORTS = [
  'executable',
  'stack',
  'caller',
  'library',
  'signal',
  'crashed',
  'send',
  'receive',
  'write',
  'written',
  'sync',
  'ended',
  'kill',
  'open',
  'stat',
  'create',
  'truncate',
  'allocate',
  'rename',
  'link',
  'remove',
  'output',
] as const;

/** Returns the name for a number that the tracer has sent. */
export function decodeEnum<Name extends string>(names: readonly Name[], index: number): Name {
  return names[index] as Name;
}

/**
 * Identifies the process that records a trial, so that readers can distinguish a running trial from one whose process
 * died. Process ids get reused, but an id together with the process's start time is unique.
 */

import { readFileSync } from 'node:fs';
import { readMachineName } from '../../runtime/process/private-network.ts';
import { processExists } from '../../runtime/process/process-exists.ts';

export interface WriterIdentity {
  readonly host: string;
  readonly pid: number;
  /** The boot id and the process's start time in kernel ticks; null if the OS does not provide them. */
  readonly born: string | null;
}

/** If the process cannot be checked directly, a heartbeat older than this means that the writer died. */
const HEARTBEAT_TIMEOUT_MS = 30_000;

export function identifyThisProcess(): WriterIdentity {
  return { host: readMachineName(), pid: process.pid, born: readProcessStartTime(process.pid) };
}

/** Whether the writer of a trial may still be running. `heartbeatAt` and `now` are milliseconds since 1970. */
export function mayBeAlive(writer: WriterIdentity, heartbeatAt: number, now: number): boolean {
  if (writer.host !== readMachineName()) return now - heartbeatAt < HEARTBEAT_TIMEOUT_MS;
  if (!processExists(writer.pid)) return false;
  const startTime = readProcessStartTime(writer.pid);
  if (startTime !== null && writer.born !== null) return startTime === writer.born;
  return now - heartbeatAt < HEARTBEAT_TIMEOUT_MS;
}

/**
 * Reads the start time from field 22 of /proc/PID/stat. Fields are counted from after the command name, which may
 * contain spaces.
 */
export function readProcessStartTime(pid: number): string | null {
  try {
    const stat = readFileSync(`/proc/${pid}/stat`, 'utf8');
    // The list begins at field 3, the state, so field 22 has the index 19.
    const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
    if (fields[0] === 'Z') return 'zombie';
    const boot = readFileSync('/proc/sys/kernel/random/boot_id', 'utf8').trim();
    return `${boot}/${fields[19]}`;
  } catch {
    return null;
  }
}

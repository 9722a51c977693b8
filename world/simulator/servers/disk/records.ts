/**
 * Encodes the commands for a server's disk, and decodes the reports of what the server did to its files. The other side
 * is the tracer (tracer/disk/), which intercepts the server's system calls.
 */

import { MS } from '../../../../history/time-units.ts';
import type { FileSystemFault } from '../../../world.ts';
import type { EmittedRecord, StepRecord } from '../../programs/records.ts';
import { DISK_COMMANDS, DISK_FAULTS, DISK_REPORTS, decodeEnum } from '../../protocol/enums.ts';

/** Paths are relative to the node's folder, and decoded as Latin-1 so that any bytes survive. */
export type DiskReport = { readonly path: string } & (
  | { readonly kind: 'created'; readonly mode: number; readonly symlinkTarget: string }
  | { readonly kind: 'linked'; readonly newPath: string }
  | { readonly kind: 'renamed'; readonly newPath: string; readonly isExchange: boolean }
  | { readonly kind: 'written'; readonly offset: number; readonly isDirect: boolean; readonly bytes: Buffer }
  /** A block that was changed through a mapping, at `sinceNs` or up to a second later. */
  | { readonly kind: 'mapped-write'; readonly offset: number; readonly sinceNs: number; readonly bytes: Buffer }
  /** The file has a mapping whose writes the tracer cannot find. */
  | { readonly kind: 'unwatched' }
  /** The inode number that programs see, just before the file or a folder above it is removed or renamed. */
  | { readonly kind: 'identified'; readonly inodeNumber: number; readonly realInode: number }
  | { readonly kind: 'resized'; readonly size: number }
  | { readonly kind: 'punched' | 'reserved'; readonly start: number; readonly end: number }
  /** The file's real size, just before it is truncated or unlinked. */
  | { readonly kind: 'measured'; readonly size: number }
  /** A rename or a link to a name outside the folder. */
  | { readonly kind: 'moved-out' | 'linked-out' }
  /**
   * A rename or a link from outside, or an entry of a directory that came that way. `target` is a symbolic link's,
   * or another name that a file has in the folder. Without such a name, the file's data follows.
   */
  | { readonly kind: 'moved-in' | 'moved-along'; readonly mode: number; readonly size: number; readonly target: string }
  | { readonly kind: 'moved-data'; readonly offset: number; readonly bytes: Buffer }
  /** When a program ends: one of the most recently written files. The latest has rank 0. */
  | { readonly kind: 'recent'; readonly rank: number }
  | { readonly kind: 'sync-called'; readonly isSlowed: boolean }
  /** If the next report is 'synced', its empty path means this deleted file, and not the folder. */
  | { readonly kind: 'syncing-deleted'; readonly realInode: number; readonly size: number }
  /** The next report is 'synced' or 'sync-failed', and covers only this part of the file. */
  | { readonly kind: 'syncing-range'; readonly start: number; readonly end: number }
  /** `syncer` identifies the call's process and descriptor. */
  | { readonly kind: 'synced' | 'sync-failed'; readonly isDataOnly: boolean; readonly syncer: number }
  /** An injected fault has made a call fail. */
  | { readonly kind: 'refused' }
  /** A write outside the folder. Its path is absolute. */
  | { readonly kind: 'elsewhere'; readonly outlastsTrial: boolean }
  | { readonly kind: 'removed' | 'closed' | 'mapped' | 'all-synced' }
);

/** A record's data holds the path, a NUL, and a payload that depends on the kind. */
export function decodeDiskReport(record: EmittedRecord): DiskReport {
  const { values, data } = record;
  const kind = decodeEnum(DISK_REPORTS, record.kind);
  const pathEnd = data.indexOf(0);
  const path = data.toString('latin1', 0, pathEnd);
  const payload = data.subarray(pathEnd + 1);
  switch (kind) {
    case 'created':
      return { kind, path, mode: values[0], symlinkTarget: payload.toString('latin1') };
    case 'linked':
      return { kind, path, newPath: payload.toString('latin1') };
    case 'renamed':
      return { kind, path, newPath: payload.toString('latin1'), isExchange: values[0] === 1 };
    case 'written':
      return { kind, path, offset: values[0], isDirect: values[1] === 1, bytes: payload };
    case 'mapped-write':
      return { kind, path, offset: values[0], sinceNs: values[1], bytes: payload };
    case 'moved-in':
    case 'moved-along':
      return { kind, path, mode: values[0], size: values[1], target: payload.toString('latin1') };
    case 'moved-data':
      return { kind, path, offset: values[0], bytes: payload };
    case 'identified':
      return { kind, path, inodeNumber: values[0], realInode: values[1] };
    case 'syncing-deleted':
      return { kind, path, realInode: values[0], size: values[1] };
    case 'resized':
    case 'measured':
      return { kind, path, size: values[0] };
    case 'syncing-range':
    case 'punched':
    case 'reserved':
      return { kind, path, start: values[0], end: values[1] };
    case 'recent':
      return { kind, path, rank: values[0] };
    case 'sync-called':
      return { kind, path, isSlowed: values[0] === 1 };
    case 'synced':
    case 'sync-failed':
      return { kind, path, isDataOnly: values[0] === 1, syncer: values[1] };
    case 'elsewhere':
      return { kind, path, outlastsTrial: values[0] === 1 };
    default:
      return { kind, path };
  }
}

/**
 * These may differ between two runs that behave alike. A file elsewhere may be a log with a new name, a mapping may
 * hold addresses, and the host's file system chooses real inode numbers and the order of a folder's files.
 */
const UNTRACED_KINDS: readonly DiskReport['kind'][] = [
  'elsewhere',
  'mapped-write',
  'unwatched',
  'identified',
  'syncing-deleted',
  // It repeats what the report of the write has said.
  'syncing-range',
  'moved-along',
  'moved-data',
];

export const isUntracedDiskReport = ({ subject, kind }: EmittedRecord): boolean =>
  subject === 'disk' && UNTRACED_KINDS.includes(decodeEnum(DISK_REPORTS, kind));

/** The tracer keeps a copy of what the model knows of each mapped file. These refresh the copies, and drop them. */
export const SCAN_MAPPINGS: StepRecord = { subject: 'disk', kind: DISK_COMMANDS.indexOf('scan-mappings'), values: [] };
export const FORGET_MAPPINGS: StepRecord = { ...SCAN_MAPPINGS, kind: DISK_COMMANDS.indexOf('forget-mappings') };

/** A file that a power cut has brought back, and the inode number under which the tracer has its times. */
export interface RestoredFile {
  readonly realPath: Buffer;
  readonly inodeNumber: number;
}

export function encodeRestoreCommand({ realPath, inodeNumber }: RestoredFile): StepRecord {
  const data = Buffer.concat([realPath, Buffer.of(0)]);
  return { subject: 'disk', kind: DISK_COMMANDS.indexOf('restore-inode'), values: [inodeNumber], data };
}

export function encodeFolderCommand(folder: string, isModelled: boolean, boots: number): StepRecord {
  return {
    subject: 'disk',
    kind: DISK_COMMANDS.indexOf('set-folder'),
    values: [Number(isModelled), boots],
    data: Buffer.from(folder),
  };
}

export interface DiskCondition {
  readonly fault: FileSystemFault;
  readonly stalledUntilNs: number;
  /** How many times longer than usual syncs take, and how many times more often a write waits. */
  readonly slowness: number;
}

export function encodeConditionCommand({ fault, stalledUntilNs, slowness }: DiskCondition): StepRecord {
  const delayNs = fault.kind === 'slow' ? fault.delayMs * MS : 0;
  const values = [DISK_FAULTS.indexOf(fault.kind), delayNs, stalledUntilNs, slowness];
  return { subject: 'disk', kind: DISK_COMMANDS.indexOf('set-condition'), values };
}

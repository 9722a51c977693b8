/** The orders for a server's disk, and its reports. The lists are those of supervisor/disk/disk.h. */

import { MS } from '../../../../history/time-units.ts';
import type { FileSystemFault } from '../../../world.ts';
import type { EmittedRecord, StepRecord } from '../../programs/records.ts';

const ORDERS = { folder: 0, condition: 1 };
const TROUBLES = ['none', 'slow', 'full', 'write-error', 'sync-error'] as const;
/** Each with its values and its data. */
const REPORTS = [
  'created', // the mode; data: a symbolic link's target
  'linked', // data: the new path
  'removed',
  'renamed', // whether the names are exchanged; data: the new path
  'written', // the offset, and whether the write is direct; data: the bytes
  'resized', // the size
  'punched', // the start and the end
  'reserved', // the start and the end
  'closed',
  'mapped',
  'measured', // the real size, just before some of the file is destroyed
  'moved-across', // for a link or a rename with one end outside the folder
  'recent', // the file's rank among the last written, from 0
  'sync-called', // whether it is slowed
  'synced', // whether it syncs only data
  'all-synced',
  'refused',
  'elsewhere', // for a write outside the folder, with its whole path: whether the file outlasts the trial
] as const;

export interface DiskReport {
  readonly kind: (typeof REPORTS)[number];
  /** Within the node's folder, as Latin-1 text. */
  readonly path: string;
  readonly values: EmittedRecord['values'];
  readonly data: Buffer;
}

export function reportIn({ kind, values, data }: EmittedRecord): DiskReport {
  const end = data.indexOf(0);
  const path = data.toString('latin1', 0, end);
  return { kind: REPORTS[kind] as DiskReport['kind'], path, values, data: data.subarray(end + 1) };
}

export const isAboutFileElsewhere = ({ subject, kind }: EmittedRecord): boolean =>
  subject === 'disk' && REPORTS[kind] === 'elsewhere';

export function folderOrder(folder: string, isMounted: boolean, boots: number): StepRecord {
  return { subject: 'disk', kind: ORDERS.folder, values: [Number(isMounted), boots], data: Buffer.from(folder) };
}

export interface DiskCondition {
  readonly trouble: FileSystemFault;
  readonly stalledUntilNs: number;
  /** How many times longer than usual syncs take, and how many times more often a write waits. */
  readonly slowness: number;
}

export function conditionOrder({ trouble, stalledUntilNs, slowness }: DiskCondition): StepRecord {
  const delayNs = trouble.kind === 'slow' ? trouble.delayMs * MS : 0;
  const values = [TROUBLES.indexOf(trouble.kind), delayNs, stalledUntilNs, slowness];
  return { subject: 'disk', kind: ORDERS.condition, values };
}

/** The track record's rows for our own findings. docs/findings.md lists each bug. */

import type { AnomalyKindName } from '../../../../checker/explain/kinds.ts';
import { LOST_WRITE_ANOMALIES } from '../rows.ts';
import { type PinnedStore, STORES } from './stores.ts';

export interface FindingHunt {
  /**
   * The first seed. The hunt stops at its first violation, which must be this finding. Later seeds learn crash sites
   * from earlier ones, so a seed that failed late in a hunt may pass when it comes first.
   */
  readonly seed: number;
  /** Runs only that seed, because its neighbours show another bug of the store. */
  readonly isAlone?: boolean;
  readonly faults?: string;
  /** The values of `--set`. */
  readonly set?: readonly string[];
  readonly anomalies: readonly AnomalyKindName[];
  /** What the summary must say, such as the error of a crash. */
  readonly message?: RegExp;
}

/** A program in the store's folder that shows the bug without Ordeal. */
export interface ByHandProgram {
  readonly command: readonly [string, ...string[]];
  readonly needs?: readonly ('root' | 'loop devices' | 'mkfs.ext4' | 'strace')[];
  /** Matches its output only if the bug occurred. */
  readonly pattern: RegExp;
}

export interface FindingRow {
  readonly name: string;
  readonly store: PinnedStore;
  readonly finding: string;
  /** Missing if no hunt has found the bug. */
  readonly hunt?: FindingHunt;
  readonly byHand: ByHandProgram;
}

const EXT4_IMAGE = ['root', 'loop devices', 'mkfs.ext4'] as const;

export const FINDINGS: readonly FindingRow[] = [
  {
    name: 'antietcd-lost-write',
    store: STORES.antietcd,
    finding: 'a power cut loses an acknowledged write',
    hunt: { seed: 20, isAlone: true, anomalies: ['no-order', ...LOST_WRITE_ANOMALIES] },
    byHand: {
      command: ['node', 'by-hand.mjs', 'power-cut'],
      needs: EXT4_IMAGE,
      pattern: /acknowledges x = new\nall nodes lose power.*\nn\d reads x = old/,
    },
  },
  {
    name: 'antietcd-delete',
    store: STORES.antietcd,
    finding: 'an election brings a deleted key back',
    hunt: { seed: 6, isAlone: true, anomalies: ['stale-read'], message: /'s delete/ },
    byHand: { command: ['node', 'by-hand.mjs', 'half-transaction'], pattern: /reads x = old, y = moved/ },
  },
  {
    name: 'antietcd-crash',
    store: STORES.antietcd,
    finding: 'a node exits when it rejoins during a write',
    hunt: { seed: 23, anomalies: ['crash'], message: /BUG: revision \d+ not locked/ },
    byHand: { command: ['node', 'by-hand.mjs', 'crash'], pattern: /has exited:[\s\S]*BUG: revision \d+ not locked/ },
  },
  {
    name: 'antietcd-stale-read',
    store: STORES.antietcd,
    finding: 'a deposed leader serves stale reads',
    hunt: { seed: 1, anomalies: ['stale-read', 'nil-after-write'] },
    byHand: { command: ['node', 'by-hand.mjs', 'stale-read'], pattern: /acknowledges x = new\nn\d reads x = old/ },
  },
  {
    name: 'antietcd-base64',
    store: STORES.antietcd,
    finding: 'a comparison of values ignores base64',
    byHand: { command: ['node', 'by-hand.mjs', 'compare'], pattern: /"b2xk": false\n.*"old": true/ },
  },
  {
    name: 'beanstalkd-sync',
    store: STORES.beanstalkd,
    finding: 'a binlog file is closed without a sync',
    byHand: {
      command: ['python3', '-B', 'by-hand.py'],
      needs: ['strace'],
      pattern: /<binlog\.8>, "newnew.*\n +close\(\d+<binlog\.8>.*\n(.*<binlog\.9>.*\n)+.*INSERTED/,
    },
  },
  {
    name: 'beanstalkd-zeros',
    store: STORES.beanstalkd,
    finding: "a kill replaces a job's body with zeros",
    hunt: { seed: 5, anomalies: ['never-added'] },
    byHand: {
      command: ['python3', '-B', 'by-hand.py'],
      needs: ['strace'],
      pattern: /zeroed job: b'FOUND 1 5\\r\\n(\\x00){7}'/,
    },
  },
  {
    name: 'beanstalkd-unlink',
    store: STORES.beanstalkd,
    finding: 'a kill during compaction loses a job',
    hunt: { seed: 1, faults: 'kill', set: ['zeroed=skip', 'size=4096'], anomalies: ['lost-element'] },
    byHand: {
      command: ['python3', '-B', 'by-hand.py'],
      needs: ['strace'],
      pattern: /lost job: b'FOUND 1 .* b'NOT_FOUND/,
    },
  },
  {
    name: 'duckdb',
    store: STORES.duckdb,
    finding: 'does not open after a power cut that follows two checkpoints',
    hunt: { seed: 1, anomalies: ['crash'], message: /WAL checkpoint iteration does not match/ },
    byHand: {
      command: ['node', 'by-hand.mjs'],
      needs: EXT4_IMAGE,
      pattern: /\ncut .*\n.*WAL checkpoint iteration does not match/,
    },
  },
  {
    name: 'ladybug',
    store: STORES.ladybug,
    finding: 'wrong values after a power cut during a checkpoint',
    hunt: { seed: 1, anomalies: ['unreadable', 'never-written', ...LOST_WRITE_ANOMALIES] },
    byHand: {
      command: ['node', 'by-hand.mjs'],
      needs: [...EXT4_IMAGE, 'strace'],
      pattern: /'second'.*\nAfter the power cut:\n.*'n\.k': '', 'n\.v': ''/,
    },
  },
  {
    name: 'persist-queue',
    store: STORES.persistQueue,
    finding: 'a `put` acknowledges the item that is being processed',
    hunt: { seed: 1, anomalies: ['job-never-done'] },
    byHand: { command: ['python3', '-B', 'by-hand.py'], pattern: /put a, get, put b, kill: \['b'\]/ },
  },
  {
    name: 'stoolap-kill',
    store: STORES.stoolap,
    finding: 'a kill during a checkpoint loses committed rows',
    hunt: { seed: 1, anomalies: LOST_WRITE_ANOMALIES },
    byHand: {
      command: ['node', 'by-hand.mjs'],
      needs: ['strace'],
      pattern: /within the checkpoint:\n\[ \{ id: 2, v: 'other' \} \]/,
    },
  },
  {
    name: 'stoolap-lost-update',
    store: STORES.stoolap,
    finding: 'a checkpoint takes an update back, without any fault',
    hunt: { seed: 36, anomalies: ['stale-read'] },
    byHand: { command: ['node', 'by-hand-lost-update.mjs'], pattern: /acknowledged (\d+), read (?!\1\n)\d+\n/ },
  },
  {
    name: 'stoolap-failed-update',
    store: STORES.stoolap,
    finding: 'a failed update hides its row',
    hunt: { seed: 30, anomalies: LOST_WRITE_ANOMALIES },
    byHand: {
      command: ['node', 'by-hand-failed-update.mjs'],
      needs: ['strace'],
      pattern: /WHERE id = 1: \[\]\n.*DELETE.*changes: 0.*\n +after a restart: \[ \{ v: \d+ \} \]/,
    },
  },
  {
    name: 'surrealkv',
    store: STORES.surrealkv,
    finding: 'commits go to a deleted file after a repair of the log',
    hunt: { seed: 1, anomalies: LOST_WRITE_ANOMALIES },
    byHand: {
      command: ['node', 'by-hand.mjs'],
      pattern: /CREATE kv:after: .*"kv:⟨after⟩".*\n +SELECT \* FROM kv: \[\[\{"id":"kv:⟨before⟩"\}\]\]/,
    },
  },
  {
    name: 'tkrzw',
    store: STORES.tkrzw,
    finding: 'a power cut hides a committed record',
    hunt: { seed: 1, faults: 'power', anomalies: LOST_WRITE_ANOMALIES },
    byHand: {
      command: ['python3', '-B', 'by-hand.py'],
      pattern: /header written: False, bucket written: True: .*too short record data/,
    },
  },
  {
    name: 'turso',
    store: STORES.turso,
    finding: 'in MVCC mode, does not open after a kill during a checkpoint',
    hunt: { seed: 4, set: ['journal=mvcc'], anomalies: ['crash'], message: /logical log header is missing/ },
    byHand: {
      command: ['node', 'by-hand.mjs'],
      needs: ['strace'],
      pattern: /WAL has committed frames but logical log header is missing/,
    },
  },
  {
    name: 'zmq-raft',
    store: STORES.zmqRaft,
    finding: 'the log does not open after a power cut during an append',
    hunt: { seed: 5, anomalies: ['crash'], message: /bytesRead <> expected/ },
    byHand: {
      command: ['node14', 'by-hand.cjs'],
      pattern: /^(writev? at \d+\n){2,}fdatasync\nthe log does not open: .*bytesRead <> expected/,
    },
  },
  {
    name: 'zvec-sync',
    store: STORES.zvec,
    finding: 'a power cut loses acknowledged writes',
    hunt: { seed: 1, anomalies: LOST_WRITE_ANOMALIES },
    byHand: {
      command: ['node', 'by-hand.mjs'],
      needs: ['strace'],
      pattern: /openat\((?!.*SYNC).*\n(.*write\(.*\n)+ +inserted b true/,
    },
  },
  {
    name: 'zvec-tail',
    store: STORES.zvec,
    finding: 'after a kill within a record, the next crash loses all later writes',
    hunt: { seed: 1, faults: 'kill', anomalies: LOST_WRITE_ANOMALIES },
    byHand: {
      command: ['node', 'by-hand.mjs'],
      needs: ['strace'],
      pattern: /inserted c true\n(.*ERROR.*\n)* +found \[ 'a' \]/,
    },
  },
  {
    name: 'zvec-header',
    store: STORES.zvec,
    finding: 'does not open after a crash that leaves an empty log',
    hunt: { seed: 5, anomalies: ['crash'], message: /Failed to prepare WAL file for reading/ },
    byHand: {
      command: ['node', 'by-hand.mjs'],
      needs: ['strace'],
      pattern: /before the header of the log:[\s\S]*Failed to prepare WAL file for reading/,
    },
  },
];

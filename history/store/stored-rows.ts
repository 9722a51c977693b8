/** Converts rows of the results database to typed records, and holds the SQL fragments that its queries share. */

import { parseFault } from '../fault-record.ts';
import { isRecord, type Json } from '../operation.ts';
import type { FaultRecord, MessageRecord, NodeEvent, StoredFault, TrialOutcome } from '../trial-records.ts';
import { upgradeFault, upgradeTrial } from '../upgrade/trial.ts';
import { StoreError } from './store-error.ts';
import type { NewTrial, TrialRow, TrialState } from './stored-trial.ts';
import { mayBeAlive, type WriterIdentity } from './writer-identity.ts';

export interface SqliteRow {
  readonly [column: string]: unknown;
}

/** Builds an id from the UTC start time, workload and seed, such as `2026-11-21-0403-register-s42`. */
export function buildTrialIdStem(trial: NewTrial): string {
  const iso = new Date(trial.startedAt).toISOString();
  // The workload may be the path of a user's file.
  const name = trial.workload?.replace(/\.[cm]?[jt]s$/, '') ?? importedName(trial.spec);
  const slug = name
    .replace(/^.*\//, '')
    .normalize('NFKD')
    .replace(/\p{M}/gu, '')
    .replace(/[^A-Za-z0-9_-]+/g, '-')
    .slice(0, 40);
  const seed = trial.seed === null ? '' : `-s${trial.seed}`;
  return `${iso.slice(0, 10)}-${iso.slice(11, 13)}${iso.slice(14, 16)}-${slug}${seed}`;
}

/** The name of an imported history's file, without its extensions. */
function importedName(spec: Json): string {
  const name = isRecord(spec) && typeof spec.history === 'string' ? spec.history.replace(/(\.[a-z]\w*)+$/i, '') : '';
  return /[a-z0-9]/i.test(name) ? name : 'history';
}

/** Parses a row of the `trials` table. Throws StoreError if the row is corrupt. */
export function parseTrialRow(row: unknown): TrialRow {
  const columns = row as SqliteRow;
  const parseColumn = (text: unknown): Json => parseJsonColumn(text, columns.id as string);
  return upgradeTrial({
    id: columns.id as string,
    spec: parseColumn(columns.spec),
    seed: columns.seed as number | null,
    system: columns.system as string | null,
    world: columns.world as string | null,
    workload: columns.workload as string | null,
    nodes: parseColumn(columns.nodes) as string[],
    startedAt: columns.started_at as number,
    durationNs: columns.duration_ns as number | null,
    state: columns.state === 'running' ? resolveRunningState(columns) : (columns.state as TrialState),
    outcome: columns.outcome as TrialOutcome | null,
    verdict: columns.verdict === null ? null : parseColumn(columns.verdict),
    provenance: parseColumn(columns.provenance) as { [name: string]: Json },
    marks: parseColumn(columns.marks) as { [name: string]: number },
    traceHash: columns.trace_hash as string | null,
    reportPath: columns.report_path as string | null,
    anomaly: columns.anomaly as string | null,
    historyDigest: columns.history_digest as string | null,
  });
}

/** The columns of each table, under the names that its records have. */
export const RECORD_COLUMNS = {
  faults: 'position AS "index", kind, targets, started_at AS startedAt, ended_at AS endedAt, asked, effect, bit',
  node_events: 'at, node, kind, role, term, commit_index AS commitIndex, applied_index AS appliedIndex, detail',
  log_lines: 'at, node, level, text',
  messages: 'id, source AS "from", target AS "to", type, term, sent_at AS sentAt, arrived_at AS arrivedAt, detail',
} as const;

/** In the order that `parseOperationRow` expects. */
export const OPERATION_COLUMNS =
  'position, process, f, key, value, outcome, result, error, invoked_at, completed_at, node';

export function parseFaultRow(row: SqliteRow): FaultRecord {
  const { targets, asked: parameters, effect, bit: tookEffect } = row;
  const decoded = {
    targets: parseJson(targets),
    asked: parseJson(parameters),
    effect: parseJson(effect),
    bit: tookEffect === 1,
  };
  return parseFault(upgradeFault({ ...row, ...decoded } as StoredFault));
}

/** Parses a node event or a message, whose only JSON column is `detail`. */
export function parseRowWithDetail<T extends NodeEvent | MessageRecord>(row: SqliteRow): T {
  return { ...row, detail: parseJson(row.detail) } as T;
}

/**
 * An SQL expression for the id of the trial that a trial was shrunk from, like `originalOf`. It validates the JSON
 * first, so that corrupt provenance does not hide the trial.
 */
export const ORIGINAL_OF = `CASE WHEN json_valid(trials.provenance)
  THEN coalesce(json_extract(trials.provenance, '$.historyOf'), json_extract(trials.provenance, '$.shrunkFrom')) END`;

export const WRITER_COLUMNS = 'writer_host, writer_pid, writer_born, heartbeat_at';

/** The real state of a trial that is marked as running, from its WRITER_COLUMNS. */
export function resolveRunningState(row: SqliteRow): TrialState {
  const writer = { host: row.writer_host, pid: row.writer_pid, born: row.writer_born } as WriterIdentity;
  return mayBeAlive(writer, row.heartbeat_at as number, Date.now()) ? 'running' : 'unfinished';
}

/** Parses a JSON column of a trial. Throws StoreError if it is not valid JSON. */
function parseJsonColumn(text: unknown, id: string): Json {
  try {
    return parseJson(text);
  } catch {
    throw new StoreError(
      'not-a-store',
      `the row of trial ${id} holds "${String(text).slice(0, 40)}" where JSON is expected: somebody changed the results folder; ` +
        'restore the trial from a bundle or a backup',
    );
  }
}

function parseJson(text: unknown): Json {
  return JSON.parse(text as string) as Json;
}

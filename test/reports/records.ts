/** Builds the records of a trial by hand, with defaults for omitted fields. Times in arguments are seconds. */

import { judge } from '../../checker/judge.ts';
import type { Anomaly, Verdict } from '../../checker/verdict.ts';
import { parseFault } from '../../history/fault-record.ts';
import type { Json, Operation } from '../../history/operation.ts';
import type { FaultRecord, LogLine, MessageRecord, NodeEvent, StoredFault } from '../../history/trial-records.ts';
import { toStoredFault } from '../../history/trial-records.ts';
import { type Content, html } from '../../reports/escape.ts';
import { type TrialData, trialOfHistory } from '../../reports/trial/trial-data.ts';

const toNs = (seconds: number): number => Math.round(seconds * 1e9);

/** It takes 100 ms. */
export function operation(at: number, f: string, value: Json, change: Partial<Operation> = {}): Operation {
  return {
    index: 0,
    process: 0,
    f,
    key: 'k',
    value,
    result: null,
    outcome: 'ok',
    error: null,
    node: 'n1',
    invokedAt: toNs(at),
    completedAt: toNs(at + 0.1),
    ...change,
  };
}

export const read = (at: number, result: Json, node = 'n1'): Operation => operation(at, 'read', null, { result, node });

export function fault(kind: string, from: number, to: number | null, change: Partial<StoredFault> = {}): FaultRecord {
  return parseFault({
    index: 0,
    kind,
    targets: ['n1'],
    startedAt: toNs(from),
    endedAt: to === null ? null : toNs(to),
    asked: {},
    effect: null,
    bit: true,
    ...change,
  });
}

export const editFault = (record: FaultRecord, change: Partial<StoredFault>): FaultRecord =>
  parseFault({ ...toStoredFault(record), ...change });

export function event(
  at: number,
  node: string,
  kind: NodeEvent['kind'],
  detail: NodeEvent['detail'] = null,
): NodeEvent {
  return { at: toNs(at), node, kind, role: null, term: null, commitIndex: null, appliedIndex: null, detail };
}

/** One that the node announced. With a null `detail`, it answers a poll. */
export function status(
  at: number,
  node: string,
  role: string,
  term: number,
  detail: NodeEvent['detail'] = { leader: null },
): NodeEvent {
  return { ...event(at, node, 'status', detail), role, term };
}

export const logLine = (at: number, node: string, text: string): LogLine => ({
  at: toNs(at),
  node,
  level: 'info',
  text,
});

/** It arrives at `at`, after 1 ms. */
export function message(at: number, from: string, to: string, fields: Json = {}): MessageRecord {
  return {
    id: toNs(at),
    from,
    to,
    type: 'vote',
    term: 3,
    sentAt: toNs(at) - 1e6,
    arrivedAt: toNs(at),
    detail: { message: fields },
  };
}

export function anomaly(at: number, change: Partial<Anomaly> = {}): Anomaly {
  return {
    violation: 'invariant',
    shape: 'invariant',
    key: null,
    core: [],
    culprit: null,
    at: toNs(at),
    facts: {},
    argument: [],
    confirmedBy: null,
    ...change,
  };
}

type Records = Partial<Omit<TrialData, 'verdict'>> & { readonly verdict?: Partial<Verdict> };

/** Judges a trial of 20 s on three nodes. It numbers the faults, the operations and their clients. */
export async function trialWith(records: Records, model = 'cas-register'): Promise<TrialData> {
  const operations = (records.operations ?? []).map((one, index) => ({ ...one, index, process: index }));
  const faults = (records.faults ?? []).map((one, index) => ({ ...one, index }));
  const verdict = { ...(await judge(operations, { model })), ...records.verdict };
  const data = trialOfHistory('by-hand', operations, verdict, {}, []);
  const trial = { ...data.trial, world: 'processes', nodes: ['n1', 'n2', 'n3'], durationNs: 20e9 };
  return { ...data, ...records, trial, operations, faults, verdict };
}

/** The words of a page or of a part of one, with single spaces in place of tags. */
export function textOf(content: Content): string {
  const markup = typeof content === 'string' ? content : html`${content}`.markup;
  return markup
    .replace(/<(style|script)[\s\S]*?<\/\1>|<[^>]*>/g, ' ')
    .replace(/\s+/g, ' ')
    .trim();
}

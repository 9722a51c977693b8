/** Plays a built-in workload against a store in memory, through outages in which requests time out. */

import type { Invocation, Json, Operation } from '../../../history/operation.ts';
import { below, draws } from '../../../runtime/draw.ts';
import type { KnownWorkload } from '../../../workload/registry.ts';
import { groupOfKey } from '../../../workload/rotating-keys.ts';
import { WorkloadRun } from '../../../workload/run.ts';
import type { StoreStateMachine } from './stores.ts';

/**
 * The store answers once from an older state, forgets its last changes, executes a request twice, or alters an answer.
 */
export const FLAWS = ['stale', 'lost', 'twice', 'garbled'] as const;

export interface Outage {
  readonly seed: number;
  readonly operations: number;
  readonly timeouts: number;
  readonly clients: number;
  readonly flaw: (typeof FLAWS)[number] | null;
}

type Recorded = { -readonly [field in keyof Operation]: Operation[field] };

const NS = { link: 2000, slowLink: 18_000, pause: 4000, timeout: 40_000, late: 300_000 };

/**
 * Without a flaw, each request takes effect at one instant. One that times out does so at once, much later or never.
 */
export function runThroughOutages(workload: KnownWorkload, store: StoreStateMachine, outage: Outage): Operation[] {
  const { seed, operations, timeouts, clients } = outage;
  const drawn = draws(seed, `outage.${outage.flaw}`);
  let count = 0;
  const draw = (limit: number): number => below(drawn(count++), limit);
  const keys = workload.needs?.includes('txn') ? 3 : 1;
  // A workload that writes each key once needs new keys. The others meet all timeouts on the same keys.
  const operationsPerKey = workload.name === 'long-fork' ? 20 : 10 * operations;
  const run = new WorkloadRun(workload, { seed, keys, operationsPerKey, deletes: draw(2) === 0 });
  const outages = [1, 2, 5, Math.max(1, timeouts)][draw(4)] as number;
  const hasSlowLinks = draw(2) === 0;
  const appliedPercent = [10, 35, 100][draw(3)] as number;
  const period = operations / outages;
  const isDown = (index: number): boolean =>
    (index + period - (operations - timeouts) / outages / 2) % period < timeouts / outages;
  const execute = addFlaw(store, outage.flaw, draw(operations), [1, 3, 20][draw(3)] as number);

  const history: Recorded[] = [];
  const agenda: { readonly time: number; readonly act: () => void }[] = [];
  let now = 0;
  const after = (wait: number, act: () => void): void => void agenda.push({ time: now + 1 + wait, act });
  const invoke = ({ f, key, value }: Invocation, process: number): Recorded => {
    const open = { outcome: 'info', result: null, error: 'timeout', completedAt: null } as const;
    const operation = { f, key, value, ...open, index: history.length, process, invokedAt: now, node: 'n1' };
    history.push(operation);
    return operation;
  };
  const complete = (operation: Recorded, outcome: 'ok' | 'info', result: Json): void => {
    const answer = run.onCompleted(operation.process % clients, operation, { outcome, result, error: operation.error });
    Object.assign(operation, answer, { completedAt: now });
  };
  const call = (process: number, turn: number): void => {
    if (history.length >= operations) return;
    const operation = invoke(run.next(process % clients, turn), process);
    const delay = (): number => draw(hasSlowLinks && (process % clients) % 3 === 0 ? NS.slowLink : NS.link);
    const answer = (wait: number, outcome: 'ok' | 'info', result: Json): void =>
      after(wait, () => {
        complete(operation, outcome, result);
        after(draw(NS.pause), () => call(process + (outcome === 'ok' ? 0 : clients), turn + 1));
      });
    if (isDown(operation.index)) {
      if (draw(100) < appliedPercent) after(draw(2) === 0 ? delay() : draw(NS.late), () => execute(operation, false));
      answer(NS.timeout, 'info', null);
    } else after(delay(), () => answer(delay(), 'ok', execute(operation, true)));
  };
  for (let client = 0; client < clients; client++) after(draw(NS.pause), () => call(client, 0));
  for (;;) {
    const next = agenda.sort((a, b) => b.time - a.time).pop();
    if (next === undefined) break;
    now = next.time;
    next.act();
  }
  for (const first of run.finalOperations())
    for (let request: ReturnType<typeof run.readOn> = first; request !== null && request !== 'behind';) {
      now += NS.link;
      const operation = invoke(request, clients * (operations + 1));
      now += NS.link;
      complete(operation, 'ok', execute(operation, true));
      request = run.readOn(operation, operation.result);
    }
  return history;
}

/** The flaw strikes once: at the first answered request, from number `from` on, for which it makes a difference. */
function addFlaw(store: StoreStateMachine, flaw: Outage['flaw'], from: number, age: number) {
  const versions = new Map<string | null, Json[]>();
  let hasStruck = false;
  return (request: Operation, isAnswered: boolean): Json => {
    const group = request.key && groupOfKey(request.key);
    const states = versions.get(group) ?? [null];
    const right = store(states.at(-1) ?? null, request);
    let [state, result] = right;
    if (isAnswered && !hasStruck && request.index >= from) {
      const old = store(states.at(-1 - age) ?? null, request);
      if (flaw === 'stale') result = old[1];
      if (flaw === 'lost') [state, result] = old;
      if (flaw === 'twice') [state] = store(state, request);
      if (flaw === 'garbled') result = garble(result);
      hasStruck = JSON.stringify([state, result]) !== JSON.stringify(right);
    }
    if (state !== states.at(-1)) versions.set(group, [...states.slice(-age), state]);
    return result;
  };
}

/** Changes the last value in an answer. Transactions still echo their writes. */
function garble(result: Json): Json {
  if (typeof result === 'number') return result + 1;
  if (typeof result === 'string') return result + result;
  if (!Array.isArray(result) || result.length === 0 || result[0] === 'w' || result[0] === 'append') return result;
  return result.with(-1, garble(result.at(-1)));
}

/** Translates client operations into commands for the built-in cluster's key-value state machine. */

import type { CommandOutcome, KvClient } from '../../cluster/client.ts';
import type { KvCommand } from '../../cluster/kv/command.ts';
import { ABORTED } from '../../cluster/kv/store.ts';
import type { Invocation, Json } from '../../history/operation.ts';
import type { TransactionStep, Transfer } from '../define/system.ts';

export type CommandExecutor = Pick<KvClient, 'execute'>;
type Done = (outcome: CommandOutcome) => void;

/** The key used for keyless operations, such as generating unique IDs. */
const NO_KEY = 'without key';

/** The register and key-value workloads use different names for the same commands. */
const COMMANDS: { readonly [f: string]: (key: string, value: Json) => KvCommand } = {
  read: (key) => ({ f: 'get', key }),
  get: (key) => ({ f: 'get', key }),
  write: (key, value) => ({ f: 'put', key, value }),
  put: (key, value) => ({ f: 'put', key, value }),
  append: (key, value) => ({ f: 'append', key, value: String(value) }),
  delete: (key) => ({ f: 'delete', key }),
  scan: (key, value) => ({ f: 'scan', key, end: String(value) }),
  add: (key, value) => ({ f: 'add', key, value }),
  inc: (key, value) => ({ f: 'increment', key, value: Number(value ?? 1) }),
  enqueue: (key, value) => ({ f: 'enqueue', key, value }),
  dequeue: (key) => ({ f: 'dequeue', key }),
  acquire: (key, value) => ({ f: 'acquire', key, value: String(value) }),
  release: (key, value) => ({ f: 'release', key, value: String(value) }),
  generate: (key) => ({ f: 'increment', key, value: 1 }),
  cas: (key, value) => {
    const [expected = null, replacement = null] = value as readonly Json[];
    return { f: 'cas', key, expected, value: replacement };
  },
};

export const RAFT_OPERATIONS: ReadonlySet<string> = new Set([...Object.keys(COMMANDS), 'txn', 'transfer']);

/** An account's balance before its first transfer. */
const OPENING_BALANCE = 10;

/** Runs one client operation. `now` is the clock for its timeout. */
export function executeOperation(
  client: CommandExecutor,
  { f, key, value }: Invocation,
  timeoutNs: number,
  now: () => number,
  done: Done,
): void {
  const run = (command: KvCommand, toResult: (result: Json) => Json, remainingNs = timeoutNs): void =>
    client.execute(command, remainingNs, (outcome) =>
      done(
        outcome.outcome === 'ok' ? { outcome: 'ok', result: toResult(outcome.result), node: outcome.node } : outcome,
      ),
    );
  if (f === 'txn') {
    const steps = value as readonly TransactionStep[];
    run({ f: 'txn', steps: steps.map(stepToCommand) }, (results) => fillInReads(steps, results as readonly Json[]));
  } else if (f === 'transfer') {
    const deadline = now() + timeoutNs;
    executeTransfer(client, value as unknown as Transfer, timeoutNs, () => Math.max(1, deadline - now()), done);
  } else if (f === 'read' && Array.isArray(value)) {
    const accounts = value as readonly string[];
    run(buildBalanceRead(accounts), (stored) =>
      Object.fromEntries(accounts.map((name, index) => [name, balanceAt(stored, index)])),
    );
  } else {
    const command = COMMANDS[f];
    if (command === undefined) throw new Error(`the built-in cluster can't do "${f}"`);
    run(command(key ?? NO_KEY, value), (result) => result);
  }
}

/** Lists are stored as strings, because the state machine can append only to strings. */
function stepToCommand([f, key, value]: TransactionStep): Exclude<KvCommand, { readonly f: 'txn' }> {
  if (f === 'r') return { f: 'get', key };
  return f === 'w' ? { f: 'put', key, value } : { f: 'append', key, value: `,${JSON.stringify(value)}` };
}

function fillInReads(steps: readonly TransactionStep[], results: readonly Json[]): Json {
  return steps.map(([f, key, value], index) => [f, key, f === 'r' ? decodeListOrValue(results[index] ?? null) : value]);
}

function decodeListOrValue(stored: Json): Json {
  return typeof stored === 'string' && stored.startsWith(',') ? (JSON.parse(`[${stored.slice(1)}]`) as Json) : stored;
}

/** Reads both balances, then writes the new ones if neither has changed. */
function executeTransfer(
  client: CommandExecutor,
  request: Transfer,
  timeoutNs: number,
  remainingNs: () => number,
  done: Done,
): void {
  const { from, to, amount } = request;
  client.execute(buildBalanceRead([from, to]), timeoutNs, (read) => {
    const { node } = read;
    const fail = (error: string): void => done({ outcome: 'fail', error, node });
    // Nothing was written yet.
    if (read.outcome !== 'ok') return fail(read.error);
    if (balanceAt(read.result, 0) < amount) return fail('insufficient funds');
    const buildCas = (account: string, index: number, delta: number) =>
      ({
        f: 'cas',
        key: accountKey(account),
        expected: (read.result as readonly Json[])[index] ?? null,
        value: balanceAt(read.result, index) + delta,
      }) as const;
    const steps = [buildCas(from, 0, -amount), buildCas(to, 1, amount)];
    client.execute({ f: 'txn', steps }, remainingNs(), (written) => {
      if (written.outcome !== 'ok') done(written);
      else if (written.result === ABORTED) fail('another transfer came first');
      else done({ ...written, result: null });
    });
  });
}

const accountKey = (account: string): string => `account ${account}`;

function buildBalanceRead(accounts: readonly string[]): KvCommand {
  return { f: 'txn', steps: accounts.map((account) => ({ f: 'get', key: accountKey(account) })) };
}

function balanceAt(stored: Json, index: number): number {
  return ((stored as readonly Json[])[index] ?? OPENING_BALANCE) as number;
}

/** A store of one node, with registers or with transactions on lists. It is correct but for the flaws in SETTINGS. */

import { createRequire } from 'node:module';
import { type DefinedHost, defineNode, type Json } from 'ordeal';
import { type Flaw, JOURNAL_FILE, type JournalEntry, REQUESTS_PER_SECOND, type StoreSettings } from './code.ts';
import type { FlawKind } from './life.ts';

/** project.ts writes this at the top of the compiled file. */
declare const SETTINGS: StoreSettings;

// A simulated node may not import this module by name.
const fs: typeof import('node:fs') = createRequire(import.meta.url)('node:fs');

const LOG = 'log';
const INVENTED_VALUE = -777;
/** Enough that faults cannot keep them all from the clients, and too few to reach the final reads of every key. */
const INVENTIONS = 10;
const CRASHES = [
  ['overflows', () => fillBuffer('the buffer is full')],
  ['asserts', () => fillBuffer('an index is out of order')],
  ['overflows-log', () => appendToLog('the buffer is full')],
] as const;

type Change = readonly [key: Json, value: Json];
type MicroOperation = [f: string, key: Json, value: Json];

function fillBuffer(error: string): never {
  throw new Error(error);
}

function appendToLog(error: string): never {
  throw new Error(error);
}

/** The last one is the operation without which the first flaw cannot show. */
function listOperations() {
  if (SETTINGS.workload === 'list-append') return ['txn'] as const;
  if (SETTINGS.flaw === 'skips-sync') return ['read', 'cas', 'write'] as const;
  if (SETTINGS.flaw === 'ignores-deletes') return ['read', 'write', 'delete'] as const;
  return ['invents', 'reads-stale'].includes(SETTINGS.flaw)
    ? (['write', 'read'] as const)
    : (['read', 'write'] as const);
}

/** Counts from 0 over all commands of a life. Runs that begin together get different numbers. */
function claimRunNumber(): number {
  for (let run = 0; ; run++)
    try {
      fs.writeFileSync(new URL(`run-${run}.count`, import.meta.url), '', { flag: 'wx' });
      return run;
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'EEXIST') throw error;
    }
}

function affectsSeed({ seeds }: Flaw, seedTag: number): boolean {
  if (seeds === 'one run in 30') return claimRunNumber() % 30 === 0;
  return {
    all: true,
    'a quarter': seedTag % 4 === 0,
    'the found seed': seedTag === SETTINGS.foundSeedTag,
    'half of the other seeds': seedTag % 2 !== SETTINGS.foundSeedTag % 2,
  }[seeds];
}

function recoverChanges(disk: DefinedHost['disk']): Change[] {
  // A crash leaves zeros where it has dropped data. Nothing after them was acknowledged.
  const [intact = ''] = new TextDecoder().decode(disk.read(LOG) ?? new Uint8Array()).split('\0');
  disk.truncate(LOG, intact.lastIndexOf('\n') + 1);
  const lines = intact.split('\n').slice(0, -1);
  return lines.flatMap((line) => JSON.parse(line));
}

if (SETTINGS.obstacle === 'stray-error') void Promise.reject(new Error('a file is missing'));

export default defineNode({
  name: 'one-node',
  nodes: 1,
  options: { storage: ['memory', 'disk'] },
  operations: listOperations(),
  start(host) {
    if (SETTINGS.obstacle === 'cannot-start') throw new Error('a typo');
    const seedTag = host.random('seed tag', 0);
    const flaws = [SETTINGS.first, SETTINGS.second].flatMap((flaw) => (flaw && affectsSeed(flaw, seedTag) ? flaw : []));
    const values = new Map(recoverChanges(host.disk));
    const unlogged: Change[] = [];
    /** Each is served at most once, so that a stale read never looks like a loss. */
    const previousValues = new Map<Json, Json>();
    let firstRequestNs = 0;
    let requests = 0;
    let inventions = 0;

    function record(event: JournalEntry['event']): void {
      fs.appendFileSync(new URL(JOURNAL_FILE, import.meta.url), `\n${JSON.stringify({ seedTag, event })}`);
    }

    function isActive(kind: FlawKind): boolean {
      const progress =
        SETTINGS.trigger === 'time' ? ((host.now() - firstRequestNs) / 1e9) * REQUESTS_PER_SECOND : requests;
      return flaws.some((flaw) => flaw.kind === kind && progress > flaw.onset);
    }

    /** A wrong value of a key that nobody wrote would look like a mistake in the test. */
    function inventsValue(key: Json): boolean {
      if (!isActive('invents') || !values.has(key) || inventions === INVENTIONS) return false;
      if (++inventions === INVENTIONS) record('invents');
      return true;
    }

    function read(key: Json): Json {
      const previous = isActive('reads-stale') ? previousValues.get(key) : undefined;
      previousValues.delete(key);
      return previous ?? values.get(key) ?? null;
    }

    function forgetAll(): void {
      // With a disk, a restart brings the data back.
      if (values.size > 0 && host.options.storage === 'memory') record('forgets');
      values.clear();
      previousValues.clear();
    }

    function write(key: Json, value: Json): void {
      if (values.has(key) && isActive(value === null ? 'ignores-deletes' : 'loses-writes')) return;
      if (values.has(key) && isActive('drops-writes')) return;
      previousValues.set(key, values.get(key) ?? null);
      values.set(key, value);
      unlogged.push([key, value]);
    }

    function compareAndSet(key: Json, [expected, value = null]: Json[]): boolean {
      const matches = read(key) === expected;
      if (matches) write(key, value);
      return matches;
    }

    function applyMicroOperation([f, key, value]: MicroOperation): MicroOperation {
      const list = (values.get(key) ?? []) as Json[];
      if (f === 'r') return [f, key, inventsValue(key) ? [...list, INVENTED_VALUE] : list];
      write(key, [...list, value]);
      return [f, key, value];
    }

    function apply(f: string, key: Json, value: Json): Json | undefined {
      if (f === 'txn') return (value as MicroOperation[]).map(applyMicroOperation);
      if (f === 'read') return inventsValue(key) ? INVENTED_VALUE : read(key);
      if (f === 'cas') return compareAndSet(key, value as Json[]);
      write(key, f === 'delete' ? null : value);
      return undefined;
    }

    record('started');
    return {
      request({ f, key, value }, reply) {
        if (++requests === 1) firstRequestNs = host.now();
        for (const [kind, crash] of CRASHES) {
          if (!isActive(kind)) continue;
          record(kind);
          crash();
        }
        if (SETTINGS.obstacle === 'operation-fails' && f === listOperations().at(-1))
          return reply.notDone('internal error');
        if (isActive('forgets')) forgetAll();
        const result = apply(f, key, value);
        const changes = unlogged.splice(0);
        const answer = () => host.after(SETTINGS.latencyNs, () => reply.ok(result));
        if (host.options.storage === 'memory') return answer();
        // A read waits for the disk too, because it may have seen a write that is not yet durable.
        host.disk.append(LOG, Buffer.from(`${JSON.stringify(changes)}\n`));
        if (isActive('skips-sync')) answer();
        else host.disk.sync(LOG, answer);
      },
    };
  },
});

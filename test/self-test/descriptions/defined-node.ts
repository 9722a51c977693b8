/** The store as a `defineNode` file. */

import { type DefinedHost, defineNode, type Json } from 'ordeal';
import { entriesIn, note } from '../store/journal.ts';
import type { Log, LogEntry, Message } from '../store/machine.ts';
import { Replica } from '../store/replica.ts';
import { thisCase } from '../store/this-case.ts';
import { methods } from './client.ts';
import { makes } from './mistakes.ts';
import { plainFields } from './plain-fields.ts';

const LOG = 'log';
const NS_PER_MS = 1e6;
const REQUESTS_UNTIL_BROKEN = 15;

function logOn({ disk }: DefinedHost): Log {
  // A crash leaves zeros where it has dropped data. Nothing after them was acknowledged.
  const [intact = ''] = Buffer.from(disk.read(LOG) ?? [])
    .toString()
    .split('\0');
  const whole = intact.slice(0, intact.lastIndexOf('\n') + 1);
  disk.truncate(LOG, whole.length);
  let waiting: (() => void)[] = [];
  let isSyncing = false;
  const syncWaiting = (): void => {
    const batch = waiting;
    [waiting, isSyncing] = [[], batch.length > 0];
    if (!isSyncing) return;
    disk.sync(LOG, () => {
      for (const done of batch) done();
      syncWaiting();
    });
  };
  return {
    recovered: entriesIn<LogEntry>(whole),
    append(entry) {
      const line = `${JSON.stringify(entry)}\n`;
      if (makes('disk-gets-text')) disk.append(LOG, line as never);
      else disk.append(LOG, makes('disk-gets-object') ? (entry as never) : Buffer.from(line));
    },
    sync(done) {
      waiting.push(done);
      if (!isSyncing) syncWaiting();
    },
  };
}

const COMPLAINT = 'a node has served too many requests';
const STYLES = {
  text: (isBroken: boolean) => (isBroken ? COMPLAINT : undefined),
  and: (isBroken: boolean) => isBroken && COMPLAINT,
  boolean: (isBroken: boolean) => !isBroken,
  list: (isBroken: boolean) => (isBroken ? [COMPLAINT] : []),
  error: (isBroken: boolean) => (isBroken ? new Error(COMPLAINT) : undefined),
};

function fewRequests(nodes: readonly { readonly state: number }[]) {
  note('invariant consulted');
  if (makes('invariant-throws')) throw new TypeError('state.log is not iterable');
  makes('invariant-gets-no-state');
  const isBroken = nodes.some(({ state }) => state > REQUESTS_UNTIL_BROKEN) && thisCase.breaksInvariant;
  if (isBroken) note('invariant broken');
  return STYLES[thisCase.invariant ?? 'text'](isBroken) as string | undefined;
}

const invariants = thisCase.invariant === null ? {} : { 'few requests': fewRequests };

export default defineNode({
  ...plainFields(thisCase),
  operations: methods,
  start(host) {
    note(`label ${host.options.label}`);
    const replica = new Replica({
      id: host.id,
      nodes: host.nodes,
      incarnation: host.random('incarnation', 0),
      log: logOn(host),
      infersPauses: true,
      nowMs: () => host.now() / NS_PER_MS,
      after: (ms, fire) =>
        makes('timer-arguments-swapped') ? host.after(fire as never, ms as never) : host.after(ms * NS_PER_MS, fire),
      send: (to, message) => host.send(to, message as Json),
    });
    return {
      message: (_, message: Message) => replica.message(message),
      request: ({ f, key, value }, reply) =>
        replica.request({ client: null, f, key, value }, (answer) =>
          'refused' in answer ? reply.notDone('the store refused') : reply.ok(answer.result),
        ),
      ...(thisCase.mistake !== 'invariant-gets-no-state' && { state: () => replica.requests }),
      ...(makes('invariant-among-handlers') && { invariants }),
    };
  },
  invariants: thisCase.mistake === 'invariant-among-handlers' ? {} : invariants,
});

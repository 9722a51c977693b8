/**
 * Validates the arguments that a user-defined node (node.ts) passes to its host, its disk and its replies. A wrong call
 * is reported and not carried out. It does not throw: the node could catch the error, or die of it and look like a
 * store that crashed.
 */

import { format, types } from 'node:util';
import { isCompareAndSet, storesValue } from '../../../history/declarations/questions.ts';
import { describeNonJsonPart, hasToJson } from '../../../runtime/plain-data.ts';
import { describeUserValue, messageOf } from '../../../runtime/user-code/user-results.ts';
import type { Disk } from '../../../world/host.ts';
import type { DefinedHost, Reply } from './node.ts';

/** Reports a wrong call of the method `name`. That ends the trial, and blames the test instead of the store. */
export type ReportMisuse = (name: string, cause: string) => void;

/** Says what is wrong with an argument; null if nothing is. */
type ArgumentCheck = (value: unknown) => string | null;

const createCheck =
  (rule: string, isValid: (value: unknown) => boolean): ArgumentCheck =>
  (value) =>
    isValid(value) ? null : `${rule}, not ${describeUserValue(value)}`;

const createJsonCheck =
  (what: string, isAllowed?: (part: unknown) => boolean): ArgumentCheck =>
  (value) => {
    const nonJsonPart = typeof value === 'function' ? describeUserValue(value) : describeNonJsonPart(value, isAllowed);
    return nonJsonPart && `the ${what} must be JSON data, but holds ${nonJsonPart}`;
  };

const FILE_NAME = createCheck(
  'the name must be a file name without a slash that does not end in ".new"',
  (name) => typeof name === 'string' && name.length <= 250 && !/^\.{0,2}$|[/\0]|\.new$/.test(name),
);
const BYTES = createCheck('the bytes must be a Uint8Array, such as Buffer.from(text)', types.isUint8Array);
const LENGTH = createCheck(
  'the length must be a whole number',
  (length) => Number.isInteger(length) && Number(length) >= 0,
);
const CALLBACK = createCheck('the last argument must be a function', (done) => typeof done === 'function');
const DELAY = createCheck('the delay must be a number of nanoseconds', Number.isFinite);
const PURPOSE = createCheck('the purpose must be a text', (purpose) => typeof purpose === 'string');
const DRAW_INDEX = createCheck('"which" must be a number', (which) => which === undefined || Number.isFinite(which));
const MARK_NAME = createCheck('the name must be a text', (name) => typeof name === 'string');
/** Functions are allowed and not sent, because a leader's log entries often carry a callback for the client. */
const MESSAGE = createJsonCheck('message', (part) => typeof part === 'function' || hasToJson(part));
const RESULT = createJsonCheck('result');
const CAS_RESULT = createCheck('the result of a cas must be true or false', (result) => typeof result === 'boolean');

/** Wraps methods with one check for each argument. A wrong call returns `fallback`. */
const createMethodWrapper =
  (reportMisuse: ReportMisuse) =>
  <Args extends unknown[], Result>(
    name: string,
    checks: readonly ArgumentCheck[],
    method: (...args: Args) => Result,
    fallback?: Result,
  ) =>
  (...args: Args): Result => {
    for (let index = 0; index < checks.length; index++) {
      const problem = (checks[index] as ArgumentCheck)(args[index]);
      if (problem === null) continue;
      reportMisuse(name, problem);
      return fallback as Result;
    }
    return method(...args);
  };

export function createCheckedHost(host: DefinedHost, reportMisuse: ReportMisuse): DefinedHost {
  const withChecks = createMethodWrapper(reportMisuse);
  const receiver = createCheck(`the receiver must be one of ${host.nodes.join(', ')}`, (to) =>
    host.nodes.includes(to as string),
  );
  return {
    id: host.id,
    // These two are copied, or simulated nodes would share them with each other and with the trial.
    nodes: [...host.nodes],
    options: { ...host.options },
    disk: createCheckedDisk(host.disk, reportMisuse),
    now: host.now,
    after: withChecks('host.after', [DELAY, CALLBACK], host.after),
    random: withChecks('host.random', [PURPOSE, DRAW_INDEX], host.random, 0),
    send: withChecks('host.send', [receiver, MESSAGE], host.send),
    mark: withChecks('host.mark', [MARK_NAME], host.mark),
    log: (...parts) => host.log(format(...parts)),
  };
}

/** Also rejects calls on a file with pending writes, whose result would differ between real and simulated disks. */
function createCheckedDisk(disk: Disk, reportMisuse: ReportMisuse): Disk {
  const withChecks = createMethodWrapper(reportMisuse);
  const unsynced = new PendingWrites();
  const replacing = new PendingWrites();
  const writable: ArgumentCheck = (name) =>
    FILE_NAME(name) ??
    (replacing.has(name) ? `${describeUserValue(name)} is being replaced: wait for the callback of replace` : null);
  const readable: ArgumentCheck = (name) =>
    writable(name) ??
    (unsynced.has(name) ? `${describeUserValue(name)} has unsynced appends: do this in start, before any write` : null);
  return {
    list: disk.list,
    read: withChecks('disk.read', [readable], disk.read, null),
    truncate: withChecks('disk.truncate', [readable, LENGTH], disk.truncate),
    append: withChecks('disk.append', [writable, BYTES], (name, bytes) => {
      unsynced.begin(name);
      disk.append(name, bytes);
    }),
    sync: withChecks('disk.sync', [FILE_NAME, CALLBACK], (name, done) =>
      disk.sync(name, unsynced.wrapCompletion(name, done)),
    ),
    replace: withChecks('disk.replace', [FILE_NAME, BYTES, CALLBACK], (name, bytes, done) => {
      unsynced.forget(name);
      replacing.begin(name);
      disk.replace(name, bytes, replacing.wrapCompletion(name, done));
    }),
    remove: withChecks('disk.remove', [writable], (name) => {
      unsynced.forget(name);
      disk.remove(name);
    }),
  };
}

/** The files that have a write under way. */
class PendingWrites {
  readonly #latestWriteByFile = new Map<unknown, number>();
  #count = 0;

  has(name: unknown): boolean {
    return this.#latestWriteByFile.has(name);
  }

  begin(name: string): void {
    this.#latestWriteByFile.set(name, this.#count++);
  }

  forget(name: string): void {
    this.#latestWriteByFile.delete(name);
  }

  /** The returned callback ends the writes that have begun by now. */
  wrapCompletion(name: string, done: () => void): () => void {
    const coveredWrite = this.#latestWriteByFile.get(name);
    const end = (): unknown => {
      if (this.#latestWriteByFile.get(name) === coveredWrite) this.forget(name);
      return done();
    };
    // Error messages locate a callback by searching the user's file for its source text, so the wrapper keeps that.
    return Object.assign(end, { toString: () => String(done) });
  }
}

export function createCheckedReply(reply: Reply, f: string, reportMisuse: ReportMisuse): Reply {
  const ok = createMethodWrapper(reportMisuse)('reply.ok', [isCompareAndSet({ f }) ? CAS_RESULT : RESULT], reply.ok);
  return {
    // `reply.ok(values.set(key, value))` passes the collection unintentionally, so it is dropped.
    ok: (result) => ok(storesValue({ f }) && (types.isMap(result) || types.isSet(result)) ? null : result),
    notDone: (why) => reply.notDone(formatReason(why)),
    unknown: (why) => reply.unknown(formatReason(why)),
  };
}

function formatReason(why: unknown = 'no reason was given'): string {
  if (typeof why === 'string') return why;
  return why instanceof Error ? messageOf(why) : describeUserValue(why);
}

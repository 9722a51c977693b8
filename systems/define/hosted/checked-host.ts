/**
 * Checks what a node hands to its host, before either world sees it. A wrong call is reported and not carried out. It
 * does not throw: the node could catch the error, or die of it and look like a store that crashed.
 */

import { format, types } from 'node:util';
import { putsValue } from '../../../history/operation-names.ts';
import { describeNonJsonPart, hasToJson } from '../../../runtime/plain-data.ts';
import { describeUserValue, messageOf } from '../../../runtime/user-code/user-results.ts';
import type { Disk } from '../../../world/host.ts';
import type { DefinedHost, Reply } from './node.ts';

export type Refuse = (name: string, cause: string) => void;

/** Says what is wrong with an argument; null if nothing is. */
type Check = (given: unknown) => string | null;

const must =
  (rule: string, isRight: (given: unknown) => boolean): Check =>
  (given) =>
    isRight(given) ? null : `${rule}, not ${describeUserValue(given)}`;

const plainData =
  (what: string, isAllowed?: (part: unknown) => boolean): Check =>
  (given) => {
    const wrong = typeof given === 'function' ? describeUserValue(given) : describeNonJsonPart(given, isAllowed);
    return wrong && `the ${what} must be JSON data, but holds ${wrong}`;
  };

const FILE = must(
  'the name must be a file name without a slash that does not end in ".new"',
  (name) => typeof name === 'string' && name.length <= 250 && !/^\.{0,2}$|[/\0]|\.new$/.test(name),
);
const BYTES = must('the bytes must be a Uint8Array, such as Buffer.from(text)', types.isUint8Array);
const LENGTH = must('the length must be a whole number', (length) => Number.isInteger(length) && Number(length) >= 0);
const CALLBACK = must('the last argument must be a function', (done) => typeof done === 'function');
const DELAY = must('the delay must be a number of nanoseconds', Number.isFinite);
const PURPOSE = must('the purpose must be a text', (purpose) => typeof purpose === 'string');
const WHICH = must('"which" must be a number', (which) => which === undefined || Number.isFinite(which));
const MARK = must('the name must be a text', (name) => typeof name === 'string');
/** The entries of a leader's log often carry a callback, which is meant to stay behind. */
const MESSAGE = plainData('message', (part) => typeof part === 'function' || hasToJson(part));
const RESULT = plainData('result');
const MATCHED = must('the result of a cas must be true or false', (result) => typeof result === 'boolean');

/** Wraps methods with one check for each argument. A wrong call returns `instead`. */
const checking =
  (refuse: Refuse) =>
  <Given extends unknown[], Result>(
    name: string,
    checks: readonly Check[],
    method: (...given: Given) => Result,
    instead?: Result,
  ) =>
  (...given: Given): Result => {
    for (let at = 0; at < checks.length; at++) {
      const problem = (checks[at] as Check)(given[at]);
      if (problem === null) continue;
      refuse(name, problem);
      return instead as Result;
    }
    return method(...given);
  };

export function checkedHost(host: DefinedHost, refuse: Refuse): DefinedHost {
  const checked = checking(refuse);
  const receiver = must(`the receiver must be one of ${host.nodes.join(', ')}`, (to) =>
    host.nodes.includes(to as string),
  );
  return {
    id: host.id,
    // Simulated nodes would share these two with each other and with the trial.
    nodes: [...host.nodes],
    options: { ...host.options },
    disk: checkedDisk(host.disk, refuse),
    now: host.now,
    after: checked('host.after', [DELAY, CALLBACK], host.after),
    random: checked('host.random', [PURPOSE, WHICH], host.random, 0),
    send: checked('host.send', [receiver, MESSAGE], host.send),
    mark: checked('host.mark', [MARK], host.mark),
    log: (...parts) => host.log(format(...parts)),
  };
}

/** Also refuses the calls on a file with unfinished writes, whose result would depend on the world. */
function checkedDisk(disk: Disk, refuse: Refuse): Disk {
  const checked = checking(refuse);
  const unsynced = new Unfinished();
  const replacing = new Unfinished();
  const writable: Check = (name) =>
    FILE(name) ??
    (replacing.has(name) ? `${describeUserValue(name)} is being replaced: wait for the callback of replace` : null);
  const readable: Check = (name) =>
    writable(name) ??
    (unsynced.has(name) ? `${describeUserValue(name)} has unsynced appends: do this in start, before any write` : null);
  return {
    list: disk.list,
    read: checked('disk.read', [readable], disk.read, null),
    truncate: checked('disk.truncate', [readable, LENGTH], disk.truncate),
    append: checked('disk.append', [writable, BYTES], (name, bytes) => {
      unsynced.begin(name);
      disk.append(name, bytes);
    }),
    sync: checked('disk.sync', [FILE, CALLBACK], (name, done) => disk.sync(name, unsynced.endingWith(name, done))),
    replace: checked('disk.replace', [FILE, BYTES, CALLBACK], (name, bytes, done) => {
      unsynced.forget(name);
      replacing.begin(name);
      disk.replace(name, bytes, replacing.endingWith(name, done));
    }),
    remove: checked('disk.remove', [writable], (name) => {
      unsynced.forget(name);
      disk.remove(name);
    }),
  };
}

/** The files that have a write under way. */
class Unfinished {
  readonly #latest = new Map<unknown, number>();
  #count = 0;

  has(name: unknown): boolean {
    return this.#latest.has(name);
  }

  begin(name: string): void {
    this.#latest.set(name, this.#count++);
  }

  forget(name: string): void {
    this.#latest.delete(name);
  }

  /** The returned callback ends the writes that have begun by now. */
  endingWith(name: string, done: () => void): () => void {
    const covered = this.#latest.get(name);
    const end = (): unknown => {
      if (this.#latest.get(name) === covered) this.forget(name);
      return done();
    };
    // Messages find the line of a callback by its source.
    return Object.assign(end, { toString: () => String(done) });
  }
}

export function checkedReply(reply: Reply, f: string, refuse: Refuse): Reply {
  const ok = checking(refuse)('reply.ok', [f === 'cas' ? MATCHED : RESULT], reply.ok);
  return {
    // `reply.ok(values.set(key, value))` passes the collection by the way.
    ok: (result) => ok(putsValue(f) && (types.isMap(result) || types.isSet(result)) ? null : result),
    notDone: (why) => reply.notDone(reasonIn(why)),
    unknown: (why) => reply.unknown(reasonIn(why)),
  };
}

function reasonIn(why: unknown = 'no reason was given'): string {
  if (typeof why === 'string') return why;
  return why instanceof Error ? messageOf(why) : describeUserValue(why);
}

/**
 * The one node that holds data. It also keeps the data that a correct store would have, and so knows which of its
 * answers are wrong.
 */

import type { Json } from '../../../history/operation.ts';
import { CRITICAL_SIZES, type Flaw, LARGE_VALUE_BYTES, SIZE_LIMITS } from '../case.ts';
import { apply, GARBAGE, showsData, withInvented, workloadOf } from './data-types.ts';
import { withOwnRevisions } from './feed.ts';
import { claimTrialNumber, note, type Request, recordAnswer, type Status, TRIAL_ZERO } from './journal.ts';
import { freed } from './lease.ts';
import type { Log, Reply } from './machine.ts';
import { thisCase } from './this-case.ts';

type Data = Map<string | null, Json>;

const GARBAGE_EVERY = 5;
const CHECKPOINT_VALUES_MIN = 6;

const returnsPrevious = (): boolean => thisCase.quirks.includes('returns-previous') && thisCase.ownWorkload !== null;

export class Primary {
  readonly #log: Log;
  readonly #correct: Data = new Map();
  readonly #actual: Data = new Map();
  /** The network may deliver a forwarded request twice. */
  readonly #executed = new Set<string>();
  #trial: number | undefined;
  /** The data at the time when the flaws began; null before that. */
  #snapshot: Data | null = null;
  #sinceReadBack = 0;
  #isSpared = false;
  /** Reads find nothing in these keys until they change, or until a new key is written, as in Ordeal's recovery. */
  readonly #hiddenKeys = new Set<string | null>();
  #awaitsPoll = thisCase.quirks.includes('changes-role');
  #changes = 0;
  #largeValues = 0;
  #usedBytes = 0;
  #isHanging = false;
  #reads = 0;
  #wrongAnswers = 0;

  constructor(log: Log) {
    this.#log = log;
    for (const entry of log.recovered) {
      if ('trial' in entry) this.#trial = entry.trial;
      if (!('change' in entry)) continue;
      this.#executed.add(entry.id);
      this.#makeWayFor(entry.change);
      this.#change(entry.change, entry.times);
    }
    const wasClosed = 'closed' in (log.recovered.at(-1) ?? {});
    const forgets = () => this.#misbehaves('forgets-on-restart') || (wasClosed && this.#misbehaves('forgets-on-stop'));
    if (this.#actual.size > 0 && forgets()) {
      note('forgot its data');
      this.#actual.clear();
    }
    if (this.#actual.size > 0 && this.#misbehaves('hides-on-restart'))
      for (const key of this.#actual.keys()) this.#hiddenKeys.add(key);
  }

  answerPoll(): Status {
    this.#awaitsPoll = false;
    return this.#status;
  }

  /**
   * The role changes when the flaws begin, and the term with each wrong answer. So every anomaly lies between two polls
   * that differ, or after the last poll.
   */
  get #status(): Status {
    return { role: this.#snapshot === null ? 'follower' : 'leader', term: 1 + this.#wrongAnswers };
  }

  execute(id: string, request: Request, reply: (reply: Reply) => void): void {
    if (this.#executed.has(id)) return;
    this.#executed.add(id);
    const trial = this.#trialNumber();
    if (this.#hangs(request)) return;
    if (this.#misbehaves('refuses-everything') || this.#isFull(request) || this.#hidesValue(request)) {
      reply({ refused: true });
      return;
    }
    this.#takeCheckpointIfDue(request);
    this.#makeWayFor(request);
    const correctBefore = this.#correct.get(request.key) ?? null;
    const before = this.#actual.get(request.key) ?? null;
    const [correctAfter, correct] = apply(correctBefore, request);
    const [after, actual] = apply(before, request);
    const isChange = after !== before || correctAfter !== correctBefore;
    const hasBegun = this.#snapshot !== null;
    const found = hasBegun && showsData(request.f) ? this.#flawedRead(request, before) : actual;
    const shown =
      request.f === 'watch' && this.#misbehaves('renumbers-events') ? withOwnRevisions(request, found) : found;
    const result = this.#hiddenKeys.has(request.key) && request.f === 'read' ? apply(null, request)[1] : shown;
    const isWrong = JSON.stringify(result) !== JSON.stringify(correct);
    if (isWrong) this.#wrongAnswers++;
    const status = this.#status;
    const isDropped =
      isChange && String(request.key).length > SIZE_LIMITS.lostKeyBytes && this.#misbehaves('loses-long-keys');
    const times = isDropped ? 0 : hasBegun && isChange ? this.#flawedTimes(request) : 1;
    if (isChange) {
      if (before === null) this.#hiddenKeys.clear();
      else this.#hiddenKeys.delete(request.key);
      this.#log.append({ id, change: request, times });
      this.#change(request, times);
    }
    this.#countDown(request, before);
    this.#log.sync(() => {
      const told = ['tokenless', 'neither'].includes(thisCase.lease) ? result !== false : result;
      recordAnswer(trial, { ...request, result: told, isWrong, isLost: times === 0, status });
      reply({ result: request.f === 'write' && returnsPrevious() ? before : told });
    });
  }

  #hangs({ key }: Request): boolean {
    this.#isHanging ||= key?.length === CRITICAL_SIZES.hangingKeyBytes && this.#misbehaves('hangs-at-one-length');
    if (this.#isHanging) note('withheld an answer');
    return this.#isHanging;
  }

  #isFull({ f, value }: Request): boolean {
    if (!thisCase.quirks.includes('fills-up') || showsData(f)) return false;
    if (typeof value === 'string') this.#usedBytes += value.length;
    const isFull = this.#usedBytes > CRITICAL_SIZES.roomBytes;
    if (isFull) note('filled up');
    return isFull;
  }

  #hidesValue({ f, key }: Request): boolean {
    const isCritical = f === 'read' && String(this.#actual.get(key)).length === CRITICAL_SIZES.hiddenValueBytes;
    if (!isCritical || !this.#misbehaves('hides-one-length')) return false;
    note('withheld an answer');
    return true;
  }

  /** Depending on `flawedAfter`, the first one comes within Ordeal's preflight of large values, or only in a trial. */
  #takeCheckpointIfDue({ value }: Request): void {
    if (String(value).length < LARGE_VALUE_BYTES) return;
    if (++this.#largeValues % (CHECKPOINT_VALUES_MIN + thisCase.flawedAfter) !== 0) return;
    if (this.#misbehaves('forgets-in-checkpoint')) {
      note('forgot its data');
      this.#actual.clear();
    }
    if (!this.#misbehaves('aborts-in-checkpoint')) return;
    note('aborted');
    throw new Error('the checkpoint failed');
  }

  /** A lock that excludes nobody forgets its holder whenever somebody asks. Its tokens still rise. */
  #makeWayFor({ f, key }: Request): void {
    if (f === 'acquire' && this.#misbehaves('grants-all')) this.#actual.set(key, freed(this.#actual.get(key) ?? null));
  }

  #trialNumber(): number {
    if (this.#trial === undefined) {
      this.#trial = claimTrialNumber();
      this.#log.append({ trial: this.#trial });
    }
    return this.#trial;
  }

  #change(request: Request, times: number): void {
    const applyTo = (data: Data) => data.set(request.key, apply(data.get(request.key) ?? null, request)[0]);
    applyTo(this.#correct);
    for (let done = 0; done < times; done++) applyTo(this.#actual);
    this.#isSpared ||= thisCase.alsoOffers !== null && workloadOf(request) === 'register';
  }

  /**
   * A store that is wrong from its first answer on looks like a mistaken client, so flaws wait for a read that finds
   * something.
   */
  #countDown({ f }: Request, state: Json): void {
    const findsSomething = state !== null && (showsData(f) || f === 'generate' || f === 'acquire');
    if (this.#sinceReadBack > 0 || findsSomething) this.#sinceReadBack++;
    if (this.#sinceReadBack > thisCase.flawedAfter && !this.#awaitsPoll) this.#snapshot ??= new Map(this.#actual);
  }

  #flawedTimes({ f }: Request): number {
    if (f === 'delete' && this.#misbehaves('ignores-deletes')) return 0;
    this.#changes++;
    if (this.#changes % 2 === 1 && this.#misbehaves('loses')) return 0;
    return this.#changes % 2 === 0 && this.#misbehaves('duplicates') ? 2 : 1;
  }

  #flawedRead(request: Request, state: Json): Json {
    const reads = ++this.#reads;
    if (reads === GARBAGE_EVERY && this.#misbehaves('garbage-once')) return GARBAGE;
    if (reads % GARBAGE_EVERY === 0 && this.#misbehaves('garbage')) return GARBAGE;
    if (reads % 3 === 1 && this.#misbehaves('invents')) return apply(withInvented(state), request)[1];
    const isStale = reads % 2 === 0 && this.#misbehaves('stale');
    return apply(isStale ? (this.#snapshot?.get(request.key) ?? null) : state, request)[1];
  }

  /** Whether the store has this flaw now. The caller acts on it, so it goes into the journal. */
  #misbehaves(flaw: Flaw): boolean {
    const { flaws, flawedTrial } = thisCase;
    const isFlawedTrial = flawedTrial === null || this.#trial === TRIAL_ZERO + flawedTrial;
    const has = flaws.includes(flaw) && isFlawedTrial && !this.#isSpared;
    if (has) note('misbehaved');
    return has;
  }
}

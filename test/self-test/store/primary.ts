/**
 * The one node that holds data. It also keeps the data that a correct store would have, and so knows which of its
 * answers are wrong.
 */

import type { Json } from '../../../history/operation.ts';
import { CRITICAL_SIZES, type Flaw, LARGE_VALUE_BYTES, SIZE_LIMITS } from '../case.ts';
import { apply, GARBAGE, listIn, showsData, withInvented, workloadOf } from './data-types.ts';
import { fromLastEvent, includingEnd, isFeedRequest, withOwnRevisions } from './feed.ts';
import { claimTrialNumber, note, type Request, recordAnswer, type Status, TRIAL_ZERO } from './journal.ts';
import { freed } from './lease.ts';
import type { Log, LogEntry, Reply } from './machine.ts';
import { applyToMap, isMapRequest, spansGroups } from './ordered-map.ts';
import { thisCase } from './this-case.ts';

type Data = Map<string | null, Json>;

const GARBAGE_EVERY = 5;
const CHECKPOINT_VALUES_MIN = 6;
const CHANGES_BEFORE_ABORT = 50;

const returnsPrevious = (): boolean => thisCase.quirks.includes('returns-previous') && thisCase.ownWorkload !== null;

const isLong = (value: Json | undefined): boolean => String(value).length > CRITICAL_SIZES.longValueBytes;

const isTooLarge = ({ f }: Request, result: Json): boolean =>
  thisCase.quirks.includes('limits-answers') &&
  f === 'scan' &&
  JSON.stringify(result).length > CRITICAL_SIZES.answerBytes;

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
  #hasHole = false;
  #changesSinceDiskError: number | null = null;
  #reads = 0;
  #wrongAnswers = 0;

  constructor(log: Log) {
    this.#log = log;
    let isPastHole = false;
    for (const entry of log.recovered) {
      isPastHole ||= 'hole' in entry;
      if ('trial' in entry) this.#trial = entry.trial;
      if (!('change' in entry)) continue;
      this.#executed.add(entry.id);
      this.#makeWayFor(entry.change);
      this.#change(entry.change, isPastHole ? 0 : entry.times);
    }
    if (isPastHole) note('forgot its data');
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
    const hasLongKey = String(request.key).length > SIZE_LIMITS.lostKeyBytes;
    if (request.f === 'delete' && hasLongKey && this.#misbehaves('hangs-on-long-deletes')) return;
    const isOverrun = this.#actual.size >= CRITICAL_SIZES.manyKeys && this.#misbehaves('fails-after-many-keys');
    if (this.#misbehaves('refuses-everything') || isOverrun || this.#isFull(request) || this.#hidesValue(request)) {
      reply({ refused: true });
      return;
    }
    if (spansGroups(request) && thisCase.ownWorkload === null) {
      this.#scanAllGroups(request, reply);
      return;
    }
    this.#takeCheckpointIfDue(request);
    this.#makeWayFor(request);
    const correctBefore = this.#correct.get(request.key) ?? null;
    const before = this.#actual.get(request.key) ?? null;
    const [correctAfter, correct] = apply(correctBefore, request);
    const miscompares = this.#miscompares(request);
    const [after, actual] = miscompares ? [before, false] : apply(before, request);
    const isChange = after !== before || correctAfter !== correctBefore;
    const hasBegun = this.#snapshot !== null;
    const found = hasBegun && showsData(request.f) ? this.#flawedRead(request, before) : actual;
    const shown = this.#flawedRange(request, found);
    const result = this.#hiddenKeys.has(request.key) && request.f === 'read' ? apply(null, request)[1] : shown;
    if (isTooLarge(request, result)) {
      note('met a limit');
      reply({ refused: true });
      return;
    }
    const isWrong = JSON.stringify(result) !== JSON.stringify(correct);
    if (isWrong) this.#wrongAnswers++;
    const status = this.#status;
    const isDropped = isChange && hasLongKey && this.#misbehaves('loses-long-keys');
    const times = isDropped || miscompares ? 0 : hasBegun && isChange ? this.#flawedTimes(request) : 1;
    if (isChange) {
      if (before === null) this.#hiddenKeys.clear();
      else this.#hiddenKeys.delete(request.key);
      if (!this.#tryAppend({ id, change: request, times })) {
        reply({ refused: true });
        return;
      }
      this.#change(request, times);
    }
    this.#countDown(request, before);
    this.#log.sync(() => {
      const told = ['tokenless', 'neither'].includes(thisCase.lease) ? result !== false : result;
      recordAnswer(trial, { ...request, result: told, isWrong, isLost: times === 0, status });
      reply({ result: request.f === 'write' && returnsPrevious() ? before : told });
    });
  }

  /** Ordeal's scan of the bulk keys. It stays out of the journal, because the oracle judges each group by itself. */
  #scanAllGroups(request: Request, reply: (reply: Reply) => void): void {
    const groups = [...this.#actual].filter(([key]) => isMapRequest({ key }));
    const [, result] = applyToMap(
      Object.fromEntries(groups.flatMap(([, state]) => Object.entries(state ?? {}))),
      request,
    );
    const isRefused = isTooLarge(request, result);
    if (isRefused) note('met a limit');
    this.#log.sync(() => reply(isRefused ? { refused: true } : { result }));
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
    if (isFull) note('met a limit');
    return isFull;
  }

  /** A flawed store refuses the change whose write has failed, but goes on behind it, or aborts much later. */
  #tryAppend(entry: LogEntry): boolean {
    if (this.#changesSinceDiskError !== null && ++this.#changesSinceDiskError > CHANGES_BEFORE_ABORT) {
      note('aborted');
      throw new Error('the log is shorter than its index');
    }
    try {
      if (this.#hasHole) this.#log.append({ hole: true });
      this.#log.append(entry);
      this.#hasHole = false;
    } catch (error) {
      if (this.#misbehaves('aborts-long-after-disk-error')) {
        this.#changesSinceDiskError = 0;
        return false;
      }
      if (!this.#misbehaves('leaves-hole-in-log')) throw error;
      this.#hasHole = true;
    }
    return !this.#hasHole;
  }

  #miscompares({ f, value }: Request): boolean {
    return f === 'cas' && isLong(listIn(value)[0]) && this.#misbehaves('miscompares-long-values');
  }

  #flawedRange(request: Request, found: Json): Json {
    const { f } = request;
    if (f === 'watch' && this.#misbehaves('renumbers-events')) return withOwnRevisions(request, found);
    if (!Array.isArray(found)) return found;
    if (f === 'watch' && this.#misbehaves('repeats-events'))
      return apply(this.#actual.get(request.key) ?? null, fromLastEvent(request))[1];
    if (f === 'watch' && this.#misbehaves('watch-includes-end'))
      return apply(this.#actual.get(request.key) ?? null, includingEnd(request))[1];
    return f === 'scan' && this.#misbehaves('scans-too-little') ? found.slice(0, -1) : found;
  }

  #hidesValue({ f, key }: Request): boolean {
    if (f === 'read' && isLong(this.#actual.get(key)) && this.#misbehaves('hides-long-values')) return true;
    const isCritical = f === 'read' && String(this.#actual.get(key)).length === CRITICAL_SIZES.hiddenValueBytes;
    if (!isCritical || !this.#misbehaves('hides-one-length')) return false;
    note('withheld an answer');
    return true;
  }

  /** Depending on `flawedAfter`, the first one comes within Ordeal's check of lengths, or only after it. */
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
    const hasNoEvent = isFeedRequest(request) && listIn(state).length === 0;
    if (reads % 3 === 1 && !hasNoEvent && this.#misbehaves('invents')) return apply(withInvented(state), request)[1];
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

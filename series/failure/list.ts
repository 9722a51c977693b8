/**
 * The failures of a results folder, and their states. Every command adds what it sees, and a nightly run replays
 * those that are open. Only enough clean replays on changed code close one.
 *
 * A failure keeps one example, with its spec and the names of its files, so it outlives its trials.
 */

import { isDeepStrictEqual } from 'node:util';
import { z } from 'zod';
import type { Json } from '../../history/json.ts';
import { trialRowSchema } from '../../history/schemas/trial.ts';
import type { FailureKey } from '../../history/store/failure-table.ts';
import type { Replay } from '../../history/store/nightly-run.ts';
import type { ResultsDatabase } from '../../history/store/results-database.ts';
import { StoreError } from '../../history/store/store-error.ts';
import type { TestedCode } from '../../reports/nightly/failure-history.ts';
import { withoutUndefined } from '../../trial/project/project.ts';
import type { WithDefinitions } from '../../trial/spec/definitions.ts';
import type { CompleteSpec } from '../../trial/spec/schema.ts';
import { hashOf } from '../hash.ts';
import type { Failure } from './failure.ts';
import { codeSchema, failureSchema } from './failure.ts';
import { splitFailure } from './grouping.ts';
import type { FailureSource, Owner } from './source.ts';
import { findSubject, ownerSchema, subjectSchema } from './source.ts';
import { isSameCode } from './tested-code.ts';

const listedSchema = failureSchema.extend({
  subject: subjectSchema,
  /** Empty if it needs settings that were given by hand. */
  owners: z.array(ownerSchema),
  /** The ids under which it has shown. */
  ids: z.array(z.string()),
  /** The first cause that an experiment has shown for it. */
  cause: z.string().optional(),
  /** The example's trial, which may have been deleted, and what that knew of its store. */
  trial: z.string().nullable(),
  provenance: trialRowSchema.shape.provenance,
  /** Milliseconds since 1970. If a closed failure comes back, they begin anew. */
  firstSeenAt: z.number(),
  lastSeenAt: z.number(),
  failedCode: z.array(codeSchema),
  /** The code on which it was last seen or replayed. */
  latestCode: codeSchema,
  /** The clean replays on changed code, since the last run on code that failed. */
  cleanRuns: z.number(),
  closed: z.object({ at: z.number(), code: codeSchema }).optional(),
  /** Its last day under `expectedFailures`. */
  expectedUntil: z.string().optional(),
});
export type ListedFailure = z.output<typeof listedSchema> & FailureKey;

export const formatUtcDate = (ms: number): string => new Date(ms).toISOString().slice(0, 10);

export type FailureState = 'open' | 'expected' | 'closed' | 'by hand';

/** `today` is a date such as 2027-01-31. */
export function stateOf(
  { owners, closed, expectedUntil = '' }: ListedFailure,
  today = formatUtcDate(Date.now()),
): FailureState {
  if (closed !== undefined) return 'closed';
  if (owners.length === 0) return 'by hand';
  return expectedUntil >= today ? 'expected' : 'open';
}

/** A trial that has failed. */
export interface Sighting extends Pick<ListedFailure, 'trial' | 'provenance'> {
  readonly failure: Failure;
  readonly spec: Json | CompleteSpec;
  readonly at: number;
  /** If it was shrunk: the trial before that, which alone is sure to show its other failures. */
  readonly original?: Pick<Sighting, 'failure' | 'spec' | 'trial'>;
}

/** One of the failures of a trial. `failure` has only the symptoms that belong to it. */
export interface Listing {
  readonly failure: Failure;
  /** The trial that shows it. */
  readonly trial: string | null;
  readonly listed: ListedFailure;
  readonly isExpected: boolean;
  /** The trial has become the failure's example. */
  readonly isExample: boolean;
  /** The row as it was before. */
  readonly before: { readonly record: string; readonly spec: string } | null;
}

/** The scope of failures that have an owner. Those of a planted bug last only until the next nightly run. */
const OWNED = '';
const PLANTED = 'planted';
const FAILED_CODES_MAX = 100;

export class FailureList {
  readonly #database: ResultsDatabase;

  constructor(database: ResultsDatabase) {
    this.#database = database;
  }

  /** Oldest first, without planted bugs. Throws StoreError, since a record that cannot be read may be open. */
  list(): ListedFailure[] {
    return this.#read().filter(({ scope }) => scope !== PLANTED);
  }

  readSpec(listed: FailureKey): Json {
    return JSON.parse(this.#database.failures.readSpec(listed));
  }

  /** The failure's example, for `add`. */
  readSighting(listed: ListedFailure): Sighting {
    const { trial, provenance, lastSeenAt: at } = listed;
    return { failure: failureSchema.parse(listed), spec: this.readSpec(listed), trial, provenance, at };
  }

  /** The failure with this id that belongs to nightly runs. */
  findOwned(id: string | undefined): ListedFailure | undefined {
    return this.#read().find((listed) => listed.scope === OWNED && listed.id === id);
  }

  /**
   * Returns the trial's failures in the order of its symptoms. `earlier` are the listings of the same trial from when
   * less was known, which these replace.
   */
  add(sighting: Sighting, source: FailureSource, earlier: readonly Listing[] = []): Listing[] {
    const subject = findSubject(sighting.spec, sighting.failure);
    const owner = source.ownerOf(subject, sighting.spec as WithDefinitions);
    const scope = subject.bugs.length > 0 ? PLANTED : owner === null ? hashOf(subject) : OWNED;
    return this.#database.writeAtomically(() => {
      this.retract(earlier);
      const all = this.#read().filter((listed) => listed.scope === scope);
      const stillExpected = all.filter((listed) => stateOf(listed) === 'expected');
      const { expected = new Map(stillExpected.map(({ id, expectedUntil }) => [id, expectedUntil])) } = source;
      const split = ({ failure }: Pick<Sighting, 'failure'>) => splitFailure(failure, all, new Set(expected.keys()));
      const unshrunk = sighting.original ? split(sighting.original).slice(1) : [];
      return split(sighting).map(({ failure: own, isExpected }, rank) => {
        const { id } = own.fingerprint;
        const beside = rank === 0 ? undefined : unshrunk.find((other) => other.failure.fingerprint.id === id)?.failure;
        const example = beside ? { ...sighting, ...sighting.original, failure: beside } : { ...sighting, failure: own };
        const { failure, trial } = example;
        const known = all.find((listed) => listed.id === id);
        const seen = { scope, id, subject, owners: owner ? [owner] : [], expectedUntil: expected.get(id) };
        const { listed, isExample } = recordSighting(known && this.#withoutDeletedTrial(known), example, seen);
        const before = known ? { record: serialize(known), spec: this.#database.failures.readSpec(known) } : null;
        this.#save(listed, isExample ? JSON.stringify(example.spec) : null);
        return { failure, trial, listed, isExpected, isExample, before };
      });
    });
  }

  /** Takes back what `add` did, except for the failures that somebody else has changed since. */
  retract(listings: readonly Listing[]): void {
    const { failures } = this.#database;
    const rows = listings.length === 0 ? [] : failures.list();
    for (const { listed, before } of listings)
      if (rows.some(({ scope, record }) => scope === listed.scope && record === serialize(listed))) {
        if (before === null) failures.delete(listed);
        else failures.save({ ...listed, record: before.record }, before.spec);
      }
  }

  /** Records what the replays of one nightly run have shown, other than a sighting. */
  addReplay(replay: Replay, code: TestedCode): void {
    this.#change({ scope: OWNED, id: replay.failure }, (listed) => {
      const { isGone, isFailedCode, cleanRuns, failedRuns, rate = listed.rate } = replay;
      return {
        ...listed,
        rate,
        latestCode: code,
        failedCode: isFailedCode ? addCode(listed.failedCode, code) : listed.failedCode,
        cleanRuns: isFailedCode || failedRuns !== undefined ? 0 : listed.cleanRuns + cleanRuns,
        closed: isGone ? { at: Date.now(), code } : undefined,
      };
    });
  }

  /** Gives a failure to the nightly runs of `owner`. It joins their failure with the same id, if there is one. */
  adopt(listed: ListedFailure, owner: Owner): void {
    if (listed.scope === OWNED) {
      this.#change(listed, (present) => ({ ...present, owners: addOwners(present.owners, [owner]) }));
      return;
    }
    this.#database.writeAtomically(() => {
      const sighting = this.readSighting(listed);
      this.#database.failures.delete(listed);
      this.add(sighting, { ownerOf: () => owner });
    });
  }

  /** For a failure whose replay has shown it under a new id, which takes its place. */
  remove(id: string): void {
    this.#database.failures.delete({ scope: OWNED, id });
  }

  setExpected(listed: FailureKey, expectedUntil: string | undefined): void {
    this.#change(listed, (present) => ({ ...present, expectedUntil }));
  }

  removePlanted(): void {
    for (const row of this.#database.failures.list()) if (row.scope === PLANTED) this.#database.failures.delete(row);
  }

  /** Any new example is better than one whose trial is gone. */
  #withoutDeletedTrial(listed: ListedFailure): ListedFailure {
    return listed.trial === null || this.#database.findTrial(listed.trial) ? listed : { ...listed, stages: [] };
  }

  #change({ scope, id }: FailureKey, change: (listed: ListedFailure) => ListedFailure): void {
    this.#database.writeAtomically(() => {
      const listed = this.#read().find((one) => one.scope === scope && one.id === id);
      if (listed !== undefined) this.#save(change(listed));
    });
  }

  #save(listed: ListedFailure, spec: string | null = null): void {
    this.#database.failures.save({ ...listed, record: serialize(listed) }, spec);
  }

  #read(): ListedFailure[] {
    return this.#database.failures.list().map(({ record, ...key }) => {
      const { data } = listedSchema.safeParse(parseJsonOrNull(record));
      if (data !== undefined) return { ...data, ...key };
      throw new StoreError(
        'not-a-store',
        `the failure ${key.id} in ${this.#database.file} cannot be read, and may be open: ` +
          'upgrade Ordeal if a newer one wrote it, restore the folder from a backup, or start afresh with another --store',
      );
    });
  }
}

const serialize = (listed: ListedFailure): string => JSON.stringify(listedSchema.parse(listed));

function parseJsonOrNull(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return null;
  }
}

const addCode = (codes: readonly TestedCode[], code: TestedCode): TestedCode[] =>
  [...codes.filter((other) => !isDeepStrictEqual(other, code)), code].slice(-FAILED_CODES_MAX);

const addOwners = (owners: readonly Owner[], added: readonly Owner[]): Owner[] => [
  ...owners,
  ...added.filter((owner) => !owners.some((other) => isDeepStrictEqual(other, owner))),
];

function recordSighting(
  known: ListedFailure | undefined,
  { failure, trial, provenance, at }: Sighting,
  seen: Pick<ListedFailure, 'scope' | 'id' | 'subject' | 'owners' | 'expectedUntil'>,
) {
  // A trial from before the fix, such as that of an old bundle, says nothing new.
  if (known?.closed !== undefined && at < known.closed.at && !isSameCode(known.closed.code, failure.code))
    return { listed: known, isExample: false };
  const open = known?.closed === undefined ? known : undefined;
  const isLatest = at >= (open?.lastSeenAt ?? 0);
  // A rate holds only for its own spec, so the two are replaced together.
  const isExample =
    open === undefined ||
    (open.trial !== null && provenance.shrunkFrom === open.trial) ||
    (isSameTestedCode(open.code, failure.code) ? failure.stages.length > open.stages.length : isLatest) ||
    (failure.rate?.tries ?? 0) > (open.rate?.tries ?? 0);
  const { files, storeKey, systemName } = provenance;
  const example = isExample && { rate: undefined, reached: undefined, methods: undefined, ...failure, trial };
  const listed = {
    ...(open as ListedFailure),
    ...seen,
    ...(example
      ? { ...example, provenance: withoutUndefined({ files, storeKey, systemName }) }
      : { subject: open?.subject }),
    owners: addOwners(known?.owners ?? [], seen.owners),
    ids: [...new Set([...(open?.ids ?? []), seen.id, ...failure.symptoms.map(({ fingerprint }) => fingerprint.id)])],
    cause: open?.cause ?? failure.symptoms[0]?.fingerprint.cause,
    firstSeenAt: Math.min(open?.firstSeenAt ?? at, at),
    lastSeenAt: Math.max(open?.lastSeenAt ?? at, at),
    failedCode: addCode(known?.failedCode ?? [], failure.code),
    ...(isLatest && { latestCode: failure.code, cleanRuns: 0 }),
  } as ListedFailure;
  return { listed, isExample };
}

/** Outside git, all code counts as the same here. */
const isSameTestedCode = (a: TestedCode, b: TestedCode): boolean => a.commit === b.commit && a.sources === b.sources;

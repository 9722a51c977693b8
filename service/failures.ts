/**
 * Groups trials that did not pass by fingerprint, to show recurring failures. A shrunk trial does not count beside its
 * original.
 */

import type { Fingerprint } from '../history/store/nightly-run.ts';
import type { ResultsDatabase } from '../history/store/results-database.ts';
import type { TrialLine, TrialListing } from '../history/store/trial-listing.ts';
import { OUTCOMES } from '../history/trial-records.ts';
import { fingerprintOfTrial } from '../series/nightly/fingerprint.ts';

export interface FailureGroup {
  readonly fingerprint: Fingerprint;
  readonly count: number;
  /** How many of the group's trials had a planted bug. */
  readonly planted: number;
  /** The group's newest and oldest trials. */
  readonly last: TrialLine;
  readonly first: TrialLine;
  /** The latest few, newest first. */
  readonly trials: readonly TrialLine[];
}

export interface FailureGroups {
  readonly groups: readonly FailureGroup[];
  /** False if some trials have not been grouped yet. A later request will group them. */
  readonly complete: boolean;
}

const FRESH_MS = 1000;
/** Only the last LOOKED_BACK failed trials are grouped. Each request computes at most NEW_MAX new fingerprints. */
const LOOKED_BACK = 2000;
const NEW_MAX = 500;
const SHOWN = 5;
/** A violation's sentence needs its trial's operations, so only the most recent groups are quoted. */
const QUOTED_MAX = 30;

/** Adds the sentence of each group's latest trial. */
export async function withMessages(groups: readonly FailureGroup[], quote: (trial: string) => Promise<string | null>) {
  const quoted: (FailureGroup & { readonly message: string | null })[] = [];
  for (const [at, group] of groups.entries())
    quoted.push({ ...group, message: at < QUOTED_MAX ? await quote(group.last.id) : null });
  return quoted;
}

export class Failures {
  readonly #store: ResultsDatabase;
  readonly #listing: TrialListing;
  readonly #known = new Map<string, Fingerprint | null>();
  #last: FailureGroups | null = null;
  #lastAt = 0;

  constructor(store: ResultsDatabase, listing: TrialListing) {
    this.#store = store;
    this.#listing = listing;
  }

  /** Groups of recent failed trials, most recent first. Cached for up to a second. */
  groups(): FailureGroups {
    const now = performance.now();
    if (this.#last === null || now - this.#lastAt > FRESH_MS) {
      this.#last = this.#grouped();
      this.#lastAt = now;
    }
    return this.#last;
  }

  #grouped(): FailureGroups {
    const lines = OUTCOMES.filter((outcome) => outcome !== 'pass')
      .flatMap((outcome) => this.#listing.page({ outcome, foldsShrunk: true }, LOOKED_BACK).trials)
      .sort((a, b) => b.number - a.number)
      .slice(0, LOOKED_BACK);
    const byId = new Map<string, { readonly fingerprint: Fingerprint; readonly lines: TrialLine[] }>();
    let budget = NEW_MAX;
    let complete = true;
    for (const line of lines) {
      const key = `${line.id} ${line.outcome} ${line.anomaly}`;
      if (!this.#known.has(key)) {
        if (budget-- <= 0) {
          complete = false;
          continue;
        }
        this.#known.set(key, fingerprintOfTrial(this.#store, this.#store.getTrial(line.id)));
      }
      const fingerprint = this.#known.get(key) ?? null;
      if (fingerprint === null) continue;
      // A lost write and a stale read have one fingerprint, but a group has the title of all its reports.
      const name = `${fingerprint.id} ${line.anomaly}`;
      const group = byId.get(name);
      if (group === undefined) byId.set(name, { fingerprint, lines: [line] });
      else group.lines.push(line);
    }
    this.#forget();
    const groups = [...byId.values()].map(({ fingerprint, lines: all }) => ({
      fingerprint,
      count: all.length,
      planted: all.filter(({ bugs }) => bugs.length > 0).length,
      last: all[0] as TrialLine,
      first: all.at(-1) as TrialLine,
      trials: all.slice(0, SHOWN),
    }));
    return { groups, complete };
  }

  /** Invalidates a trial's cached fingerprint after its verdict changed. */
  changed(trial: string): void {
    this.#last = null;
    for (const key of this.#known.keys()) if (key.startsWith(`${trial} `)) this.#known.delete(key);
  }

  #forget(): void {
    for (const key of this.#known.keys()) {
      if (this.#known.size <= LOOKED_BACK * 2) break;
      this.#known.delete(key);
    }
  }
}

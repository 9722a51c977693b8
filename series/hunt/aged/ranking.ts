/**
 * Ranks the branches that an aged store offers. A crash falls into a window: between one distinct change of a node and
 * its next. Untried windows go first, and among them the unusual ones, which the other scenarios hardly ever hit.
 *
 * A change is usual if a young store makes it while it serves, restarts and catches up. In a branch, so is
 * whatever its node has done in a stage. What follows an unusual change probably
 * belongs to the same work, such as the install of a snapshot, so it counts as unusual too, but less and less.
 */

import { callOfSite, fileOfSite, isSendSite } from '../../../history/crash-sites.ts';
import type { CrashCounts } from '../../../nemesis/crash-sites/counts.ts';
import { addCrashCounts, countTries } from '../../../nemesis/crash-sites/counts.ts';
import type { SeenChange } from '../../../nemesis/scheduling/moments.ts';
import { increment } from '../../tally.ts';
import type { AgedStore, CrashVariant } from './plans.ts';
import { type AgedStep, countWrites } from './steps.ts';

export interface CrashWindow {
  readonly store: AgedStore;
  /** The steps that had begun. */
  readonly played: readonly AgedStep[];
  readonly change: SeenChange;
  /** The site of the node's next change of a file, before the next step. */
  readonly nextSite: string | undefined;
  /** From 0 for a usual change to 1. */
  readonly unusualness: number;
  /** The window in which its trial had crashed, if that is a branch. */
  readonly parent: CrashWindow | undefined;
}

export interface Candidate {
  readonly window: CrashWindow;
  readonly variant: CrashVariant;
}

/**
 * A rename, removal or truncation commits a step, and so may leave a node's files in disagreement. A kill shows nothing
 * new after a sync, and a power cut little after a write.
 */
const WEIGHTS: { readonly [call: string]: readonly [kill: number, powerCut: number] } = {
  rename: [4, 1.5],
  remove: [2, 1],
  truncate: [4, 1],
  create: [1.5, 0.5],
  write: [1, 0.5],
  overwrite: [1.5, 1],
  allocate: [0.5, 0.5],
  sync: [0.1, 0.5],
  send: [0.3, 0.5],
  answer: [0.3, 1.5],
};
const USUAL_WEIGHT = 0.1;
/** The share of its unusualness that a change of a file passes on to the next. */
const FADING = 0.85;
/** The node that was away has the most to catch up on, and its files have the oddest history. */
const AWAY_NODE_FACTOR = 3;
/** A file that is only created and removed, as in a test whether a folder is writable, holds no state. */
const SCRATCH_FACTOR = 0.05;
/** A crash of one node takes longer, and the others mostly repair it. */
const SINGLE_CRASH_FACTOR = 0.6;
/** A node that did not start again would do the same at another age, or with other nodes. */
const FATAL_FACTOR = 0.05;
/** Where a crash of all nodes does harm, a crash of one may do another. */
const HARMFUL_FACTOR = 6;
/** For a crash after a crash. The second matters most if both hit unusual work of one node. */
const DEPTH_FACTOR = { least: 0.3, bothUnusual: 1.5 };

export const nameChange = ({ site, unsyncedFiles }: SeenChange): string =>
  isSendSite(site) ? `${site} with ${unsyncedFiles} unsynced` : site;

/** A site's name hides only digits, but the random letters of a temporary file may have none. */
const RANDOM_SUFFIX = /(?<=tmp[-._]?)[a-zA-Z]{6}$/;

/** Leaves out the call before it, which varies with the timing of threads. */
const nameCall = ({ site, unsyncedFiles }: SeenChange): string =>
  `${callOfSite(site)} ${fileOfSite(site)?.replace(RANDOM_SUFFIX, '#') ?? unsyncedFiles}`;

const isOfAwayNode = ({ store, change }: CrashWindow): boolean => change.node === store.awayNode;

export const nameWindow = (window: CrashWindow): string =>
  `${nameChange(window.change)}, then ${window.nextSite}${isOfAwayNode(window) ? ', away' : ''}`;

/** The entry that a crash at the change adds to a hunt's table of crash sites. */
export const countCrash = ({ site }: SeenChange, isPowerCut: boolean): CrashCounts => ({
  [site]: { [isPowerCut ? 'power after' : 'kill after']: 1 },
});

export class Ranking {
  /** The tries at each site, by the hunt's seeds and by the branches. */
  #crashCounts: CrashCounts;
  readonly #youngCalls = new Set<string>();
  /** By node. */
  readonly #stageCalls = new Set<string>();
  /** How many branches have had each of the names of `listWear`. */
  readonly #tries = new Map<string, number>();
  readonly #fatalCalls = new Set<string>();
  readonly #harmful = new Set<CrashWindow>();
  /** The calls that were seen on each file. */
  readonly #calls = new Map<string | undefined, Set<string>>();

  constructor(crashCounts: CrashCounts) {
    this.#crashCounts = crashCounts;
  }

  /** Returns the unusualness of each change of a trial. A branch has no `stage`. */
  rate(changes: readonly SeenChange[], stage: number | undefined): number[] {
    for (const change of changes) {
      const file = fileOfSite(change.site);
      this.#calls.set(file, (this.#calls.get(file) ?? new Set<string>()).add(callOfSite(change.site)));
      if (stage === 0) this.#youngCalls.add(nameCall(change));
      if (stage !== undefined) this.#stageCalls.add(`${change.node} ${nameCall(change)}`);
    }
    const latest = new Map<string, number>();
    return changes.map((change) => {
      const work = `${change.node} ${change.before}`;
      const isRepeated = stage === undefined && this.#stageCalls.has(`${change.node} ${nameCall(change)}`);
      const isUnusual = !this.#youngCalls.has(nameCall(change)) && !isRepeated && !this.#isScratch(change);
      const faded = FADING * (latest.get(work) ?? 0);
      if (isSendSite(change.site)) return Math.max(faded, isUnusual ? 0.5 : 0);
      latest.set(work, isUnusual ? 1 : faded);
      return isUnusual ? 1 : faded;
    });
  }

  noteTried(candidate: Candidate): void {
    for (const [name] of listWear(candidate)) increment(this.#tries, name);
    const { window, variant } = candidate;
    this.#crashCounts = addCrashCounts(this.#crashCounts, countCrash(window.change, variant.isPowerCut));
  }

  noteViolation(window: CrashWindow, hasNodeExited: boolean): void {
    if (hasNodeExited) this.#fatalCalls.add(nameCall(window.change));
    else this.#harmful.add(window);
  }

  hasUntriedChange({ window }: Candidate): boolean {
    return countTries(this.#crashCounts[window.change.site]) === 0;
  }

  isUntried({ window }: Candidate): boolean {
    return !this.#tries.has(nameWindow(window));
  }

  score(candidate: Candidate): number {
    const { window, variant } = candidate;
    const weight = WEIGHTS[callOfSite(window.change.site)]?.[Number(variant.isPowerCut)] ?? 1;
    const factor =
      (isOfAwayNode(window) ? AWAY_NODE_FACTOR : 1) *
      (variant.firstQuorum !== null ? 1 : this.#harmful.has(window) ? HARMFUL_FACTOR : SINGLE_CRASH_FACTOR) *
      (this.#isScratch(window.change) ? SCRATCH_FACTOR : 1) *
      (this.#fatalCalls.has(nameCall(window.change)) ? FATAL_FACTOR : 1);
    const wear = listWear(candidate).reduce(
      (all, [name, share]) => all * (1 + share * (this.#tries.get(name) ?? 0)),
      1,
    );
    return (weight * factor * (USUAL_WEIGHT + window.unusualness) * weighDepth(window)) / wear;
  }

  #isScratch({ site }: SeenChange): boolean {
    const calls = this.#calls.get(fileOfSite(site));
    return calls !== undefined && [...calls].every((call) => ['create', 'allocate', 'remove'].includes(call));
  }
}

function weighDepth({ change, unusualness, parent }: CrashWindow): number {
  if (parent === undefined) return 1;
  const both = parent.change.node === change.node && !parent.parent && unusualness === 1 ? parent.unusualness : 0;
  return Math.max(DEPTH_FACTOR.least * Math.min(1, weighDepth(parent)), DEPTH_FACTOR.bothUnusual * both);
}

/** What a branch shares with others, and how much each try of it counts against the next. */
function listWear({ window, variant }: Candidate): (readonly [name: string, share: number])[] {
  const call = `${countWrites(window.played)} ${isOfAwayNode(window)} ${nameCall(window.change)}`;
  const kind = `${call} ${variant.isPowerCut} ${variant.firstQuorum === null}`;
  return [
    [nameWindow(window), 0.05],
    [call, 0.15],
    [kind, 0.5],
    [`${kind} ${variant.firstQuorum}`, 1],
  ];
}

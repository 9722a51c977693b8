/**
 * Ranks the branches that an aged store offers. A crash falls into a window: between one distinct change of a node and
 * its next. Untried windows go first, and among them the rare ones, which ordinary trials hardly ever hit.
 */

import { callOfSite, fileOfSite, isSendSite, withoutPhase } from '../../../history/crash-sites.ts';
import type { SeenChange } from '../../../nemesis/scheduling/moments.ts';
import { increment } from '../../tally.ts';
import type { AgedStore, CrashVariant } from './plans.ts';
import type { Step } from './steps.ts';

export interface CrashWindow {
  readonly store: AgedStore;
  /** The steps that had begun. */
  readonly played: readonly Step[];
  readonly change: SeenChange;
  /** The site of the node's next change of a file, before the next step. */
  readonly nextSite: string | undefined;
  /** The window in which its trial had crashed, if that is a branch. */
  readonly parent: CrashWindow | undefined;
}

export interface Candidate {
  readonly window: CrashWindow;
  readonly variant: CrashVariant;
}

/**
 * A rename, removal or truncation commits a step, and so may leave a node's files in disagreement. A kill shows nothing
 * new after a sync, and a power cut little after a write. Other calls weigh 1.
 */
const WEIGHTS: { readonly [call: string]: readonly [kill: number, powerCut: number] } = {
  rename: [4, 2],
  remove: [3, 1.5],
  truncate: [4, 1.5],
  create: [2, 0.5],
  write: [1, 0.5],
  overwrite: [1.5, 1],
  allocate: [0.5, 0.5],
  sync: [0.1, 1],
  send: [0.5, 1],
  answer: [0.5, 2],
};
/** The node that was away has the most to catch up on, and its files have the oddest history. */
const AWAY_NODE_FACTOR = 3;
const SINGLE_CRASH_FACTOR = 0.8;
/** A file that is only created and removed, as in a test whether a folder is writable, holds no state. */
const SCRATCH_FACTOR = 0.05;
/** What a recovery does after a crash in a rare window is rare too. */
const PARENT_SHARE = 0.5;

export const nameChange = ({ site, unsyncedFiles }: SeenChange): string =>
  isSendSite(site) ? `${site} with ${unsyncedFiles} unsynced` : site;

const isOfAwayNode = ({ store, change }: CrashWindow): boolean => change.node === store.awayNode;

export const nameWindow = (window: CrashWindow): string =>
  `${nameChange(window.change)}, then ${window.nextSite}${isOfAwayNode(window) ? ', away' : ''}`;

const nameVariant = ({ window, variant }: Candidate): string =>
  `${nameWindow(window)} ${variant.isPowerCut} ${variant.firstQuorum}`;

export class Ranking {
  /** In how many trials each site and each window was seen. */
  readonly #seen = new Map<string, number>();
  /** How many branches have crashed at each change, in each window, and in each variant of a window. */
  readonly #tries = new Map<string, number>();
  /** The calls that were seen on each file. */
  readonly #calls = new Map<string | undefined, Set<string>>();

  noteSeen(windows: readonly CrashWindow[]): void {
    for (const { site } of windows.map(({ change }) => change))
      this.#calls.set(fileOfSite(site), (this.#calls.get(fileOfSite(site)) ?? new Set<string>()).add(callOfSite(site)));
    const names = windows.flatMap((window) => [withoutPhase(window.change.site), nameWindow(window)]);
    for (const name of new Set(names)) increment(this.#seen, name);
  }

  noteTried(candidate: Candidate): void {
    const { window } = candidate;
    for (const name of [nameChange(window.change), nameWindow(window), nameVariant(candidate)])
      increment(this.#tries, name);
  }

  isUntried({ window }: Candidate): boolean {
    return !this.#tries.has(nameWindow(window));
  }

  score(candidate: Candidate): number {
    const { window, variant } = candidate;
    const tries = (name: string): number => this.#tries.get(name) ?? 0;
    const weight = WEIGHTS[callOfSite(window.change.site)]?.[Number(variant.isPowerCut)] ?? 1;
    const factor =
      (isOfAwayNode(window) ? AWAY_NODE_FACTOR : 1) * (variant.firstQuorum === null ? SINGLE_CRASH_FACTOR : 1);
    const wear =
      (1 + tries(nameVariant(candidate))) *
      (1 + tries(nameWindow(window)) / 2) *
      (1 + tries(nameChange(window.change)) / 4);
    return (weight * factor * (this.#isScratch(window.change) ? SCRATCH_FACTOR : 1) * this.#measureRarity(window)) / wear;
  }

  #isScratch({ site }: SeenChange): boolean {
    const calls = this.#calls.get(fileOfSite(site));
    return calls?.size === 2 && calls.has('create') && calls.has('remove');
  }

  #measureRarity(window: CrashWindow): number {
    const { change, nextSite, parent } = window;
    const names = [withoutPhase(change.site), nameWindow(window), ...(nextSite ? [withoutPhase(nextSite)] : [])];
    const own = names.reduce((sum, name) => sum + 1 / (this.#seen.get(name) ?? 1), 0);
    const isOfSameNode = parent?.change.node === change.node;
    return isOfSameNode ? own + PARENT_SHARE * Math.min(own, this.#measureRarity(parent)) : own;
  }
}

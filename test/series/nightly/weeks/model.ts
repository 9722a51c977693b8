/** What a user may rely on, without ids, replays or rates. A version is the text of all files of the project. */

import type { Bug } from './store.ts';

export class Model {
  /** Found, and present in every nightly run since. */
  readonly #known = new Set<Bug>();
  /** A fixed bug is known again if the project goes back to the very files in which it was found. */
  readonly #failedVersions = new Set<string>();
  /** Shown by some trial, and not yet followed by a green night without the bug. */
  readonly #mayBeOpen = new Set<Bug>();
  readonly #everShown = new Set<Bug>();

  see({ found, shown }: { found: Iterable<Bug>; shown: Iterable<Bug> }, version: string): void {
    for (const bug of found) {
      this.#known.add(bug);
      this.#failedVersions.add(bug + version);
    }
    for (const bug of shown) for (const bugs of [this.#mayBeOpen, this.#everShown]) bugs.add(bug);
  }

  /** Even a nightly run that is red or killed may close a bug that is fixed. */
  beginNight(present: readonly Bug[]): void {
    for (const bug of this.#known) if (!present.includes(bug)) this.#known.delete(bug);
    for (const bug of present) if (this.#everShown.has(bug)) this.#mayBeOpen.add(bug);
  }

  listKnown(present: readonly Bug[], version: string): Bug[] {
    return present.filter((bug) => this.#known.has(bug) || this.#failedVersions.has(bug + version));
  }

  /** An expected failure may still be open. */
  endGreenNight(expected: readonly Bug[]): void {
    for (const bug of this.#mayBeOpen) if (!expected.includes(bug)) this.#mayBeOpen.delete(bug);
  }

  get mayBeRed(): boolean {
    return this.#mayBeOpen.size > 0;
  }
}

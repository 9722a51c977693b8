/** The type of an entry in the anomaly table, and the phrases that its sentence is built from. */

import type { AnomalyFacts, AnomalyRole } from '../../../history/schemas/anomaly-facts.ts';

/**
 * Phrases that describe an operation. They come from `reports/trial/sentence/phrases.ts`, which has the times, nodes
 * and roles.
 */
export interface OperationPhrases {
  /** The key that it is about, such as "k7"; null if it has none. */
  readonly object: string | null;
  /** "client 1's write of 15 (n1, leader, term 5)" */
  readonly name: string;
  /** "client 3's read of k7 from 8.409 to 8.412 s (via n2, follower, term 4)" */
  readonly call: string;
  /**
   * The call and its result: "client 3's read of k7 … returned 12". For a long result, `excerpt` gives the relevant
   * part: "with 5".
   */
  answered(excerpt?: ResultExcerpt): string;
  /** "had returned 12" */
  readonly hadAnswered: string;
  /** The error that the client received, in quotes; empty if there was none. */
  readonly error: string;
  /** "310 ms before the read began": the gap between the end of this operation and the start of `other`. */
  before(other: OperationPhrases): string;
  /** "had been acknowledged 310 ms before the read began" */
  acknowledgedBefore(other: OperationPhrases): string;
}

/** One kind of anomaly. A new kind needs a table entry and code that detects it (see README.md). */
export interface AnomalyKind<Role extends string = string> {
  /** Two or three words, in standard terminology. */
  readonly title: string;
  /** The violated guarantee, explained for a newcomer. */
  readonly meaning: string;
  /**
   * Names the facts that hold the operations mentioned in the sentence. The first operation is the one with the
   * impossible result.
   */
  readonly roles: readonly (Role & AnomalyRole)[];
  /** Describes what happened, with no initial capital or full stop. */
  readonly sentence: (phrases: { readonly [role in Role]: OperationPhrases }, facts: AnomalyFacts) => string;
  /** A shorter sentence for the top of a report, if leaving out times and roles is not enough. */
  readonly headline?: (phrases: { readonly [role in Role]: OperationPhrases }, facts: AnomalyFacts) => string;
}

/** Returns the entry unchanged. It lets the compiler infer the roles that `sentence` may use. */
export const defineKind = <Role extends AnomalyRole>(entry: AnomalyKind<Role>): AnomalyKind<Role> => entry;

/** What a result has or lacks: "with 5", "without 5". */
export interface ResultExcerpt {
  readonly text: string;
  readonly isLacking: boolean;
}

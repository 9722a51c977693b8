import { editDistance } from '../runtime/edit-distance.ts';

/** An error that the user can fix. Shown as one line, with exit code 64. */
export class InputError extends Error {
  override readonly name = 'InputError';
  /** Whether each line of the message is a problem of its own. */
  readonly listsProblems: boolean;

  constructor(message: string, listsProblems = false) {
    super(message);
    this.listsProblems = listsProblems;
  }
}

/** Returns the message for an unknown name. It suggests the closest match and lists the available names. */
export function describeUnknownName(what: string, name: string, available: readonly string[]): string {
  const closest = findClosestName(name, available);
  const hint = closest === null ? '' : ` (did you mean "${closest}"?)`;
  return `unknown ${what} "${name}"${hint}; available: ${available.join(', ')}`;
}

/**
 * Finds the candidate closest to `name`, ignoring case, or returns null. The edit distance must be at most 3, and less
 * than half the candidate's length.
 */
export function findClosestName(name: string, available: readonly string[]): string | null {
  let best: string | null = null;
  let bestDistance = 4;
  for (const candidate of available) {
    // The distance is at least this, and computing it for a long text is slow.
    if (Math.abs(name.length - candidate.length) >= bestDistance) continue;
    const distance = editDistance(name.toLowerCase(), candidate.toLowerCase());
    if (distance < bestDistance && distance * 2 < candidate.length) {
      best = candidate;
      bestDistance = distance;
    }
  }
  return best;
}

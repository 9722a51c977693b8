import type { Mistake } from '../case.ts';
import { note } from '../store/journal.ts';
import { thisCase } from '../store/this-case.ts';

/**
 * Whether the user has made this mistake. Ask where it has its effect: the journal then says that Ordeal has met it.
 */
export function makes(mistake: Mistake): boolean {
  if (thisCase.mistake === mistake) note('mistake made');
  return thisCase.mistake === mistake;
}

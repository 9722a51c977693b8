/** The limit on how deeply a spec may be nested. Validation is recursive, so this is checked first. */

import { READ_LIMITS } from '../../history/formats/format.ts';

export const TOO_DEEP = `is nested deeper than ${READ_LIMITS.nestingMax} levels`;

export function isTooDeep(value: unknown, levelsLeft: number = READ_LIMITS.nestingMax): boolean {
  if (typeof value !== 'object' || value === null) return false;
  return levelsLeft === 0 || Object.values(value).some((inner) => isTooDeep(inner, levelsLeft - 1));
}

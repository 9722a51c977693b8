import { standardFunctionName } from '../../../../history/formats/dialect/vocabulary.ts';

/** Maps a file's function names to those that a user's model gets. A missing entry leaves the name as it is. */
export type Renaming = ReadonlyMap<string, string>;

/** No model knows it. It has only letters, so that it passes a model's test for a well-formed name. */
export const MADE_UP_NAME = 'qzqzq';

const TWIN_NAMES = [
  ['read', 'get'],
  ['write', 'put', 'set'],
];

export function listStandardNames(f: string): string[] {
  const standard = standardFunctionName(f);
  return TWIN_NAMES.find((twins) => twins.includes(standard)) ?? [standard];
}

export const listSynonyms = (f: string): string[] => listStandardNames(f).filter((name) => name !== f);

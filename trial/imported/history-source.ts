/** An imported history has this record instead of a spec. It says where the history came from, and how to read and judge it. */

import { z } from 'zod';
import { conventions } from '../../checker/files/check-files.ts';
import type { JudgeOptions } from '../../checker/judge-options.ts';
import type { ReadHistory } from '../../history/files/read-history.ts';
import { FORMATS } from '../../history/formats/registry.ts';
import type { Notation } from '../../history/notation.ts';
import { traitsOfNotes } from '../../history/reasons/stored-sentences.ts';
import type { TrialRow } from '../../history/store/stored-trial.ts';
import type { HistoryReading } from './history-reading.ts';

export interface HistorySource extends HistoryReading {
  /** The original file name. */
  readonly history: string;
  /** Notes from the file's parser. */
  readonly notes: readonly string[];
  readonly notation?: Notation;
  /** The number of operations in the file. If the store has fewer, the import was cut short. */
  readonly operations: number;
}

const trait = z.boolean().exactOptional();
const historySourceSchema = z.object({
  history: z.string(),
  format: z.string(),
  model: z.string(),
  initial: z.json().exactOptional(),
  nilReads: z.enum(['value', 'any']).exactOptional(),
  tuples: z.boolean().exactOptional(),
  columns: z.string().exactOptional(),
  notes: z.array(z.string()),
  notation: z
    .object({
      traits: z
        .object({ timeless: trait, excerpt: trait, drained: trait, untold: z.string().exactOptional() })
        .exactOptional(),
      clients: z.record(z.string(), z.string()).exactOptional(),
      anonymous: z.boolean().exactOptional(),
      clock: z
        .object({
          style: z.enum(['number', 'time']),
          zero: z.string().regex(/^-?\d{1,40}$/),
          unitNs: z.int().positive().nullable(),
          zoneMinutes: z.int(),
          showsZone: z.boolean().exactOptional(),
        })
        .exactOptional(),
    })
    .exactOptional(),
  operations: z.number().int(),
});

/** Null unless the trial is an imported history. */
export function historySourceOf({ spec, workload }: Pick<TrialRow, 'spec' | 'workload'>): HistorySource | null {
  if (workload !== null) return null;
  const source = historySourceSchema.safeParse(spec).data;
  if (source === undefined) return null;
  return {
    ...source,
    notation: { ...source.notation, traits: source.notation?.traits ?? traitsOfNotes(source.notes) },
  };
}

/** Returns the options for judging a stored history. They supply the file format's conventions, which stored operations lack. */
export function judgedAs(source: HistorySource): JudgeOptions {
  const { model, initial } = source;
  return { model, ...(initial === undefined ? {} : { initial }), ...conventions(readAs(source), source) };
}

/** How the history was read: its format, whether that format leaves initial values unknown, and its notation. */
export function readAs({
  format,
  notation = {},
}: HistorySource): Pick<ReadHistory, 'format' | 'initialUnknown' | 'notation'> {
  return { format, notation, initialUnknown: FORMATS.find(({ name }) => name === format)?.initialUnknown ?? false };
}

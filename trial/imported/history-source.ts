/**
 * A history that another tool recorded is stored as a trial. In place of a trial's settings, its `spec` column holds
 * this record of where the history came from, and how to parse and check it.
 */

import { z } from 'zod';
import { judgingSchema } from '../../checker/verdict-schema.ts';
import { notationSchema } from '../../history/schemas/notation.ts';
import type { TrialRow } from '../../history/store/stored-trial.ts';

const historySourceSchema = judgingSchema.extend({
  /** The original file name. */
  history: z.string(),
  format: z.string(),
  tuples: z.boolean().exactOptional(),
  columns: z.string().exactOptional(),
  /** The file that `--map` named. It is only printed, never loaded. */
  mapFile: z.string().exactOptional(),
  /** Notes from the file's parser. */
  notes: z.array(z.string()),
  /** What the file could not express, and how it wrote clients and times, so that reports can do the same. */
  notation: notationSchema.exactOptional(),
  /** The number of operations in the file. If the database has fewer, the import was cut short. */
  operations: z.number().int(),
});

export type ImportedHistorySource = Readonly<z.output<typeof historySourceSchema>>;

/** Null unless the trial is an imported history. */
export function historySourceOf({ spec, workload }: Pick<TrialRow, 'spec' | 'workload'>): ImportedHistorySource | null {
  return workload === null ? (historySourceSchema.safeParse(spec).data ?? null) : null;
}

export const isImportedHistory = (trial: Pick<TrialRow, 'spec' | 'workload'>): boolean =>
  historySourceOf(trial) !== null;

/** Reads the fields of a case as somebody has typed them. A misspelt flaw would otherwise make a correct store. */

import { z } from 'zod';
import {
  type Case,
  CLUSTERS,
  COMMANDS,
  CONFIG_FILES,
  DATA_FILES,
  DESCRIPTIONS,
  DIAGNOSTICS,
  FAULTS,
  FLAWS,
  HABITS,
  INVARIANT_STYLES,
  LEASES,
  MISTAKES,
  MODEL_STATES,
  OWN_WORKLOADS,
  QUIRKS,
  SETTINGS,
  SWITCHES,
  WHEN_SIMULATED,
  WORKLOADS,
} from './case.ts';

const count = z.int().min(1);
const spelling = z.strictObject({
  inConfig: z.enum(SETTINGS).array(),
  isRedundant: z.boolean(),
  threads: count,
  configFile: z.enum(CONFIG_FILES),
});

const FIELDS: Record<keyof Case, z.ZodType> = {
  nodes: count,
  quirks: z.enum(QUIRKS).array(),
  flaws: z.enum(FLAWS).array(),
  flawedTrial: count.nullable(),
  flawedAfter: z.int().min(0),
  diagnostics: z.enum(DIAGNOSTICS).nullable(),
  dataFile: z.enum(DATA_FILES).nullable(),
  habits: z.enum(HABITS).array(),
  whenSimulated: z.enum(WHEN_SIMULATED).nullable(),
  inBothWorlds: z.boolean(),
  hasOneClient: z.boolean(),
  statesLimits: z.boolean(),
  description: z.enum(DESCRIPTIONS),
  cluster: z.enum(CLUSTERS).nullable(),
  workload: z.enum(WORKLOADS),
  ownWorkload: z.enum(OWN_WORKLOADS).nullable(),
  alsoOffers: z.enum(WORKLOADS).nullable(),
  offersDelete: z.boolean(),
  lease: z.enum(LEASES),
  model: z.enum(MODEL_STATES).nullable(),
  invariant: z.enum(INVARIANT_STYLES).nullable(),
  breaksInvariant: z.boolean(),
  expect: z.enum(['sequential', 'read-your-writes']).nullable(),
  mistake: z.enum(Object.keys(MISTAKES)).nullable(),
  command: z.enum(COMMANDS),
  world: z.enum(['simulator', 'processes']).nullable(),
  faults: z.enum(FAULTS).array().nullable(),
  seed: count,
  trials: count,
  switches: z.enum(SWITCHES).array(),
  spelling,
  otherSpelling: spelling.nullable(),
};

export function parseFields(json: string): Partial<Case> {
  const { data, error } = z.strictObject(FIELDS).partial().safeParse(JSON.parse(json));
  if (error === undefined) return data as Partial<Case>;
  throw new Error(`\n${z.prettifyError(error)}\nThe fields are: ${Object.keys(FIELDS).join(', ')}`);
}

/**
 * Decides which nightly runs a failure blocks. It belongs to the configuration under which it was found, whatever
 * that becomes later. One that needs settings given by hand blocks only the runs that have the same.
 */

import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import { z } from 'zod';
import type { Json } from '../../history/json.ts';
import type { NightlyRun } from '../../history/store/nightly-run.ts';
import { nightlyRunSchema } from '../../history/store/nightly-run.ts';
import { upgradeSpec } from '../../history/upgrade/spec.ts';
import { relativePath } from '../../runtime/slashes.ts';
import { DEFAULT_SYSTEM } from '../../systems/registry.ts';
import type { Config } from '../../trial/project/config.ts';
import { openProject, resolveEntry, specFieldsOf, targetsOf, withoutUndefined } from '../../trial/project/project.ts';
import { findConfigFiles, projectRoot } from '../../trial/project/root.ts';
import type { WithDefinitions } from '../../trial/spec/definitions.ts';
import type { CompleteSpec } from '../../trial/spec/schema.ts';
import { givenRecoveryMs } from '../../trial/spec/timing.ts';
import { isPresent, isUserFile, resolveUserFile } from '../../trial/spec/user-files.ts';
import { hashTarget, withoutDefaults } from '../hunt/next-seed.ts';
import type { HuntTarget } from '../hunt/target.ts';
import type { Failure } from './failure.ts';

/** A configuration file, or else the project's folder, as a path from the results folder; and the flags beside it. */
export const ownerSchema = nightlyRunSchema
  .pick({ system: true, node: true, workload: true })
  .extend({ config: z.string() });
export type Owner = z.output<typeof ownerSchema>;

/** The settings that decide what a store must do. Faults, loads and sizes do not. */
export const subjectSchema = z.object({
  system: z.string().default(DEFAULT_SYSTEM),
  options: z.record(z.string(), z.union([z.string(), z.number(), z.boolean()])).optional(),
  workload: z.string().optional(),
  model: z.string().optional(),
  expect: z.custom<HuntTarget['expect']>().optional(),
  bugs: z.array(z.string()).default([]),
  /** It missed a deadline that was given by hand. */
  hasOwnDeadline: z.boolean().optional(),
});
export type Subject = z.output<typeof subjectSchema>;

export function findSubject(spec: Json | CompleteSpec, { symptoms: [first] }: Failure): Subject {
  const isLate = first?.oracle.violation === 'liveness';
  const hasOwnDeadline = isLate && givenRecoveryMs(upgradeSpec(spec as CompleteSpec)) !== undefined;
  return { ...subjectSchema.parse(spec), ...(hasOwnDeadline && { hasOwnDeadline }) };
}

/** `run.config` is a path from the working directory. */
export function findOwner(
  directory: string,
  { config, system, node, workload }: Pick<NightlyRun, 'config' | 'system' | 'node' | 'workload'>,
): Owner {
  return { config: relativePath(directory, config ?? projectRoot()), ...withoutUndefined({ system, node, workload }) };
}

/** Nobody can start that nightly run any more, so its failures pass to whichever uses the folder now. */
export function isOwnerGone(directory: string, owner: Owner): boolean {
  const config = resolve(directory, owner.config);
  // A project that had no configuration may have one by now.
  if (!existsSync(config) || findConfigFiles(config).length > 0) return true;
  return (['system', 'node', 'workload'] as const).some((role) => {
    const name = owner[role];
    return name !== undefined && isUserFile(role, name) && !isPresent(role, resolveUserFile(role, name));
  });
}

/** Whether a nightly run with this configuration tests such trials. Only loaded files tell an option's default. */
export function isConfigured(subject: Subject, config: Config, { definitions }: WithDefinitions): boolean {
  const { workload, bugs, hasOwnDeadline } = subject;
  const isListed = () => targetsOf(config).some((target) => target.workload === workload);
  if (bugs.length > 0 || hasOwnDeadline || (isUserFile('workload', workload ?? '') && !isListed())) return false;
  const keyOf = (target: HuntTarget): string => hashTarget(withoutDefaults({ ...target, definitions }), []);
  return [{}, ...config.matrices].some(
    (entry) => keyOf(specFieldsOf(resolveEntry(config, { ...entry, workload }).target)) === keyOf(subject),
  );
}

/** Who has seen a failure, and on which code. */
export interface FailureSource {
  /** Null for settings that were given by hand. */
  ownerOf(subject: Subject, loaded: WithDefinitions): Owner | null;
  /** The ids that the configuration expects, with their last days. Default: as in the latest nightly run. */
  readonly expected?: ReadonlyMap<string, string> | undefined;
}

/**
 * For the provenance of a trial that is listed only after its command. By then, the command may have been killed, and
 * the configuration changed.
 */
export function recordOwner(source: FailureSource, spec: CompleteSpec): { readonly [name: string]: Json } {
  const owner = source.ownerOf(subjectSchema.parse(spec), spec);
  return owner === null ? {} : { owner: owner as Json };
}

export function withRecordedOwner(source: FailureSource, provenance: { readonly owner?: unknown }): FailureSource {
  const { data: owner } = ownerSchema.safeParse(provenance.owner);
  return owner ? { ...source, ownerOf: ({ hasOwnDeadline }) => (hasOwnDeadline ? null : owner) } : source;
}

/** For any command but a nightly run. `tested` replaces a trial's own settings, which a hunt may vary. */
export function createCommandSource(directory: string, configFile?: string, tested?: HuntTarget): FailureSource {
  const { file, config } = openProject(configFile);
  return {
    ownerOf: (subject, loaded) =>
      isConfigured(tested ? { ...subject, options: tested.options } : subject, config, loaded)
        ? findOwner(directory, { config: file })
        : null,
  };
}

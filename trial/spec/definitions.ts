/**
 * A spec (a trial's settings) refers to its system, workload and model by name. `Definitions` maps these names to code,
 * built-in or loaded from the user's files. It is immutable, and travels with the spec as a value, so trials in one
 * process share nothing. The `with…` functions return an extended copy.
 */

import { parseExpectation } from '../../checker/expectations.ts';
import { chooseModelFor, createUserModel, MODEL_NAMES } from '../../checker/models/registry.ts';
import type { Model, UserModel } from '../../checker/models/user/user-model.ts';
import { learnSecrets } from '../../runtime/secrets/mask.ts';
import type { NodeDefinition } from '../../systems/define/hosted/node.ts';
import { createNodeSystem } from '../../systems/define/hosted/node-system.ts';
import { whyInvalidRoles } from '../../systems/define/roles.ts';
import { withSecretOptions } from '../../systems/define/secret-options.ts';
import type { SystemSource } from '../../systems/define/simulator/source.ts';
import type { AnySystem } from '../../systems/define/system.ts';
import { toTrialSystem } from '../../systems/define/user-system.ts';
import type { NodePrograms } from '../../systems/maelstrom/node-programs.ts';
import { createMaelstromSystem } from '../../systems/maelstrom/system.ts';
import { DEFAULT_SYSTEM, SYSTEMS } from '../../systems/registry.ts';
import type { SystemSettings, TrialSystem } from '../../systems/running-system.ts';
import { type KnownWorkload, resolveUserWorkload, WORKLOADS } from '../../workload/registry.ts';
import type { Workload } from '../../workload/workload.ts';
import type { NetworkMode } from '../../world/hosts.ts';
import { ONLY_WITH_PROXIES } from '../../world/processes/world.ts';
import { describeUnknownName, InputError } from '../input-error.ts';
import { wrapSystem } from './checked-system.ts';
import { wrapWorkload } from './checked-workload.ts';
import { pickKnownFields, whyInvalidExport } from './file-checks.ts';
import { isFileName } from './file-name.ts';

/** 'node' means a Maelstrom node program. */
export const FILE_ROLES = ['system', 'workload', 'model', 'node'] as const;
export type FileRole = (typeof FILE_ROLES)[number];

/** The record of a loaded user file. It is stored with the trial. */
export interface UserFileRecord {
  readonly role: FileRole;
  /** The name that the user typed. Specs refer to the file by this name. */
  readonly name: string;
  /** The file's absolute path. For a node program, this is the command that runs it. */
  readonly path: string;
  readonly sha256: string;
}

export interface Definitions {
  readonly systems: ReadonlyMap<string, TrialSystem>;
  readonly workloads: ReadonlyMap<string, KnownWorkload>;
  readonly models: ReadonlyMap<string, string | UserModel>;
  readonly programs: NodePrograms;
  readonly files: readonly UserFileRecord[];
  /** Leaves the definitions out wherever a spec is stored, hashed or sent. */
  toJSON(): undefined;
}

export const BUILT_IN_DEFINITIONS: Definitions = {
  systems: SYSTEMS,
  workloads: WORKLOADS,
  models: new Map(MODEL_NAMES.map((name) => [name, name])),
  programs: new Map(),
  files: [],
  toJSON: () => undefined,
};

/** Carries the definitions in which names are looked up. Default: the built-in ones. */
export interface WithDefinitions {
  readonly definitions?: Definitions | undefined;
}

/** The part of a spec that says what is tested. */
export interface SpecNames extends WithDefinitions {
  readonly system?: string | undefined;
  readonly options?: SystemSettings['options'] | undefined;
  readonly network?: NetworkMode | undefined;
  readonly workload?: string | undefined;
  readonly model?: string | undefined;
  readonly expect?: string | undefined;
}

/** The system that a spec names, before its options apply. Throws InputError. */
export function namedSystem({ system = DEFAULT_SYSTEM, definitions = BUILT_IN_DEFINITIONS }: SpecNames): TrialSystem {
  return lookUp('system', system, definitions.systems);
}

/** The same, configured with the spec's parsed options and its network. */
export function systemOf(spec: SpecNames): TrialSystem {
  const named = namedSystem(spec);
  const system = named.withOptions?.(spec.options ?? {}) ?? named;
  const hasNamespaces = spec.network === undefined ? system.needsNamespaces : spec.network === 'namespaces';
  if (!system.usesNetworkMode || !hasNamespaces) return system;
  const processes = new Set([...(system.worlds.processes ?? [])].filter((need) => !ONLY_WITH_PROXIES.includes(need)));
  return { ...system, worlds: { ...system.worlds, processes } };
}

export function workloadOf({ workload = 'register', definitions = BUILT_IN_DEFINITIONS }: SpecNames): KnownWorkload {
  return lookUp('workload', workload, definitions.workloads);
}

/** The model that a spec names, or else its workload's, in the variant that checks what the spec expects. */
export function modelOf(spec: SpecNames): string | UserModel {
  const { model = workloadOf(spec).model, definitions = BUILT_IN_DEFINITIONS } = spec;
  const named = typeof model === 'string' ? (definitions.models.get(model) ?? model) : model;
  const expected = spec.expect?.split(',').flatMap((name) => parseExpectation(name) ?? []);
  return typeof named === 'string' ? chooseModelFor(named, expected) : named;
}

/** The user's files that a spec names. */
export function filesOf({ definitions = BUILT_IN_DEFINITIONS, ...spec }: SpecNames): UserFileRecord[] {
  const names = { ...spec, node: spec.options?.node };
  return FILE_ROLES.flatMap(
    (role) => definitions.files.find((file) => file.role === role && file.name === names[role]) ?? [],
  );
}

function lookUp<T>(what: string, name: string, all: ReadonlyMap<string, T>): T {
  const found = all.get(name);
  if (found === undefined) throw new InputError(describeUndefinedName(what, name, [...all.keys()]));
  return found;
}

export function describeUndefinedName(what: string, name: string, all: readonly string[]): string {
  return isFileName(name)
    ? `${name} is a file, and a spec alone may not run code: name it on the command line, too (ordeal run --${what} ${name})`
    : describeUnknownName(what, name, all);
}

const withEntry = <T>(map: ReadonlyMap<string, T>, name: string, value: T) => new Map(map).set(name, value);

/** Relative paths in the system resolve against `folder`. */
export function withSystem(
  definitions: Definitions,
  name: string,
  system: AnySystem | NodeDefinition,
  folder: string,
  file?: string,
  source?: SystemSource,
): Definitions {
  const defined =
    isNodeDefinition(system) && file !== undefined
      ? createNodeSystem(system, file)
      : adaptUserSystem(name, system, folder, file, source);
  return { ...definitions, systems: withEntry(definitions.systems, name, defined) };
}

function adaptUserSystem(
  name: string,
  written: AnySystem | NodeDefinition,
  folder: string,
  file?: string,
  source?: SystemSource,
): TrialSystem {
  if (isNodeDefinition(written) && !('client' in written))
    throw new InputError(`the system ${name} is made with defineNode: give the path of its file instead`);
  requireValid('system', name, written);
  const system = wrapSystem(written as AnySystem);
  const problem = whyInvalidRoles(system);
  if (problem !== null) throw new InputError(`the system ${name} has no valid "roles": ${problem}`);
  // The file may have set variables as it was loaded, for example from a .env file.
  learnSecrets(process.env);
  return withSecretOptions(toTrialSystem(system, folder, file, source), system);
}

export function withWorkload(definitions: Definitions, name: string, workload: Workload): Definitions {
  // Unlike a file, an object may have a judge beside the model that it has copied from another workload.
  const hasBoth = workload.model !== undefined && workload.judge !== undefined;
  requireValid(
    'workload',
    name,
    hasBoth ? { ...pickKnownFields('workload', workload), model: undefined } : workload,
    workload.judge ? {} : { model: 'auto' },
  );
  const known = resolveUserWorkload(name, wrapWorkload(workload));
  return { ...definitions, workloads: withEntry(definitions.workloads, name, known) };
}

export function withModel(definitions: Definitions, name: string, model: Model): Definitions {
  requireValid('model', name, model);
  return {
    ...definitions,
    models: withEntry<string | UserModel>(definitions.models, name, createUserModel(name, model)),
  };
}

/** An object that is given to `trial()` is checked like a file, but may leave out its name and `defaults`. */
function requireValid(role: FileRole, name: string, value: object, defaults = {}): void {
  const problem = whyInvalidExport(role, { name, ...defaults, ...pickKnownFields(role, value) });
  if (problem !== null) throw new InputError(`the ${role} ${name} ${problem}`);
}

export function withProgram(definitions: Definitions, name: string, argv: readonly string[]): Definitions {
  const programs = withEntry(definitions.programs, name, argv);
  return {
    ...definitions,
    programs,
    systems: withEntry(definitions.systems, 'maelstrom', createMaelstromSystem(programs)),
  };
}

/** Whether a system file exports a node made with `defineNode`. */
export function isNodeDefinition(value: unknown): value is NodeDefinition {
  return typeof value === 'object' && value !== null && 'start' in value;
}

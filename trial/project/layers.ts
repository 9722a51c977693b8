/**
 * Resolves what is tested, and how it is checked, from ordered layers of settings: the defaults, ordeal.yaml, one of
 * its entries (a matrix or a canary), a spec file or a stored trial, and flags. Later layers win.
 *
 * This is no plain merge, because a setting belongs to the system or workload that it was written for. Options for
 * Redis must not reach etcd when a flag says `--system etcd`. A setting is lost only if a later layer replaces it or
 * names another system or workload, and the user gets a note about the loss.
 */

import { DEFAULT_SYSTEM } from '../../systems/registry.ts';
import { InputError } from '../input-error.ts';
import { type FileRole, modelOf, type WithDefinitions } from '../spec/definitions.ts';
import { requireCheckableExpectation } from '../spec/expect.ts';
import { isSameName } from './names.ts';
import type { NetworkMode } from './network.ts';

export const DEFAULT_WORKLOAD = 'register';

export type OptionOverrides = { readonly [name: string]: string | number | boolean };
type Names = { readonly [role in FileRole]?: string | undefined };

/** What is tested, as flags or the configuration name it. */
export interface TestTarget extends Names, WithDefinitions {
  /** The system's options, as with `--set`. */
  readonly set?: OptionOverrides | undefined;
  readonly expect?: string | undefined;
  readonly network?: NetworkMode | undefined;
}

export interface SettingsLayer {
  /** What notes call it: "ordeal.yaml", "the command line". */
  readonly source: string;
  readonly target: TestTarget;
  /**
   * Changes what the layer inherits from earlier ones:
   * - 'entry' (a matrix or a canary in ordeal.yaml) inherits only `network: namespaces` if it names another system.
   * - 'record' (a stored spec) is complete, and inherits nothing.
   * - 'amendment' (the flags of a rerun) is merged field by field into the layer before it. So a recorded system keeps
   *   its options when `--system` gives its file's new path.
   */
  readonly kind?: 'entry' | 'record' | 'amendment' | undefined;
}

export interface ResolvedTarget {
  /** A name that no layer states stays undefined, because a hunt or a nightly run then tries several workloads. */
  readonly target: TestTarget;
  /** The settings that were dropped or replaced, in sentences for the user. */
  readonly notes: readonly string[];
}

/** Later layers win. Names of files must be relative to the project. */
export function resolveLayers(base: SettingsLayer, ...layers: readonly SettingsLayer[]): ResolvedTarget {
  let target = mergeTargets({}, base.target);
  const notes: string[] = [];
  for (const layer of foldAmendments(layers)) {
    const next = mergeTargets(selectInherited(target, layer), preferEarlierSpelling(target, layer));
    notes.push(...describeLostSettings(target, next, layer, base.source));
    target = next;
  }
  return { target, notes };
}

const DEFAULTS: TestTarget = { system: DEFAULT_SYSTEM, workload: DEFAULT_WORKLOAD };

/** Whether the later layer (`above`) omits this name, or repeats the one that is already in effect. */
export function keepsName(role: FileRole, below: TestTarget, above: TestTarget): boolean {
  return above[role] === undefined || isSameName(role, above[role], below[role] ?? DEFAULTS[role]);
}

function foldAmendments(layers: readonly SettingsLayer[]): SettingsLayer[] {
  const joined: SettingsLayer[] = [];
  for (const layer of layers) {
    const before = layer.kind === 'amendment' ? joined.pop() : undefined;
    joined.push(before === undefined ? layer : { ...before, target: mergeTargets(before.target, layer.target) });
  }
  return joined;
}

function mergeTargets(below: TestTarget, above: TestTarget): TestTarget {
  return {
    system: above.system ?? below.system,
    node: above.node ?? (keepsName('system', below, above) ? below.node : undefined),
    set: (above.set ?? below.set) && { ...below.set, ...above.set },
    workload: above.workload ?? below.workload,
    model: above.model ?? below.model,
    expect: above.expect ?? below.expect,
    network: above.network ?? below.network,
    definitions: above.definitions ?? below.definitions,
  };
}

/**
 * The earlier settings that a layer inherits. `node`, `set` and `network` belong to the system, `model` to the
 * workload, and `expect` (the consistency level) to both. Each is dropped if the layer replaces its owner.
 */
function selectInherited(below: TestTarget, { target: above, kind }: SettingsLayer): TestTarget {
  const { system, node, set, network, workload, model, expect, definitions } = below;
  const isSameSystem = keepsName('system', below, above);
  const isSameWorkload = keepsName('workload', below, above);
  // Settings that were written without a system apply to whichever system a later layer names.
  const fitsSystem = isSameSystem || system === undefined;
  if (kind === 'record') return { definitions };
  if (kind === 'entry' && !isSameSystem) return { definitions, ...(network === 'namespaces' && { network }) };
  const fitsWorkload =
    isSameWorkload || (workload === undefined && canCheckExpectation(mergeTargets({ definitions }, above), expect));
  return {
    system,
    workload,
    definitions,
    ...(fitsSystem && { node, set, network }),
    ...(isSameWorkload && { model }),
    ...(fitsSystem && fitsWorkload && { expect }),
  };
}

function canCheckExpectation(target: TestTarget, expect: string | undefined): boolean {
  try {
    requireCheckableExpectation(expect, modelOf(target));
    return true;
  } catch (error) {
    if (error instanceof InputError) return false;
    throw error;
  }
}

/** If two layers spell one file's path differently, keeps the earlier spelling, under which results are stored. */
function preferEarlierSpelling(below: TestTarget, { target, kind }: SettingsLayer): TestTarget {
  if (kind === 'record') return target;
  const name = (role: FileRole) => (isSameName(role, target[role], below[role]) ? below : target)[role];
  return { ...target, system: name('system'), node: name('node'), workload: name('workload'), model: name('model') };
}

function describeLostSettings(
  before: TestTarget,
  after: TestTarget,
  layer: SettingsLayer,
  baseSource: string,
): string[] {
  const changed = findChangedSettings(before, after);
  const listNames = (isReplaced: boolean): string =>
    new Intl.ListFormat('en-GB').format(
      changed.flatMap((setting) => (setting.isReplaced === isReplaced ? setting.name : [])),
    );
  const dropped = listNames(false);
  const replaced = listNames(true);
  const changedRole = (['system', 'workload'] as const).find((role) => !keepsName(role, before, after));
  const why = changedRole === undefined ? 'is taken as it stands' : `names the ${changedRole} ${after[changedRole]}`;
  const notes = dropped === '' ? [] : [`${layer.source} ${why}, which sets aside ${dropped} of ${baseSource}`];
  // An entry stands in the same file as what it replaces, and exists to differ from it.
  if (replaced !== '' && layer.kind !== 'entry') notes.push(`${layer.source} replaces ${replaced} of ${baseSource}`);
  return notes;
}

/** The values of options are left out, because they may be secrets. */
function findChangedSettings(before: TestTarget, after: TestTarget): { name: string; isReplaced: boolean }[] {
  const model = isSameName('model', before.model, after.model) ? before.model : after.model;
  const settings = [
    { name: `the model ${before.model}`, was: before.model, is: model },
    { name: `the consistency model ${before.expect}`, was: before.expect, is: after.expect },
    ...Object.entries(before.set ?? {}).map(([name, was]) => ({
      name: `the option ${name}`,
      was,
      is: after.set?.[name],
    })),
  ];
  return settings
    .filter(({ was, is }) => was !== undefined && String(was) !== String(is))
    .map(({ name, is }) => ({ name, isReplaced: is !== undefined }));
}

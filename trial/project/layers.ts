/**
 * Resolves what is tested, and how it is judged, from ordered layers: the defaults, the project, a matrix or a canary,
 * a spec or a record, and flags. A setting belongs to the system or workload that it was written for. It is lost only
 * if a later layer replaces it or names another owner, and each loss gets a note.
 */

import { DEFAULT_SYSTEM } from '../../systems/registry.ts';
import { InputError } from '../input-error.ts';
import { type Defined, type FileRole, modelOf } from '../spec/definitions.ts';
import { refuseUndecidable } from '../spec/expect.ts';
import { isSameName } from './names.ts';
import type { Network } from './network.ts';

export const DEFAULT_WORKLOAD = 'register';

export type Settings = { readonly [name: string]: string | number | boolean };
type Names = { readonly [role in FileRole]?: string | undefined };

/** What is tested, as flags or the configuration name it. */
export interface Target extends Names, Defined {
  readonly set?: Settings | undefined;
  readonly expect?: string | undefined;
  readonly network?: Network | undefined;
}

export interface Layer {
  /** What notes call it: "ordeal.yaml", "the command line". */
  readonly source: string;
  readonly target: Target;
  /**
   * An `entry` of the configuration takes nothing from below if it names another system. A `record` is complete, and
   * takes only the network, which no spec holds. An `amendment` changes single fields of the layer before it: a
   * recorded system keeps its options when its file has moved.
   */
  readonly kind?: 'entry' | 'record' | 'amendment' | undefined;
}

export interface Resolved {
  /** A name that no layer states stays open, because a hunt or a night then tries several workloads. */
  readonly target: Target;
  /** What was displaced, in sentences for the user. */
  readonly notes: readonly string[];
}

/** Later layers win. Names of files must be relative to the project. */
export function resolveLayers(base: Layer, ...layers: readonly Layer[]): Resolved {
  let target = overridden({}, base.target);
  const notes: string[] = [];
  for (const layer of amended(layers)) {
    const next = overridden(inherited(target, layer), inFirstSpelling(target, layer));
    notes.push(...displacements(target, next, layer, base.source));
    target = next;
  }
  return { target, notes };
}

const DEFAULTS: Target = { system: DEFAULT_SYSTEM, workload: DEFAULT_WORKLOAD };

/** Whether `above` leaves this name open, or states what holds anyway. */
export function keeps(role: FileRole, below: Target, above: Target): boolean {
  return above[role] === undefined || isSameName(role, above[role], below[role] ?? DEFAULTS[role]);
}

function amended(layers: readonly Layer[]): Layer[] {
  const joined: Layer[] = [];
  for (const layer of layers) {
    const before = layer.kind === 'amendment' ? joined.pop() : undefined;
    joined.push(before === undefined ? layer : { ...before, target: overridden(before.target, layer.target) });
  }
  return joined;
}

function overridden(below: Target, above: Target): Target {
  return {
    system: above.system ?? below.system,
    node: above.node ?? (keeps('system', below, above) ? below.node : undefined),
    set: (above.set ?? below.set) && { ...below.set, ...above.set },
    workload: above.workload ?? below.workload,
    model: above.model ?? below.model,
    expect: above.expect ?? below.expect,
    network: above.network ?? below.network,
    definitions: above.definitions ?? below.definitions,
  };
}

/** The settings from below that still apply. */
function inherited(below: Target, { target: above, kind }: Layer): Target {
  const { system, node, set, network, workload, model, expect, definitions } = below;
  const isSameSystem = keeps('system', below, above);
  const isSameWorkload = keeps('workload', below, above);
  // What was written without a system is meant for the one that is named later.
  const fitsSystem = isSameSystem || system === undefined;
  if (kind === 'record') return { definitions, ...(fitsSystem && { network }) };
  if (kind === 'entry' && !isSameSystem) return { definitions };
  const fitsWorkload =
    isSameWorkload || (workload === undefined && canDecide(overridden({ definitions }, above), expect));
  return {
    system,
    workload,
    definitions,
    ...(fitsSystem && { node, set, network }),
    ...(isSameWorkload && { model }),
    ...(fitsSystem && fitsWorkload && { expect }),
  };
}

function canDecide(target: Target, expect: string | undefined): boolean {
  try {
    refuseUndecidable(expect, modelOf(target));
    return true;
  } catch (error) {
    if (error instanceof InputError) return false;
    throw error;
  }
}

/** A file keeps its first spelling, under which stores and nights know it. */
function inFirstSpelling(below: Target, { target, kind }: Layer): Target {
  if (kind === 'record') return target;
  const name = (role: FileRole) => (isSameName(role, target[role], below[role]) ? below : target)[role];
  return { ...target, system: name('system'), node: name('node'), workload: name('workload'), model: name('model') };
}

function displacements(before: Target, after: Target, layer: Layer, owner: string): string[] {
  const changed = changedSettings(before, after);
  const names = (isReplaced: boolean): string =>
    new Intl.ListFormat('en-GB').format(changed.flatMap((one) => (one.isReplaced === isReplaced ? one.name : [])));
  const dropped = names(false);
  const replaced = names(true);
  const other = (['system', 'workload'] as const).find((role) => !keeps(role, before, after));
  const why = other === undefined ? 'is taken as it stands' : `names the ${other} ${after[other]}`;
  const notes = dropped === '' ? [] : [`${layer.source} ${why}, which sets aside ${dropped} of ${owner}`];
  // An entry stands in the same file as what it replaces, and exists to differ from it.
  if (replaced !== '' && layer.kind !== 'entry') notes.push(`${layer.source} replaces ${replaced} of ${owner}`);
  return notes;
}

/** The values of options are not told, because they may be secrets. */
function changedSettings(before: Target, after: Target): { name: string; isReplaced: boolean }[] {
  const model = isSameName('model', before.model, after.model) ? before.model : after.model;
  const settings = [
    { name: `the model ${before.model}`, was: before.model, is: model },
    { name: `the promise ${before.expect}`, was: before.expect, is: after.expect },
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

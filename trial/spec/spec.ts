/**
 * Builds a complete spec, the settings that determine a trial, from flags, a spec file or a stored spec. It parses the
 * fields, fills in defaults, draws the fault schedule, and rejects what cannot run.
 */

import { randomInt } from 'node:crypto';
import { z } from 'zod';
import { upgradeSpec } from '../../history/upgrade/spec.ts';
import { addCrashPoints, crashPointOf } from '../../nemesis/crash-point.ts';
import { isWithinDrift, limitToDrift } from '../../nemesis/faults/clock.ts';
import { faultTraits, shiftsClocks } from '../../nemesis/lookup.ts';
import { isRoundStep, qualifiedFaultName, type ScheduledFault } from '../../nemesis/scheduling/schedule.ts';
import { messageOf } from '../../runtime/user-code/user-results.ts';
import { DEFAULT_SYSTEM } from '../../systems/registry.ts';
import type { SystemSettings, TrialSystem } from '../../systems/running-system.ts';
import { CLIENTS } from '../../world/roles.ts';
import { describeUnknownName, findClosestName, InputError } from '../input-error.ts';
import { chooseClientFeatures } from './client-features.ts';
import { chooseDate } from './date.ts';
import {
  BUILT_IN_DEFINITIONS,
  type Definitions,
  describeUndefinedName,
  modelOf,
  type SpecNames,
  systemOf,
  workloadOf,
} from './definitions.ts';
import { requireCheckableExpectation } from './expect.ts';
import { chooseLeaseOptions, requireHoldTime } from './hold-time.ts';
import { isTooDeep, TOO_DEEP } from './nesting.ts';
import { resolveNetwork } from './network.ts';
import { capabilitiesOf, chooseDefaultFaults, expandAllFaults, requireSupportedFaults } from './possible-faults.ts';
import { type CompleteSpec, DEFAULT_RATE, type Spec, type SpecInput, specSchema } from './schema.ts';
import { computeScriptDefaults, requireValidScript } from './script.ts';
import { requireSupportedWorkload } from './supported.ts';
import { faultNames, faultsOf, listRoleFaultNames } from './system-faults.ts';
import { defaultLength, defaultRecoveryMs, drawTimedSchedule, givenRecoveryMs } from './timing.ts';
import { isTraced, worldKindOf } from './world-kind.ts';

const PROBLEMS_MAX = 20;

export const NODES_MAX = 9;

/** An operation on simulated servers costs milliseconds of processor time. */
const SIMULATED_SERVER_RATE = 30;
/** The chance, in parts per million, that a crash waits for a crash point, such as a sync. */
const CRASH_POINT_PPM = 600_000;

/**
 * Parses and completes a spec, generating its schedule if it has none. Throws an InputError that names the invalid
 * field. `nameOf` can replace that name with the flag that the user typed.
 */
export function parseSpec(input: unknown, nameOf: NameOf = (field) => field): CompleteSpec {
  const written = settleDate(parseFields(input, nameOf));
  const system = systemOf(written);
  requireSystemSupport(written, system);
  const spec = { ...written, ...computeDefaults(written, input as SpecInput, system) };
  requireConsistentFields(spec, system, nameOf);
  const complete = { ...spec, schedule: spec.schedule ?? drawSpecSchedule(spec, system) };
  requireValidSchedule(complete, system);
  requireSupportedFaults(complete);
  if (complete.script !== undefined)
    requireValidScript(complete, { all: nodesOf(complete), withClients: clientNodesOf(complete) });
  return complete;
}

type NameOf = (field: string) => string;
type ParsedFields = Omit<Spec, 'spares'> & Pick<SpecInput, 'spares'>;

function parseFields(input: unknown, nameOf: NameOf): ParsedFields {
  const isObject = typeof input === 'object' && input !== null && !Array.isArray(input);
  const { definitions: given, ...fields } = (isObject ? upgradeSpec(input) : {}) as SpecInput;
  if ('byHand' in fields)
    throw new InputError('a trial by hand has no plan to run; its report shows how to type the commands again');
  for (const name of ['schedule', 'script'] as const)
    if (isTooDeep(fields[name])) throw new InputError(`the trial's spec is not valid: its ${name} ${TOO_DEEP}`);
  // JSON cannot hold a function, so a file or a request cannot bring definitions.
  const hasValidDefinitions = given === undefined || typeof given?.toJSON === 'function';
  const definitions = (hasValidDefinitions && given) || BUILT_IN_DEFINITIONS;
  const { data, error } = specSchema.safeParse(isObject && hasValidDefinitions ? fields : input);
  const nodesMax = definitions.systems.get(fields.system ?? DEFAULT_SYSTEM)?.size.max ?? NODES_MAX;
  const problems = [
    ...(Number(fields.nodes) > nodesMax ? [`${nameOf('nodes')}: too large, it must be at most ${nodesMax}`] : []),
    ...findUnknownNames(fields, definitions, nameOf),
    ...(error === undefined ? [] : [describeIssues(error, '', nameOf, Object.keys(specSchema.shape))]),
  ];
  if (data === undefined || problems.length > 0)
    throw new InputError(`the trial's spec is not valid: ${problems.join('; ')}`);
  const givenOptions = { ...chooseLeaseOptions({ ...data, definitions }), ...data.options };
  const system = definitions.systems.get(data.system) as TrialSystem;
  const options = parseSystemOptions({ ...data, options: givenOptions }, system);
  const parsed = { ...data, ...(Object.keys(options).length > 0 && { options }), definitions };
  const { network: _, ...others } = parsed;
  const network = resolveNetwork(parsed, fields.version !== undefined);
  return { ...others, ...(network && { network }) };
}

/** Each trial under the tracer gets a date, and no other keeps one. */
function settleDate({ date, ...spec }: ParsedFields): ParsedFields {
  if (!isTraced(spec)) return spec;
  return { ...spec, date: chooseDate(date) };
}

function findUnknownNames(
  { system, workload, model, faults }: Partial<SpecInput>,
  definitions: Definitions,
  nameOf: NameOf,
): string[] {
  const check = (field: string, what: string, names: unknown, all: readonly string[]): string[] =>
    [names]
      .flat()
      .flatMap((name) =>
        typeof name !== 'string' || all.includes(name)
          ? []
          : `${nameOf(field)}: ${describeUndefinedName(what, name, all)}`,
      );
  return [
    ...check('system', 'system', system, [...definitions.systems.keys()]),
    ...check('workload', 'workload', workload, [...definitions.workloads.keys()]),
    ...check('model', 'model', model, [...definitions.models.keys()]),
    ...check('faults', 'fault', Array.isArray(faults) ? faults.map(stripRoleSuffix) : faults, [
      ...faultNames(definitions),
      'all',
    ]),
  ];
}

const stripRoleSuffix = (name: unknown): unknown => (typeof name === 'string' ? name.replace(/:.*/s, '') : name);

function parseSystemOptions(
  spec: SpecNames,
  { options: schema, runsPrograms }: TrialSystem,
): SystemSettings['options'] {
  const { data, error } = schema.safeParse(spec.options ?? {});
  if (error === undefined) return data;
  const names = schema instanceof z.ZodObject ? Object.keys(schema.shape) : [];
  const isUnknown = error.issues.some(({ code }) => code === 'unrecognized_keys');
  const known = isUnknown ? `; available: ${names.join(', ') || 'none'}${runsPrograms ? ', env.NAME' : ''}` : '';
  throw new InputError(`the system "${spec.system}" has invalid options: ${describeIssues(error)}${known}`);
}

function requireSystemSupport(spec: ParsedFields, system: TrialSystem): void {
  capabilitiesOf(system, spec.world);
  const alternative = system.unsupportedWorkloads?.get(spec.workload);
  if (alternative !== undefined)
    throw new InputError(
      `the workload "${spec.workload}" does not suit the system "${system.name}": use ${alternative}`,
    );
  if (system.operations !== undefined) requireSupportedWorkload(workloadOf(spec), spec.system, system.operations);
  requireCheckableExpectation(spec.expect, modelOf(spec));
  requireHoldTime(spec);
}

/** The values of the fields whose defaults depend on the system, the workload or each other. */
function computeDefaults(spec: ParsedFields, given: SpecInput, system: TrialSystem) {
  const { keys = spec.keys, operationsPerKey = spec.operationsPerKey } = workloadOf(spec);
  const sized = { ...spec, nodes: given.nodes ?? system.size.usual };
  const scheduled = spec.schedule?.map(({ kind }) => kind);
  // A script is edited by hand, so its schedule overrules a list of faults that may be out of date.
  const scripted = spec.script && (spec.schedule?.map(qualifiedFaultName) ?? given.faults ?? []);
  const named = scripted ?? given.faults ?? scheduled ?? chooseDefaultFaults(sized).taken;
  const faults = [...new Set(named.flatMap((name) => (name === 'all' ? expandAllFaults(sized) : name)))];
  const spares = spec.spares ?? (findNodeDestroyingFault({ ...spec, faults }, system) === undefined ? 0 : 1);
  // A server's command makes every node a member. A spare one could then lead, although no client can reach it.
  const isSpareMember = spec.spares === undefined && system.runsServers && !system.roles;
  const furtherMembers = isSpareMember && sized.nodes < NODES_MAX ? spares : 0;
  const isRecoveryGiven = given.recoveryMs !== undefined && givenRecoveryMs(spec) !== undefined;
  return {
    nodes: sized.nodes + furtherMembers,
    ...(given.timeMs === undefined && defaultLength(sized, system)),
    recoveryMs: isRecoveryGiven ? spec.recoveryMs : defaultRecoveryMs(system),
    systemRecoveryMs: isRecoveryGiven ? null : defaultRecoveryMs(system),
    ratePerSecond: given.ratePerSecond ?? defaultRate(spec),
    keys: given.keys ?? keys,
    operationsPerKey: given.operationsPerKey ?? operationsPerKey,
    faults,
    ...chooseClientFeatures({ ...spec, faults }),
    spares: spares - furtherMembers,
    ...computeScriptDefaults(spec, given),
  };
}

/** The operations per second of a trial whose user gave no rate. */
export function defaultRate(spec: SpecNames & Pick<Spec, 'world'>): number {
  const { ratePerSecond = DEFAULT_RATE } = workloadOf(spec);
  return worldKindOf(spec) === 'servers'
    ? Math.min(ratePerSecond || SIMULATED_SERVER_RATE, SIMULATED_SERVER_RATE)
    : ratePerSecond;
}

function findNodeDestroyingFault({ faults, schedule, world }: ParsedFields, system: TrialSystem): string | undefined {
  if (!capabilitiesOf(system, world).has('membership')) return undefined;
  const names = [...faults, ...(schedule ?? []).map(({ kind }) => kind)];
  return names.find((name) => faultTraits(name).members === 'replaced');
}

function requireConsistentFields(spec: Spec, system: TrialSystem, nameOf: NameOf): void {
  if (system.roles !== undefined && (spec.nodes !== system.size.usual || spec.spares > 0))
    throw new InputError(
      `${nameOf(spec.spares > 0 ? 'spares' : 'nodes')}: a system with roles sets the "count" of each`,
    );
  // A member list shorter than the cluster holds bootstrap peers, so it does not limit `--nodes`.
  const { named: hardCodedMembers = [], usual: defaultNodes } = system.size;
  if (hardCodedMembers.length >= defaultNodes && spec.nodes + spec.spares > hardCodedMembers.length)
    throw new InputError(
      `${nameOf(spec.nodes > hardCodedMembers.length ? 'nodes' : 'spares')}: the system writes out its members (${hardCodedMembers.join(', ')}), so further nodes would be outside the cluster: use {peers}, {peers(PORT)} or "lists" in their place`,
    );
  for (const name of spec.faults.filter((fault) => fault.includes(':'))) {
    const roleVariants = listRoleFaultNames(system, String(stripRoleSuffix(name)));
    if (roleVariants.includes(name)) continue;
    if (name.endsWith(`:${CLIENTS}`))
      throw new InputError(
        `the fault "${name}" is not possible: only partition and slow can aim at clients, and only if Ordeal starts the nodes from a "command"`,
      );
    if (system.roles === undefined) throw new InputError(`the fault "${name}" names a role, but the system has none`);
    throw new InputError(`${nameOf('faults')}: ${describeUnknownName('fault', name, roleVariants)}`);
  }
  if (spec.schedule === null && (spec.faultTimeMs?.[1] ?? 0) > spec.timeMs)
    throw new InputError(`${nameOf('faultTimeMs')} is longer than the trial (${nameOf('timeMs')})`);
  const destroying = findNodeDestroyingFault(spec, system);
  if (destroying !== undefined && spec.nodes <= 3 && spec.spares === 0)
    throw new InputError(
      `the fault "${destroying}" loses a node for good: with ${spec.nodes} nodes it needs a spare node as a replacement (--spares 1)`,
    );
  if (spec.bugs.length > 0 && system.selfTest === undefined)
    throw new InputError(
      `bugs can be planted in the built-in cluster only, not in the system "${spec.system}": pass --system raft`,
    );
  try {
    system.selfTest?.bugs.check(spec.bugs);
  } catch (error) {
    throw new InputError(`these bugs can't be planted together: ${messageOf(error)}`);
  }
}

function drawSpecSchedule(spec: Spec, system: TrialSystem): ScheduledFault[] {
  const faults = faultsOf(system, spec.world);
  const kinds = spec.faults.flatMap((name) => faults.get(name) ?? []);
  const driftPpm = system.guarantees?.driftMaxPpm?.(spec);
  const drawn = drawTimedSchedule(spec, system, kinds, nodesOf(spec));
  const hasPoints = capabilitiesOf(system, spec.world).has('crash-points');
  return (hasPoints ? addCrashPoints(drawn, spec.seed, CRASH_POINT_PPM) : drawn).map((planned) =>
    driftPpm !== undefined && shiftsClocks(planned) ? limitToDrift(planned, driftPpm) : planned,
  );
}

function requireValidSchedule(spec: CompleteSpec, system: TrialSystem): void {
  const faults = faultsOf(system, spec.world);
  const driftPpm = system.guarantees?.driftMaxPpm?.(spec);
  const invalid = (why: string) => new InputError(`the trial's schedule is not valid: ${why}`);
  const hasRounds = spec.schedule.some(isRoundStep);
  for (const [index, planned] of spec.schedule.entries()) {
    const fault = faults.get(planned.kind);
    if (fault === undefined) throw invalid(describeUnknownName('fault', planned.kind, [...faults.keys()]));
    if (hasRounds && planned.until !== undefined)
      throw invalid(
        `schedule.${index} has "until", which a schedule with rounds cannot have: use "round.waitAfterBeginNs"`,
      );
    // `asked` holds the fault's parameters.
    const { error } = fault.paramsSchema.safeParse(planned.asked);
    if (error !== undefined) throw invalid(describeIssues(error, `schedule.${index}.asked`));
    if (crashPointOf(planned)?.firstStart && !(system.setsItselfUp && nodesOf(spec).length === 1))
      throw invalid(
        `schedule.${index} crashes a first start, which needs a single node that sets itself up: ` +
          'a system without "prepare", "setup", "starts", roles or a client program',
      );
    if (driftPpm !== undefined && shiftsClocks(planned) && !isWithinDrift(planned, driftPpm))
      throw invalid(
        `schedule.${index} is a clock that jumps, or drifts by more than the ` +
          `${driftPpm} ppm that lease reads assume (maxClockDriftPpm): no cluster could stay linearizable; use read-index`,
      );
  }
}

/**
 * Lists all validation problems on one line, each with the path of its field. `fields` are the names to suggest at the
 * top level.
 */
function describeIssues(
  error: z.ZodError,
  root = '',
  nameOf = (field: string): string => field,
  fields: readonly string[] = [],
): string {
  return describeFirst(error.issues, '; ', (issue) => {
    const [field, ...rest] = issue.path.map(String);
    const name = field === undefined ? [] : [nameOf(field)];
    // Omit the list index for a flag, because the user typed the list as one word. The message names the invalid
    // element.
    const inside = name[0]?.startsWith('--') ? rest.filter((part) => !/^\d+$/.test(part)) : rest;
    const where = [...(root === '' ? [] : [root]), ...name, ...inside].join('.');
    const what = describeIssue(issue, field?.endsWith('Ms') ? ' ms' : '', field === undefined ? fields : []);
    return where === '' ? what : `${where}: ${what}`;
  });
}

/** A wrong file may have thousands of problems. */
function describeFirst<T>(items: readonly T[], separator: string, describe: (item: T) => string): string {
  const more = items.length > PROBLEMS_MAX ? ` and ${items.length - PROBLEMS_MAX} more` : '';
  return items.slice(0, PROBLEMS_MAX).map(describe).join(separator) + more;
}

function describeIssue(issue: z.core.$ZodIssue, unit: string, fields: readonly string[]): string {
  if (issue.code === 'too_small') return `too small, it must be at least ${issue.minimum}${unit}`;
  if (issue.code === 'too_big') return `too large, it must be at most ${issue.maximum}${unit}`;
  if (issue.code === 'invalid_value') return `unknown value; available: ${issue.values.map(String).join(', ')}`;
  if (issue.code === 'unrecognized_keys') return describeUnknownFields(issue.keys, fields);
  return issue.message;
}

/** Suggests a field for each unknown name. Many fields are a flag's name and a unit: "rate" means "ratePerSecond". */
export function describeUnknownFields(names: readonly string[], fields: readonly string[]): string {
  const described = describeFirst(names, ', ', (name) => {
    const suggestion =
      fields.find((field) => name.length > 2 && field.startsWith(name)) ?? findClosestName(name.slice(0, 50), fields);
    return `"${name}"${suggestion === null ? '' : ` (did you mean "${suggestion}"?)`}`;
  });
  return `unknown name ${described}`;
}

/** Returns the names "n1", "n2", and so on. */
export function nodeNames(count: number, first = 1): string[] {
  return Array.from({ length: count }, (_, at) => `n${at + first}`);
}

/** The names of a trial's nodes, spares last. */
export function nodesOf(spec: SpecNames & Pick<Spec, 'nodes' | 'spares'>): string[] {
  const count = spec.nodes + spec.spares;
  const { roles, size } = systemOf(spec);
  if (roles !== undefined) return roles.flatMap(({ nodes }) => nodes);
  return nodeNames(count, size.firstNumber);
}

/** The nodes that clients connect to. */
export function clientNodesOf(spec: Parameters<typeof nodesOf>[0]): string[] {
  const clientRoles = systemOf(spec).roles?.filter(({ takesClients }) => takesClients);
  return clientRoles?.flatMap(({ nodes }) => nodes) ?? nodesOf(spec).slice(0, spec.nodes);
}

/** A random seed that is short enough to type. A keyed draw won't work here, because there is no seed yet. */
export const freshSeed = (): number => randomInt(1e9);

/**
 * Builds the specs for `ordeal compare`, which runs the same trial on several systems. All get the same seed, fault
 * schedule and cluster size.
 */

import { blocksLinks, crashesOnly, type DescribedFault, findBuiltInFault } from '../../nemesis/lookup.ts';
import { buildLeaderOutageParams, planFault } from '../../nemesis/scheduling/params.ts';
import type { ScheduledFault } from '../../nemesis/scheduling/schedule.ts';
import { InputError } from '../../trial/input-error.ts';
import type { OptionOverrides } from '../../trial/project/project.ts';
import { systemOf } from '../../trial/spec/definitions.ts';
import type { SpecFields } from '../../trial/spec/fields.ts';
import { requireHoldTimeUsed } from '../../trial/spec/hold-time.ts';
import { listFaultsOfAll } from '../../trial/spec/possible-faults.ts';
import type { CompleteSpec, SpecInput } from '../../trial/spec/schema.ts';
import { nodeNames, nodesOf, parseSpec } from '../../trial/spec/spec.ts';
import { listSupportedFaults } from '../../trial/spec/supported.ts';
import { faultsOf } from '../../trial/spec/system-faults.ts';

/** Parses a name such as "redis:wait=1,min-replicas=1". A setting's value may itself contain colons and commas. */
export function parseComparedSystem(name: string): { readonly system: string; readonly set: OptionOverrides } {
  const [, system = name, settings] = /^(.*?)(?::([\w-]+=.*))?$/s.exec(name) ?? [];
  const pairs = (settings ?? '').split(/,(?=[\w-]+=)/).filter((pair) => pair !== '');
  const options = pairs.map((pair) => [pair.slice(0, pair.indexOf('=')), pair.slice(pair.indexOf('=') + 1)]);
  return { system, set: Object.fromEntries(options) };
}

/**
 * Builds specs that differ only in their system. By default, the only fault cuts off the leader once, or kills a
 * single node. That is easy to follow and enough to tell systems apart. Throws InputError if a system does not support
 * the settings.
 */
export function buildComparisonSpecs(systems: readonly SpecFields[], common: Partial<SpecInput>): CompleteSpec[] {
  const specs = systems.map((systemFields) => parseSpec({ ...common, ...systemFields, faults: [] }));
  // A schedule names nodes, and a system with roles names its nodes after them.
  const nodeNameLists = new Set(specs.map((spec) => systemOf(spec).roles && nodesOf(spec).join()));
  if (nodeNameLists.size > 1)
    throw new InputError('these systems have different roles, so they cannot share a schedule');
  const [roleNodeNames] = nodeNameLists;
  const nodes = common.nodes ?? Math.min(...specs.map((spec) => spec.nodes));
  const outage = findBuiltInFault(nodes === 1 ? crashesOnly : blocksLinks);
  const allowsOutage = specs.every((spec) => listSupportedFaults(systemOf(spec), spec.world).includes(outage.name));
  const faults = findSharedFaults(specs, nodes, common.faults ?? (allowsOutage ? [outage.name] : []));
  const timeMs = Math.max(...specs.map((spec) => spec.timeMs));
  let schedule =
    common.faults === undefined && faults.length > 0 && !roleNodeNames
      ? [buildLeaderOutage(outage, timeMs, nodes)]
      : null;
  return systems.map((systemFields) => {
    const spec = parseSpec({
      readers: true,
      bursts: true,
      deletes: true,
      ...common,
      ...systemFields,
      nodes,
      faults,
      timeMs,
      schedule,
    });
    requireHoldTimeUsed(spec);
    // The first system's schedule is reused for the others, without faults that wait for a failover (`until`): those
    // would last a different time on each system.
    schedule = spec.schedule.filter(({ until }) => until === undefined);
    return { ...spec, schedule };
  });
}

/** All systems get one schedule, so each fault must take the same parameters on all of them. */
function findSharedFaults(specs: readonly CompleteSpec[], nodes: number, names: readonly string[]): string[] {
  const isSameEverywhere = (name: string): boolean =>
    new Set(specs.map((spec) => String(faultsOf(systemOf(spec), spec.world).get(name)?.summary))).size === 1;
  const differing = names.find((name) => !isSameEverywhere(name));
  if (differing !== undefined)
    throw new InputError(
      `the fault "${differing}" is not the same on all of these systems, so they cannot share a schedule`,
    );
  if (!names.includes('all')) return [...names];
  const possible = specs.map((spec) => listFaultsOfAll({ ...spec, nodes }, names));
  return (possible[0] ?? []).filter((name) => isSameEverywhere(name) && possible.every((list) => list.includes(name)));
}

/** Takes the leader away long enough for the others to elect a new one, even if that takes two attempts. */
function buildLeaderOutage(outage: DescribedFault, timeMs: number, nodes: number): ScheduledFault {
  const timeNs = timeMs * 1_000_000;
  return planFault(outage.name, timeNs / 4, timeNs / 2, buildLeaderOutageParams(outage, nodeNames(nodes)));
}

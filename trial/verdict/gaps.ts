/**
 * A gap is something that a trial left untested, such as a fault that had no effect. This decides which gaps make the
 * trial vacuous, so that it cannot pass, and which are only mentioned with a pass.
 */

import { modelTraits } from '../../checker/models/registry.ts';
import type { Coverage } from '../../checker/verdict.ts';
import { qualifyFaultKind } from '../../history/fault-names.ts';
import { createGap, expecting, findGaps, type Gap, type Planned, textsOf } from '../../history/gaps/gap.ts';
import type { Operation } from '../../history/operation.ts';
import { because, type Reason } from '../../history/reasons/reason.ts';
import type { FaultParams, FaultRecord } from '../../history/trial-records.ts';
import { crashPointOf, reachedSiteOf } from '../../nemesis/crash-point.ts';
import { blocksLinks, crashesNodes, delaysMessages, filtersMessages, losesMessages } from '../../nemesis/lookup.ts';
import { paramsOf } from '../../nemesis/scheduling/params.ts';
import { pluralize } from '../../runtime/text.ts';
import { isGranted } from '../../workload/kept-leases.ts';
import { CLIENTS } from '../../world/roles.ts';
import type { DriveResult } from '../phases/driver.ts';
import { findRenewalObstacle } from '../phases/renewals/obstacle.ts';
import { modelOf, systemOf, workloadOf } from '../spec/definitions.ts';
import { lacksHoldTime } from '../spec/hold-time.ts';
import type { CompleteSpec } from '../spec/schema.ts';
import { hasServers } from '../spec/world-kind.ts';
import { describeSparedFiles, markIneffectiveCuts } from './power-cuts.ts';
import { listRenewals } from './renewals.ts';
import { hasSurvivingWrites } from './surviving-writes.ts';

/** A script asks only about its own calls, and a correct store may refuse some of them. One must succeed. */
const LOW_LOAD_REASONS = ['few-succeeded', 'few-overlapped', 'kind-never-succeeded', 'hold-time-unstated'];

/** Deletes are rare. Among fewer successful operations than this, there may be none by chance. */
const OK_FOR_A_DELETE = 200;

/**
 * `allowed` are gaps that a pass must mention. A stored trial has no `drive`, but its coverage says whether the nodes
 * were silent.
 */
export function classifyGaps(
  untested: readonly Reason[],
  spec: CompleteSpec,
  drive: DriveResult | null,
  coverage: Coverage | undefined,
  faults: readonly FaultRecord[] = [],
  operations: readonly Operation[] = [],
): { vacuous: Reason[]; allowed: Gap[] } {
  const { allowsGaps } = systemOf(spec).guarantees ?? {};
  const isSilent = drive?.peersSilent ?? coverage?.peersSilent ?? false;
  const mayLackDelete = workloadOf(spec).traits.deletePercent > 0 && (coverage?.load?.ok ?? Infinity) < OK_FOR_A_DELETE;
  const hasTestedDurability = (): boolean => {
    const marked = markIneffectiveCuts(markBypassedFaults(faults, coverage), spec.nodes);
    // Write-once keys are written and read around every fault, so with them a failover tests as much as a crash.
    return hasSurvivingWrites(operations, spec.writeOnceKeys ? marked : marked.filter(crashesNodes));
  };
  const vacuous = findNodesOutsideCluster(spec, coverage);
  const allowed: Gap[] = [];
  if (spec.byHand || spec.script !== undefined)
    allowed.push(
      expecting('workloads', [
        [spec.workload, spec.byHand ? 'operations were typed one at a time' : 'only the calls of a script ran'],
      ]),
    );
  if (lacksHoldTime(spec)) allowed.push(createGap('exclusion-unchecked'));
  const obstacle = drive === null ? undefined : findRenewalObstacle(spec);
  if (obstacle !== undefined && !listRenewals(operations).some(isGranted))
    allowed.push(createGap('no-renewal', obstacle ?? 'no second acquire by the same owner was granted'));
  if (spec.script !== undefined && !coverage?.load?.ok) vacuous.push(because('script-unanswered'));
  for (const reason of untested) {
    if (spec.script !== undefined && LOW_LOAD_REASONS.includes(reason.code)) continue;
    const isSequential = reason.code === 'few-overlapped';
    const faultName = reason.code === 'fault-without-effect' ? String(reason.data.name) : '';
    // A fault that the user aimed at a role or at the clients is never excused.
    const ineffectiveFault = faultName.includes(':') ? '' : faultName;
    const lacksDelete = reason.code === 'kind-never-succeeded' && reason.data.name === 'delete';
    if (isSequential && !modelTraits(modelOf(spec)).needsOverlap) continue;
    if (isSilent && disturbsLinks(ineffectiveFault))
      allowed.push(expecting('effects', [[faultName, 'the nodes sent each other nothing']]));
    else if (allowsGaps && blocksLinks(ineffectiveFault))
      allowed.push(expecting('effects', [[faultName, 'it dropped no message']]));
    else if (isSequential && (allowsGaps || hasTestedDurability())) allowed.push(createGap('no-overlap'));
    else if (lacksDelete && mayLackDelete) allowed.push(expecting('methods', [['delete', 'too few operations']]));
    else vacuous.push(reason);
  }
  const unproved = faults.filter(({ evidence }) => evidence.mayHaveHit !== undefined).map(({ kind }) => kind);
  const { toOutside = 0, outsideAddresses = [] } = coverage?.datagrams ?? {};
  const dropped = `the simulator dropped ${pluralize(toOutside, 'datagram')} to ${outsideAddresses.join(', ')}`;
  const invariants = systemOf(spec).invariants ?? [];
  const planned = [
    ...allowed,
    expecting('shapes', coverage?.noLargeValues?.split('; ') ?? []),
    expecting('targets', unproved),
    expecting('effects', [...listIdleMessageTypes(spec, faults), ...listUncleanStops(faults)]),
    expecting('sites', listMissedSites(spec, faults)),
    ...describeSparedFiles(faults),
    expecting('invariants', invariants),
    toOutside > 0 && expecting('worlds', [['processes', dropped]]),
  ];
  const checksInvariants = !hasServers(spec) && spec.check.invariants;
  return { vacuous, allowed: findGaps(planned, { invariants: checksInvariants ? invariants : [] }) };
}

/** Adds the gaps that a pass must mention, as sentences and with their codes. */
export function addAllowedGaps(coverage: Coverage, gaps: readonly Gap[]): Coverage {
  const { allowedGaps = [], codedGaps = [] } = coverage;
  if (gaps.length === 0) return coverage;
  const coded = new Map([...codedGaps, ...gaps].map((gap) => [gap.text, gap]));
  return { ...coverage, allowedGaps: [...new Set([...allowedGaps, ...textsOf(gaps)])], codedGaps: [...coded.values()] };
}

const disturbsLinks = (name: string): boolean => blocksLinks(name) || delaysMessages(name) || losesMessages(name);

/** The first site of each fault that struck at none of its sites. A hunt (`crashCounts`) sums them up itself. */
function listMissedSites({ schedule, crashCounts }: CompleteSpec, faults: readonly FaultRecord[]): string[] {
  const reached = new Set(faults.map(reachedSiteOf));
  const wanted = crashCounts ? [] : schedule.map((fault) => crashPointOf(fault)?.sites ?? []);
  return wanted.flatMap((sites) => (sites.some((site) => reached.has(site)) ? [] : sites.slice(0, 1)));
}

/** A clean stop of a node that had to be killed, because it did not close in time. */
const listUncleanStops = (faults: readonly FaultRecord[]): Planned[] =>
  faults.flatMap(({ kind, evidence: { closings = [] } }) =>
    closings
      .filter(({ outcome }) => outcome === 'late')
      .map(({ node, note }): Planned => [`${kind} of ${node}`, `it ${note}`]),
  );

/** A node that the system's hard-coded member list omits must have answered, to show that it joined the cluster. */
function findNodesOutsideCluster(spec: CompleteSpec, coverage: Coverage | undefined): Reason[] {
  const { named: hardCodedMembers } = systemOf(spec).size;
  if (hardCodedMembers === undefined) return [];
  const nodes = (coverage?.silentNodes ?? []).filter((node) => !hardCodedMembers.includes(node));
  return nodes.length === 0
    ? []
    : [because('nodes-outside', { nodes: nodes.join(', '), named: hardCodedMembers.join(', ') })];
}

/** Whether a fault acts on the links between nodes, rather than on the nodes or on their clients. */
export const isBetweenNodes = ({ kind, facts }: FaultRecord): boolean =>
  disturbsLinks(kind) && !qualifyFaultKind(kind, facts).split(/[:-]/).includes(CLIENTS);

/**
 * Marks network faults as without effect if no node used Ordeal's links to its peers. Such a fault has
 * at most hit clients, while the nodes may have talked directly.
 */
export function markBypassedFaults(
  faults: readonly FaultRecord[],
  coverage: Coverage | undefined,
): readonly FaultRecord[] {
  if (coverage?.peersConnected !== false) return faults;
  return faults.map((fault) => (isBetweenNodes(fault) ? { ...fault, tookEffect: false } : fault));
}

/** Covers only faults whose spec names the type. Those that a seed draws often miss, and nobody relies on one. */
function listIdleMessageTypes({ schedule }: CompleteSpec, faults: readonly FaultRecord[]): Planned[] {
  const planned = schedule.filter(filtersMessages).map(paramsOf);
  const types = new Set(planned.flatMap((params) => params.type ?? []));
  return [...types].flatMap((type): Planned[] => {
    const hasType = (params: FaultParams): boolean => params.type === type;
    const countWithoutElection = (all: readonly FaultParams[]): number =>
      all.filter((params) => hasType(params) && !params.afterElection).length;
    const records = faults.filter((fault) => filtersMessages(fault) && hasType(fault.params));
    // A fault that met no election is recorded as if it had not waited for one.
    const recorded = records.map(({ params }) => params);
    const name = `message-type for ${JSON.stringify(type)}`;
    if (countWithoutElection(recorded) > countWithoutElection(planned)) return [[name, 'it met no election']];
    return records.some(({ tookEffect }) => !tookEffect) ? [[name, 'it stopped no message']] : [];
  });
}

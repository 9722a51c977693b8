/**
 * A gap is something that a trial left untested, such as a fault that had no effect. This decides which gaps make the
 * trial vacuous, so that it cannot pass, and which are only mentioned with a pass.
 */

import { modelTraits } from '../../checker/models/registry.ts';
import type { Coverage } from '../../checker/verdict.ts';
import { qualifyFaultKind } from '../../history/fault-names.ts';
import { createGap, type Gap, textsOf } from '../../history/gaps/gap.ts';
import type { Operation } from '../../history/operation.ts';
import { because, type Reason } from '../../history/reasons/reason.ts';
import type { FaultParams, FaultRecord } from '../../history/trial-records.ts';
import { crashPointOf, reachedSiteOf } from '../../nemesis/crash-point.ts';
import { blocksLinks, crashesNodes, delaysMessages, filtersMessages, losesMessages } from '../../nemesis/lookup.ts';
import { paramsOf } from '../../nemesis/scheduling/params.ts';
import { isGranted } from '../../workload/kept-leases.ts';
import { CLIENTS } from '../../world/roles.ts';
import type { DriveResult } from '../phases/driver.ts';
import { findRenewalObstacle } from '../phases/renewals/obstacle.ts';
import { modelOf, systemOf, workloadOf } from '../spec/definitions.ts';
import { lacksHoldTime } from '../spec/hold-time.ts';
import type { CompleteSpec } from '../spec/schema.ts';
import { trialTraits } from '../spec/traits.ts';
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
  const allowed = spec.byHand ? [createGap('only-typed')] : [];
  if (lacksHoldTime(spec)) allowed.push(createGap('exclusion-unchecked'));
  if (drive !== null) allowed.push(...describeMissingRenewals(spec, operations));
  if (spec.script !== undefined) allowed.push(createGap('only-script'));
  if (spec.script !== undefined && !coverage?.load?.ok) vacuous.push(because('script-unanswered'));
  for (const reason of untested) {
    if (spec.script !== undefined && LOW_LOAD_REASONS.includes(reason.code)) continue;
    const isSequential = reason.code === 'few-overlapped';
    const faultName = reason.code === 'fault-without-effect' ? String(reason.data.name) : '';
    // A fault that the user aimed at a role or at the clients is never excused.
    const ineffectiveFault = faultName.includes(':') ? '' : faultName;
    const lacksDelete = reason.code === 'kind-never-succeeded' && reason.data.name === 'delete';
    if (isSequential && !modelTraits(modelOf(spec)).needsOverlap) continue;
    if (isSilent && disturbsLinks(ineffectiveFault)) allowed.push(createGap('peers-silent'));
    else if (allowsGaps && blocksLinks(ineffectiveFault)) allowed.push(createGap('partition-idle'));
    else if (isSequential && (allowsGaps || hasTestedDurability())) allowed.push(createGap('no-overlap'));
    else if (lacksDelete && mayLackDelete) allowed.push(createGap('no-delete', 'too few operations'));
    else vacuous.push(reason);
  }
  return {
    vacuous,
    allowed: [
      ...allowed,
      ...(coverage?.noLargeValues === undefined ? [] : [createGap('shape-refused', coverage.noLargeValues)]),
      ...describeUnprovedTargets(faults),
      ...describeMissedMessageTypes(spec, faults),
      ...describeMissedSites(spec, faults),
      ...describeUncleanStops(faults),
      ...describeSparedFiles(faults),
      ...describeUncheckedInvariants(spec),
      ...describeDroppedDatagrams(coverage),
    ],
  };
}

/** Adds the gaps that a pass must mention, as sentences and with their codes. */
export function addAllowedGaps(coverage: Coverage, gaps: readonly Gap[]): Coverage {
  const { allowedGaps = [], codedGaps = [] } = coverage;
  if (gaps.length === 0) return coverage;
  const coded = new Map([...codedGaps, ...gaps].map((gap) => [gap.text, gap]));
  return { ...coverage, allowedGaps: [...new Set([...allowedGaps, ...textsOf(gaps)])], codedGaps: [...coded.values()] };
}

const disturbsLinks = (name: string): boolean => blocksLinks(name) || delaysMessages(name) || losesMessages(name);

/** The sites that the spec names, and at which no fault struck. A hunt (`crashCounts`) sums them up itself. */
function describeMissedSites({ schedule, crashCounts }: CompleteSpec, faults: readonly FaultRecord[]): Gap[] {
  const reached = new Set(faults.map(reachedSiteOf));
  const [first, second] = new Set(
    schedule.flatMap((fault) => {
      const { sites = [] } = crashPointOf(fault) ?? {};
      return sites.some((site) => reached.has(site)) ? [] : sites;
    }),
  );
  return first && !crashCounts ? [createGap('site-missed', first, second !== undefined)] : [];
}

function describeMissingRenewals(spec: CompleteSpec, operations: readonly Operation[]): Gap[] {
  const obstacle = findRenewalObstacle(spec);
  if (obstacle === undefined || listRenewals(operations).some(isGranted)) return [];
  return [createGap('no-renewal', obstacle ?? 'no second acquire by the same owner was granted')];
}

/** The first node that was killed because it did not close in time. */
function describeUncleanStops(faults: readonly FaultRecord[]): Gap[] {
  const late = faults.flatMap(({ evidence }) => evidence.closings ?? []).find(({ outcome }) => outcome === 'late');
  return late ? [createGap('closing-untested', `a stop was not clean: ${late.node} ${late.note}`)] : [];
}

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

/** Describes the faults whose user-defined hook stopped some node, though not provably the intended one. */
function describeUnprovedTargets(faults: readonly FaultRecord[]): Gap[] {
  const kinds = new Set(faults.filter((fault) => fault.evidence.mayHaveHit !== undefined).map(({ kind }) => kind));
  return [...kinds].map((kind) => createGap('target-unproved', kind));
}

/** Covers only faults whose spec names the type. Those that a seed draws often miss, and nobody relies on one. */
function describeMissedMessageTypes({ schedule }: CompleteSpec, faults: readonly FaultRecord[]): Gap[] {
  const planned = schedule.filter(filtersMessages).map(paramsOf);
  const types = new Set(planned.flatMap((params) => params.type ?? []));
  return [...types].flatMap((type) => {
    const hasType = (params: FaultParams): boolean => params.type === type;
    const countWithoutElection = (all: readonly FaultParams[]): number =>
      all.filter((params) => hasType(params) && !params.afterElection).length;
    const records = faults.filter((fault) => filtersMessages(fault) && hasType(fault.params));
    // A fault that met no election is recorded as if it had not waited for one.
    const recorded = records.map(({ params }) => params);
    return [
      ...(records.some(({ tookEffect }) => !tookEffect)
        ? [createGap('message-type-idle', type, 'stopped no message')]
        : []),
      ...(countWithoutElection(recorded) > countWithoutElection(planned)
        ? [createGap('message-type-idle', type, 'met no election')]
        : []),
    ];
  });
}

function describeDroppedDatagrams(coverage: Coverage | undefined): Gap[] {
  const { toOutside = 0, outsideAddresses = [] } = coverage?.datagrams ?? {};
  return toOutside === 0 ? [] : [createGap('datagrams-dropped', toOutside, outsideAddresses)];
}

function describeUncheckedInvariants(spec: CompleteSpec): Gap[] {
  const names = systemOf(spec).invariants ?? [];
  const { showsNodeState } = trialTraits(spec);
  const wereChecked = showsNodeState && spec.check.invariants;
  return names.length === 0 || wereChecked ? [] : [createGap('invariants-unchecked', names, showsNodeState)];
}

/** Counts what a trial put to the test, so that a pass can say how much it is worth. */

import { modelTraits } from '../../checker/models/registry.ts';
import type { Coverage } from '../../checker/verdict.ts';
import { isDelete } from '../../history/declarations/questions.ts';
import { createGap, expecting, findGaps, type Gap, textsOf } from '../../history/gaps/gap.ts';
import type { Operation } from '../../history/operation.ts';
import { collectFunctionNames } from '../../history/operation-names.ts';
import { type FaultRecord, groupOfEvent, type NodeEvent } from '../../history/trial-records.ts';
import { killLosesUnsynced } from '../../nemesis/faults/kill.ts';
import { crashesNodes, dropsUnsynced } from '../../nemesis/lookup.ts';
import type { SystemRun } from '../../systems/running-system.ts';
import { isSimulated } from '../../world/name.ts';
import { whyNoSocketOwners } from '../../world/processes/supervisor/sockets.ts';
import type { DatagramCounts, NodeId, World } from '../../world/world.ts';
import type { DriveResult } from '../phases/driver.ts';
import { describeUnsentShapes } from '../shapes/summary.ts';
import { modelOf, systemOf, workloadOf } from '../spec/definitions.ts';
import { supportsDelete } from '../spec/deletes.ts';
import { isFileName } from '../spec/file-name.ts';
import { chooseDefaultFaults } from '../spec/possible-faults.ts';
import type { CompleteSpec } from '../spec/schema.ts';
import { hasPickedOperations } from '../spec/script.ts';
import { clientNodesOf } from '../spec/spec.ts';
import { faultsOf, whyNotOnSystem } from '../spec/system-faults.ts';
import { selectMainPhase } from './figures.ts';
import { isBetweenNodes } from './gaps.ts';
import { didWritesSpread } from './write-spread.ts';

const COUNTS_TIMEOUT_NS = 2e9;

export class CoverageCounter {
  readonly #roles = new Map<NodeId, string | null>();
  readonly #started = new Set<NodeId>();
  readonly #leaderChangedAt: number[] = [];
  /** The latest leader of each role or shard. */
  readonly #leaders = new Map<string, NodeEvent>();
  /** How often each node exited because a fault hit a node that it depends on. */
  readonly #dependantExits = new Map<NodeId, number>();
  #restarts = 0;
  #killLosesUnsynced = false;
  #peersConnected: boolean | null = null;
  #areIndependent = false;
  #unwatchedNodes: readonly NodeId[] = [];
  #hasSimulatedThreads = false;
  #datagrams: DatagramCounts | undefined;
  /** The nodes that neither sent anything to another node, nor were sent anything. */
  unconnected: readonly NodeId[] = [];
  /** The client's methods. */
  methods: ReadonlySet<string> = new Set();

  onNodeEvent(event: NodeEvent): void {
    const { kind, node, role, term, at } = event;
    if (kind === 'started' && this.#started.has(node)) this.#restarts++;
    if (kind === 'started' || kind === 'exited') this.#started.add(node);
    if (kind === 'exited' && event.detail?.faultedDependency !== undefined)
      this.#dependantExits.set(node, (this.#dependantExits.get(node) ?? 0) + 1);
    if (kind !== 'status') return;
    const leader = this.#leaders.get(groupOfEvent(event));
    const lastTerm = leader?.term ?? 0;
    const isNewTermOrRole = (term ?? 0) > lastTerm || ((term ?? 0) === lastTerm && this.#roles.get(node) !== role);
    this.#roles.set(node, role);
    if (role !== 'leader' || !isNewTermOrRole) return;
    if (leader !== undefined && leader.node !== node) this.#leaderChangedAt.push(at);
    this.#leaders.set(groupOfEvent(event), event);
  }

  inspectDisks(world: World): void {
    this.#killLosesUnsynced = killLosesUnsynced(world);
  }

  inspectSimulator({ simulated }: SystemRun): void {
    this.#datagrams = simulated?.datagrams?.();
    this.#hasSimulatedThreads = simulated?.hasThreads?.() ?? false;
  }

  /** Call this at the end of a trial, before the world stops. */
  async inspectLinks({ system: { world, seemIndependent }, advance }: SystemRun): Promise<void> {
    const { links } = world;
    // Only links that can close connections see all traffic between nodes.
    if (world.nodes.length === 1 || !links?.abilities.includes('close')) return;
    let hasTimedOut = false;
    const cancel = world.clock.after(COUNTS_TIMEOUT_NS, () => {
      hasTimedOut = true;
      // Without the report, nothing shows that any node was watched.
      if (links.listUnwatchedNodes !== undefined) this.#unwatchedNodes = world.nodes;
    });
    links.counts?.((counts) => {
      if (hasTimedOut) return;
      cancel();
      this.#unwatchedNodes = links.listUnwatchedNodes?.() ?? [];
      this.unconnected = world.nodes.filter(
        (node) => !counts.some(({ from, to, sent }) => sent > 0 && [from, to].includes(node)),
      );
      this.#peersConnected = counts.some(({ sent }) => sent > 0);
    });
    const isOver = (): boolean => hasTimedOut || this.#peersConnected !== null;
    await advance(isOver, () => {});
    if (seemIndependent === undefined || this.#peersConnected === false) return;
    // The counted traffic came from clients, so it does not show that the nodes connected to each other.
    this.#areIndependent = seemIndependent();
    this.#peersConnected = this.#areIndependent ? null : false;
  }

  summarize(
    spec: CompleteSpec,
    operations: readonly Operation[],
    faults: readonly FaultRecord[],
    drive: DriveResult,
  ): Coverage {
    const main = selectMainPhase(operations, drive);
    const ok = main.filter(({ outcome }) => outcome === 'ok');
    const answering = new Set(ok.map(({ node }) => node));
    const serving = new Set([...answering, ...ok.flatMap(({ index }) => drive.redirectedFrom?.get(index) ?? [])]);
    // An interrupted main phase has no end.
    const plannedOperations = Math.round(
      (spec.ratePerSecond * Math.max(0, drive.mainEndedAt - drive.mainBeganAt)) / 1e9,
    );
    const spread =
      answering.size > 1 && modelTraits(modelOf(spec)).readBack !== 'text' ? didWritesSpread(operations) : null;
    const effective = faults.filter(({ tookEffect }) => tookEffect).sort((a, b) => a.startedAt - b.startedAt);
    const { roles, guarantees, failoverMs, size } = systemOf(spec);
    // A node that the system's list of members omits must show that it has joined, even if it need not serve.
    const needAllServe = !spec.byHand && !spec.script && (guarantees?.leaderOnly !== true || size.named !== undefined);
    const untargetedRoles = roles?.filter(
      ({ nodes }) => !effective.some(({ targets }) => targets.some((node) => nodes.includes(node))),
    );
    const noDeletes = this.methods.has('delete') && !main.some(isDelete) ? whyNoDeletes(spec) : null;
    const { skipped = [] } = drive;
    const called = collectFunctionNames(operations);
    // A built-in client has the methods of all workloads.
    const userMethods = isFileName(spec.system) ? [...this.methods] : [];
    const uncalled = userMethods.filter((name) => !called.has(name) && (!isDelete({ f: name }) || noDeletes === null));
    const valueLengths = drive.shaped?.encoding.shapes.valueBytes;
    const unsent = describeUnsentShapes(drive);
    const { written = 0, unchecked = written } = drive.shaped?.bulk ?? {};
    const impossible = listImpossibleEffects(spec, this.#killLosesUnsynced);
    const platformGaps = listPlatformGaps(spec, effective, this.#unwatchedNodes);
    return {
      leaderChanges:
        this.#leaders.size === 0 ? null : this.#leaderChangedAt.filter((at) => at >= drive.mainBeganAt).length,
      restarts: this.#restarts,
      okDuringFaults: countOkDuringFaults(effective, operations),
      keysRead: (drive.finalReads?.keysRead ?? 0) + written - unchecked,
      unsyncedDropped: effective.some(this.#killLosesUnsynced ? crashesNodes : dropsUnsynced),
      peersConnected: this.#peersConnected,
      ...(guarantees?.majorityServes && { majorityServes: true }),
      ...(this.#areIndependent && { independentNodes: true }),
      ...(drive.peersSilent !== undefined && { peersSilent: drive.peersSilent }),
      silentNodes: needAllServe ? clientNodesOf({ ...spec, spares: 0 }).filter((node) => !serving.has(node)) : [],
      ...(spread !== null && { writesSpread: spread }),
      ...(skipped.length > 0 && { skippedOperations: skipped }),
      ...(uncalled.length > 0 && { uncalledMethods: uncalled }),
      ...(valueLengths && { valueBytes: Math.max(...valueLengths) }),
      ...(unsent.length > 0 && { noLargeValues: unsent.join('; ') }),
      ...(drive.refusedLengths && !drive.shaped?.bulk?.unwritten && { largeValuesRefused: true }),
      ...(drive.seenSites && { sites: drive.seenSites }),
      ...(noDeletes !== null && { noDeletes }),
      ...(this.#dependantExits.size > 0 && { dependantExits: Object.fromEntries(this.#dependantExits) }),
      ...(drive.clientRestarts?.restarts ? { clientRestarts: drive.clientRestarts.restarts } : {}),
      ...(drive.timedOut && { lateReplies: drive.timedOut.size }),
      ...(untargetedRoles && { sparedRoles: untargetedRoles.map(({ name }) => name), unconnected: this.unconnected }),
      ...(this.#datagrams && { datagrams: this.#datagrams }),
      ...(this.#hasSimulatedThreads && { simulatedThreads: true }),
      ...(platformGaps.length > 0 && { platformGaps: textsOf(platformGaps), codedGaps: platformGaps }),
      ...(failoverMs !== undefined && { failoverMs }),
      ...(impossible.length > 0 && { impossible }),
      load: {
        asked: spec.idle || hasPickedOperations(spec) ? 0 : plannedOperations,
        ran: main.length,
        ok: ok.length,
        ...(spec.script && { firstScripted: drive.firstMainIndex ?? 0 }),
      },
    };
  }
}

function listPlatformGaps(spec: CompleteSpec, effective: readonly FaultRecord[], unwatched: readonly NodeId[]): Gap[] {
  if (isSimulated(spec)) return [];
  const mayBypass = systemOf(spec).runsServers && effective.some(isBetweenNodes) && unwatched.length > 0;
  return findGaps([
    expecting('platform-faults', chooseDefaultFaults(spec).unavailableHere.keys()),
    ...(mayBypass ? [createGap('bypass-unseen', whyNoSocketOwners() === null ? unwatched : null)] : []),
  ]);
}

function listImpossibleEffects(spec: CompleteSpec, doesKillLoseUnsynced: boolean): NonNullable<Coverage['impossible']> {
  const system = systemOf(spec);
  const possible = [...faultsOf(system, spec.world).values()].filter(
    (fault) => whyNotOnSystem(fault, system, spec.world, spec.nodes) === null,
  );
  return [
    ...(possible.some(crashesNodes) ? [] : (['restart'] as const)),
    ...(possible.some(doesKillLoseUnsynced ? crashesNodes : dropsUnsynced) ? [] : (['power-loss'] as const)),
  ];
}

/** Null for a built-in workload that has nothing to delete, such as that of a queue. */
function whyNoDeletes(spec: CompleteSpec): string | null {
  const { deletePercent, hasOwnRules } = workloadOf(spec).traits;
  if (deletePercent === 0) return hasOwnRules ? 'the workload sent no delete' : null;
  if (!supportsDelete(modelOf(spec))) return 'the model may not know delete';
  return spec.deletes ? 'too few operations' : 'deletes are off';
}

/** Counts the operations that began and succeeded while a fault was active. Both lists are in order of their start. */
function countOkDuringFaults(faults: readonly FaultRecord[], operations: readonly Operation[]): number {
  let next = 0;
  let activeUntil = -1;
  let count = 0;
  for (const { invokedAt, completedAt, outcome } of operations) {
    for (let fault = faults[next]; fault !== undefined && fault.startedAt <= invokedAt; fault = faults[++next])
      activeUntil = Math.max(activeUntil, fault.endedAt ?? Number.POSITIVE_INFINITY);
    if (outcome === 'ok' && (completedAt ?? 0) <= activeUntil) count++;
  }
  return count;
}

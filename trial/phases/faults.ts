/** The main phase: clients run the workload at the spec's rate while the nemesis runs its schedule. */

import type { Invocation } from '../../history/operation.ts';
import { MS } from '../../history/time-units.ts';
import type { FaultRecord } from '../../history/trial-records.ts';
import { isCrash } from '../../nemesis/crash-point.ts';
import { LinkTable } from '../../nemesis/links.ts';
import { LostNodes } from '../../nemesis/lost-nodes.ts';
import { type Nemesis, startNemesis } from '../../nemesis/nemesis.ts';
import { Retries } from '../../nemesis/scheduling/retries.ts';
import { onlyWriter, watchBusiestNode } from '../../nemesis/targets/leader-guess.ts';
import { currentLeader, type Sight } from '../../nemesis/targets/targets.ts';
import { onlyReads } from '../../workload/operation-kinds.ts';
import { traitsOf } from '../../world/traits.ts';
import { systemOf } from '../spec/definitions.ts';
import { faultsOf } from '../spec/system-faults.ts';
import { trialTraits } from '../spec/traits.ts';
import type { Client, Trial } from './clients.ts';
import { LastWrites } from './last-writes.ts';
import { Pacing } from './pacing.ts';
import { Readers } from './readers.ts';
import { RushClock } from './rush.ts';
import { type Steps, until } from './steps.ts';

const OVERLOAD_PAUSE_NS = 50 * MS;
/**
 * A client that answers without any I/O would otherwise keep all timers from firing, those of the faults and of the end
 * too.
 */
const OPERATIONS_PER_TURN_MAX = 32;
const OVERTIME_STEP_NS = 100 * MS;
/** After slow failovers, a trial goes on for at most this long to finish the faults that it must have. */
const CATCH_UP_MAX_NS = 60_000 * MS;
const LOOK_FOR_LEADER_NS = 50 * MS;
/** Operations of each client in the burst after a fault begins or heals, or the leader changes. */
const BURST_AT_CHANGE = 4;

export class FaultsPhase {
  /** The operations in invocation order. Each is a pair of client and sequence number. */
  readonly performed: (readonly [client: number, count: number])[] = [];
  readonly lostNodes: LostNodes;
  nemesis: Nemesis | null = null;
  readonly #trial: Trial;
  #pacing!: Pacing;
  #retries!: Retries;
  readonly #readers: Readers;
  /** Both are null unless a fault has `rushNs`. */
  readonly #rush: RushClock | null;
  readonly #lastWrites: LastWrites | null;
  /** The operations that each client should run, as sorted sequence numbers. Null means all operations. */
  readonly #chosen: readonly (readonly number[])[] | null;
  /** Null unless the phase is running. */
  #end: (() => void) | null = null;

  constructor(trial: Trial) {
    this.#trial = trial;
    this.lostNodes = new LostNodes(systemOf(trial.spec).roles);
    this.#readers = new Readers(trial);
    this.#chosen = chosenCounts(trial.spec);
    const { spec, system, workload } = trial;
    const rushes = spec.schedule.some(({ rushNs }) => rushNs !== undefined);
    this.#rush = rushes ? new RushClock(system.world.clock, spec.ratePerSecond) : null;
    this.#lastWrites = rushes && workload.traits.isRegister && workload.traits.isAdjustable ? new LastWrites() : null;
  }

  /** Runs until the time is up or `stop` is called. Faults are still active then. */
  run(): Steps {
    const { spec, system, clients, recorder } = this.#trial;
    const { world, operator, clientLinks, ownFaults } = system;
    return until((done) => {
      this.#end = done;
      const founders = world.nodes.slice(0, spec.nodes);
      const context = {
        world,
        operator,
        clientLinks,
        ownFaults,
        founders,
        links: new LinkTable(world),
        lostNodes: this.lostNodes,
        guessLeader: this.#leaderGuess(),
      };
      const faults = faultsOf(systemOf(spec), spec.world);
      // Elsewhere another seed costs little, and a stored spec must keep its trace.
      this.#retries = new Retries(context, trialTraits(spec).recoversSlowly ? spec.schedule : [], faults, this);
      this.nemesis = startNemesis(
        context,
        spec.schedule,
        {
          fault: (record) => this.record(record),
          faultActed: (record) => recorder.fault(record),
          rush: (index, rushNs) => this.#rush?.begin(index, rushNs),
        },
        clients.changedAt,
        faults,
      );
      this.#pacing = new Pacing(spec, this.#rush ?? world.clock);
      const timeUp = (): void => this.#stopAfterOvertime(0);
      // After a stall, Node may fire overdue timers out of order. One more turn lets the faults that were due begin
      // first.
      world.clock.after(spec.timeMs * MS, traitsOf(spec).hasRealTime ? () => world.clock.after(0, timeUp) : timeUp);
      if (spec.idle) return;
      if (spec.clientsAfterMs === null) for (const client of clients.all) this.#schedule(client);
      else this.#joinLater(spec.clientsAfterMs);
      if (spec.bursts) this.#keepBursting(currentLeader(system), world.clock.now());
    });
  }

  isOver(): boolean {
    return this.#end === null;
  }

  /** Records that a fault has begun or ended. */
  record(fault: FaultRecord): void {
    const { spec, system, recorder } = this.#trial;
    recorder.fault(fault);
    this.#retries.note(fault);
    this.#readers.note(fault);
    this.#rush?.end(fault.index);
    if (fault.endedAt === null && isCrash(fault.kind)) this.#lastWrites?.crashed(system.world.clock.now());
    // A delay changes nothing at one stroke.
    if (spec.bursts && fault.kind !== 'slow') system.world.clock.after(0, () => this.#pacing.burst(BURST_AT_CHANGE));
  }

  stop(): void {
    const end = this.#end;
    this.#end = null;
    end?.();
  }

  /**
   * If waiting for failovers took more than half the time, the other faults get the excess back, as far as the spec
   * allows.
   */
  #stopAfterOvertime(spentNs: number): void {
    const { spec, system } = this.#trial;
    const owedNs = Math.min((this.nemesis?.heldNs() ?? 0) - (spec.timeMs * MS) / 2, (spec.overtimeMs ?? 0) * MS);
    const overNs = spentNs - (this.nemesis?.postponedNs() ?? 0);
    const catchesUp = this.nemesis?.isBehind() && overNs < CATCH_UP_MAX_NS;
    if (this.#end === null || (overNs >= Math.max(0, owedNs) && !catchesUp)) this.#retries.run(() => this.stop());
    else system.world.clock.after(OVERTIME_STEP_NS, () => this.#stopAfterOvertime(spentNs + OVERTIME_STEP_NS));
  }

  #leaderGuess(): Sight['guessLeader'] {
    const { spec, system, clients } = this.#trial;
    const { world, operator } = system;
    const { hasStatus, roles } = systemOf(spec);
    const isTold = hasStatus && world.nodes.some((node) => operator.mayLead?.(node) ?? true);
    if (isTold || !trialTraits(spec).recoversSlowly || spec.schedule.length === 0) return undefined;
    // Only links that can delay traffic count it cheaply.
    const isWatched = world.links?.abilities.includes('delay') && spec.nodes > 2 && roles === undefined;
    const busiest = isWatched ? watchBusiestNode(world, () => this.#end === null) : undefined;
    return () => busiest?.() ?? onlyWriter(clients.changedAt);
  }

  #keepBursting(leader: string | null, dueAt: number): void {
    if (this.#end === null) return;
    const { system } = this.#trial;
    const { clock } = system.world;
    const now = currentLeader(system) ?? leader;
    const isDue = clock.now() >= dueAt;
    if (now !== leader || isDue) this.#pacing.burst(now === leader ? 1 : BURST_AT_CHANGE);
    const nextAt = isDue ? clock.now() + this.#pacing.burstEveryNs : dueAt;
    clock.after(LOOK_FOR_LEADER_NS, () => this.#keepBursting(now, nextAt));
  }

  /** Faults began during the first election. Each client joins as soon as it connects. */
  #joinLater(afterMs: number): void {
    const { spec, system, clients } = this.#trial;
    const leftMs = Math.max(1, spec.timeMs - afterMs);
    system.world.clock.after(afterMs * MS, () => {
      if (this.#end === null) return;
      for (const client of clients.all)
        client.connection.open(leftMs * MS, (opened) => opened && this.#schedule(client));
    });
  }

  #nextOperation(client: Client, burst: number | undefined): Invocation {
    const { workload } = this.#trial;
    const count = client.count++;
    const unread = this.#lastWrites?.unread(client.number);
    const read = unread === undefined ? undefined : workload.last([unread])[0];
    return read ?? workload.next(client.number, count, this.#readers.mustRead(client), burst);
  }

  /** Lets a client do its next operation now, or when it is due. */
  #schedule(client: Client): void {
    if (this.#end === null) return;
    const { spec, system, clients, recorder } = this.#trial;
    const { clock } = system.world;
    const now = (this.#rush ?? clock).now();
    const count =
      this.#chosen === null ? client.count : this.#chosen[client.number]?.find((one) => one >= client.count);
    if (count === undefined) return;
    // Omitted operations still use their time slots, so that later ones keep their timing.
    for (; client.count < count; client.count++) this.#pacing.advance(client.number, client.count);
    this.#pacing.advance(client.number, client.count, now);
    const next = (burst?: number): void => {
      if (this.#end === null) return;
      this.performed.push([client.number, client.count]);
      const invocation = this.#nextOperation(client, burst);
      const invokedAt = clock.now();
      const witness = system.world.witness?.operation(client.home, onlyReads(invocation) ? 'reads' : 'writes');
      clients.operate(client, invocation, spec.operationTimeoutMs * MS, (answer) => {
        witness?.(answer.node, answer.outcome === 'ok');
        this.#readers.answered(client, invocation, answer);
        if (answer.outcome === 'ok') this.#lastWrites?.succeeded(invocation, invokedAt);
        const { nodes } = clients;
        if (spec.clientsMoveOn && answer.outcome === 'fail')
          clients.moveTo(client, nodes[(nodes.indexOf(client.home) + 1) % nodes.length]);
        if (client.count % OPERATIONS_PER_TURN_MAX === 0 && traitsOf(spec).hasRealTime)
          clock.after(0, () => this.#schedule(client));
        else this.#schedule(client);
      });
    };
    // If the store cannot keep up, slow the clients down rather than drop records.
    if (recorder.overloaded) clock.after(OVERLOAD_PAUSE_NS, () => this.#schedule(client));
    else this.#pacing.whenDue(client.number, now, next);
  }
}

function chosenCounts({ operations, clients }: Trial['spec']): number[][] | null {
  if (operations === null) return null;
  const counts: number[][] = Array.from({ length: clients }, () => []);
  for (const [client, count] of operations) counts[client]?.push(count);
  for (const list of counts) list.sort((a, b) => a - b);
  return counts;
}

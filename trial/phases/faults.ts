/** The main phase: clients run the workload at the spec's rate while the nemesis runs its schedule. */

import { LinkTable } from '../../nemesis/links.ts';
import { LostNodes } from '../../nemesis/lost-nodes.ts';
import { type Nemesis, startNemesis } from '../../nemesis/nemesis.ts';
import { below, draws } from '../../seed/draw.ts';
import { systemOf } from '../spec/definitions.ts';
import { faultsOf } from '../spec/system-faults.ts';
import type { Client, Trial } from './clients.ts';
import { Readers } from './readers.ts';
import { MS, type Steps, until } from './steps.ts';

const OVERLOAD_PAUSE_NS = 50 * MS;
const OVERTIME_STEP_NS = 100 * MS;

export class FaultsPhase {
  /** The operations in invocation order. Each is a pair of client and sequence number. */
  readonly performed: (readonly [client: number, count: number])[] = [];
  readonly lostNodes = new LostNodes();
  nemesis: Nemesis | null = null;
  readonly #trial: Trial;
  readonly #pacing;
  readonly #readers: Readers;
  /** The operations that each client should run, as sorted sequence numbers. Null means all operations. */
  readonly #chosen: readonly (readonly number[])[] | null;
  /** When each client's next operation is due. */
  #dueAt: number[] = [];
  /** Null unless the phase is running. */
  #end: (() => void) | null = null;

  constructor(trial: Trial) {
    this.#trial = trial;
    this.#pacing = draws(trial.spec.seed, 'client.pacing');
    this.#readers = new Readers(trial);
    this.#chosen = chosenCounts(trial.spec);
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
      };
      this.nemesis = startNemesis(
        context,
        spec.schedule,
        recorder,
        clients.changedAt,
        faultsOf(systemOf(spec), spec.world),
      );
      this.#dueAt = clients.all.map(() => world.clock.now());
      world.clock.after(spec.timeMs * MS, () => this.#stopAfterOvertime(0));
      if (spec.idle) return;
      if (spec.clientsAfterMs === null) for (const client of clients.all) this.#schedule(client);
      else this.#joinLater(spec.clientsAfterMs);
    });
  }

  stop(): void {
    const end = this.#end;
    this.#end = null;
    end?.();
  }

  /** If waiting for failovers took more than half the time, the other faults get the excess back, as far as the spec allows. */
  #stopAfterOvertime(spentNs: number): void {
    const { spec, system } = this.#trial;
    const owedNs = Math.min((this.nemesis?.heldNs() ?? 0) - (spec.timeMs * MS) / 2, (spec.overtimeMs ?? 0) * MS);
    if (this.#end === null || spentNs >= owedNs) this.stop();
    else system.world.clock.after(OVERTIME_STEP_NS, () => this.#stopAfterOvertime(spentNs + OVERTIME_STEP_NS));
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

  /** Lets a client do its next operation now, or when it is due. */
  #schedule(client: Client): void {
    if (this.#end === null) return;
    const { spec, system, workload, clients, recorder } = this.#trial;
    const { clock } = system.world;
    const now = clock.now();
    const count =
      this.#chosen === null ? client.count : this.#chosen[client.number]?.find((one) => one >= client.count);
    if (count === undefined) return;
    // Omitted operations still use their time slots, so that later ones keep their timing.
    for (; client.count < count; client.count++) this.#makeDue(client, 0);
    const dueAt = this.#makeDue(client, now);
    const next = (): void => {
      if (this.#end === null) return;
      this.performed.push([client.number, client.count]);
      const invocation = workload.next(client.number, client.count++, this.#readers.mustRead(client));
      clients.operate(client, invocation, spec.operationTimeoutMs * MS, (answer) => {
        this.#readers.answered(client, invocation, answer);
        const { nodes } = system.world;
        if (spec.clientsMoveOn && answer.outcome === 'fail')
          clients.moveTo(client, nodes[(nodes.indexOf(client.home) + 1) % spec.nodes]);
        this.#schedule(client);
      });
    };
    // If the store cannot keep up, slow the clients down rather than drop records.
    if (recorder.overloaded) clock.after(OVERLOAD_PAUSE_NS, () => this.#schedule(client));
    else if (dueAt > now) clock.after(dueAt - now, next);
    else next();
  }

  /** Sets and returns the due time of the client's current operation. */
  #makeDue({ number, count }: Client, now: number): number {
    const { ratePerSecond, clients } = this.#trial.spec;
    if (ratePerSecond === 0) return now;
    // Wait between 0.5 and 1.5 times the mean interval, chosen uniformly. A client that falls behind does not try to catch up.
    const intervalNs = Math.round((clients * 1e9) / ratePerSecond);
    const waitNs = Math.floor(intervalNs / 2) + below(this.#pacing(number, count), intervalNs);
    const dueAt = Math.max((this.#dueAt[number] ?? 0) + waitNs, now);
    this.#dueAt[number] = dueAt;
    return dueAt;
  }
}

function chosenCounts({ operations, clients }: Trial['spec']): number[][] | null {
  if (operations === null) return null;
  const counts: number[][] = Array.from({ length: clients }, () => []);
  for (const [client, count] of operations) counts[client]?.push(count);
  for (const list of counts) list.sort((a, b) => a - b);
  return counts;
}

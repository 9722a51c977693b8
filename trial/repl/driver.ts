/**
 * Drives `ordeal cluster`, a REPL on the built-in Raft cluster. A session is recorded and judged as a trial, in which
 * typed commands replace the workload and the nemesis. Its phases are start, commands, healing and final reads.
 */

import { once } from 'node:events';
import { join } from 'node:path';
import { parseFailureDetail } from '../../history/schemas/failure.ts';
import { MS } from '../../history/time-units.ts';
import { joinWithAnd, pluralize } from '../../runtime/text.ts';
import { findNewestLog, replayValues } from '../../systems/raft/stored-log.ts';
import type { RunningSystem, SystemObserver, SystemRun } from '../../systems/running-system.ts';
import type { NodeId } from '../../world/world.ts';
import { InputError } from '../input-error.ts';
import type { DriverRecorder } from '../phases/clients.ts';
import { type Coroutine, runCoroutine } from '../phases/coroutine.ts';
import type { DriveResult } from '../phases/driver.ts';
import { runFinalReads } from '../phases/final-reads.ts';
import type { CompleteSpec } from '../spec/schema.ts';
import { startSystem } from '../start-system.ts';
import { ReplClient } from './client.ts';
import { completeLine, parseCommand } from './commands.ts';
import type { DataFolder } from './data-folder.ts';
import { executeCommand, type ReplContext } from './execute.ts';
import { ReplFaults } from './faults.ts';
import { createEventDescriber } from './node-events.ts';
import { describeLostNode, ReplNodes } from './nodes.ts';
import { readMembersAtStart } from './spec.ts';
import type { ReplTerminal } from './terminal.ts';

/** The report offers a shell command that replays the typed lines. Beyond this length, nobody would paste it. */
const TYPED_CHARS_MAX = 4000;
const CONNECT_TIMEOUT_MS = 1000;

export class ReplDriver {
  /** The commands that were carried out; null once they are too many to keep. */
  #typed: string[] | null = [];
  readonly #spec: CompleteSpec;
  readonly #terminal: ReplTerminal;
  readonly #folder: DataFolder | null;
  readonly #ending = new AbortController();
  readonly #performed: [client: number, count: number][] = [];
  readonly #result: { -readonly [field in keyof DriveResult]?: DriveResult[field] } = {};
  #nodes!: ReplNodes;

  constructor(spec: CompleteSpec, terminal: ReplTerminal, folder: DataFolder | null) {
    this.#spec = spec;
    this.#terminal = terminal;
    this.#folder = folder;
  }

  /** The members before the trial begins. */
  members(): NodeId[] {
    return readMembersAtStart(this.#spec, this.#folder);
  }

  /** For the report: the typed commands, and how many keys the data folder held at the start. */
  provenance() {
    return { typed: this.#typed, heldKeys: this.#result.firstMainIndex ?? 0 };
  }

  /** Starts the world, with all nodes down. Without a data folder, they keep their files in `directory`. */
  async startSystem(directory: string, observer: SystemObserver): Promise<SystemRun> {
    const home = this.#folder?.home ?? join(directory, 'nodes');
    const run = await startSystem(this.#spec, { directory, home, startsDown: true }, this.#withAnnouncements(observer));
    this.#nodes = new ReplNodes(run.system, this.#spec, home, this.#folder);
    return run;
  }

  async drive(system: RunningSystem, recorder: DriverRecorder, interrupt?: AbortSignal): Promise<DriveResult> {
    const { signal } = this.#ending;
    const nodes = this.#nodes;
    const faults = new ReplFaults(nodes, (record) => signal.aborted || recorder.fault(record));
    const client = new ReplClient(this.#spec, nodes, faults, recorder);
    const { clients } = client.trial;
    interrupt?.addEventListener('abort', () => this.abandon(), { signal });
    if (interrupt?.aborted) this.abandon();
    try {
      if (!signal.aborted)
        await Promise.race([
          once(signal, 'abort'),
          this.#runPhases({ nodes, faults, client, terminal: this.#terminal }),
        ]);
      const times = { mainBeganAt: 0, mainEndedAt: system.world.clock.now(), healedAt: 0, recoveredAfterNs: null };
      const counts = { operations: clients.invoked, ok: clients.counts.ok, performed: this.#performed };
      return { ...times, ...counts, neverServed: false, abandoned: signal.aborted, ...this.#result };
    } finally {
      clients.stop();
      this.abandon();
    }
  }

  /** Ends the trial at once. An open operation keeps an unknown outcome. */
  abandon(): void {
    this.#ending.abort();
  }

  async #runPhases(context: ReplContext): Promise<void> {
    const { nodes, faults, client, terminal } = context;
    const { clock } = nodes.system.world;
    const result = this.#result;
    this.#checkFolder();
    if (this.#spec.electionTimeoutMs !== undefined) terminal.note('waiting for the first election timeout');
    result.neverServed = !(await this.#awaitService(context));
    if (result.neverServed) return;
    const log = findNewestLog(nodes.home, nodes.system.world.nodes);
    client.recordExistingValues(log === undefined ? [] : replayValues(log));
    const existingKeysNote =
      this.#folder === null ? '' : `, with ${pluralize(client.keys.size, 'key')} in ${this.#folder.path}`;
    terminal.note(`the cluster is ready: ${nodes.members().latest.join(', ')}${existingKeysNote}`);

    result.firstMainIndex = client.trial.clients.invoked;
    result.mainBeganAt = clock.now();
    await this.#runCommands(context);
    this.#ending.signal.throwIfAborted();
    result.mainEndedAt = clock.now();

    terminal.note('healing, reading the keys back, and judging');
    await faults.heal();
    result.healedAt = clock.now();
    if (!(await this.#awaitService(context))) return;
    result.recoveredAfterNs = clock.now() - result.healedAt;
    function* readBack(): Coroutine {
      result.finalReads = yield* runFinalReads(client.trial, nodes.members().latest);
    }
    await new Promise<void>((done) => runCoroutine(readBack(), done));
  }

  #checkFolder(): void {
    const { bugs } = this.#spec;
    const earlier = this.#folder?.list('bugs').filter((bug) => !bugs.includes(bug)) ?? [];
    if (earlier.length > 0)
      this.#terminal.problem(
        `this cluster once ran with the bug ${joinWithAnd(earlier)}, which may have damaged its data`,
      );
    this.#folder?.add('bugs', bugs);
    const { latest } = this.#nodes.members();
    const lost = latest.filter((node) => this.#nodes.lostNodes.lost.has(node));
    if (2 * lost.length >= latest.length)
      throw new InputError(`the files of ${joinWithAnd(lost)} are missing or damaged, which leaves no majority`);
    for (const node of lost) this.#terminal.problem(describeLostNode(node));
  }

  /** Starts the members that are down, until a write succeeds. Former members are started only if that takes long. */
  async #awaitService({ nodes, client }: ReplContext): Promise<boolean> {
    // Counting tries instead of time keeps a suspended or starved process from blaming the cluster.
    for (let tries = 0; tries * CONNECT_TIMEOUT_MS < this.#spec.recoveryMs; tries++) {
      const { latest, needed: withFormerMembers } = nodes.members();
      await nodes.start(tries < 2 ? latest : withFormerMembers);
      const isServed = await client.connect(CONNECT_TIMEOUT_MS * MS);
      this.#ending.signal.throwIfAborted();
      if (isServed) return true;
    }
    return false;
  }

  async #runCommands(context: ReplContext): Promise<void> {
    const { nodes, client, terminal } = context;
    const { clients } = client.trial;
    for await (const line of terminal.lines((partialLine) =>
      completeLine(partialLine, nodes.known, [...client.keys]),
    )) {
      if (this.#ending.signal.aborted) return;
      try {
        const command = parseCommand(line);
        if (command === null) continue;
        if (command.name === 'quit') return;
        const before = clients.invoked;
        await executeCommand(command, context);
        if (clients.invoked > before) this.#performed.push([0, this.#performed.length]);
        if (command.name !== 'help') this.#typed?.push(line.trim());
        if ((this.#typed?.join().length ?? 0) > TYPED_CHARS_MAX) this.#typed = null;
      } catch (error) {
        if (!(error instanceof InputError)) throw error;
        terminal.problem(error.message);
      }
    }
  }

  #withAnnouncements(observer: SystemObserver): SystemObserver {
    const describeEvent = createEventDescriber();
    return {
      ...observer,
      nodeEvent: (event) => {
        observer.nodeEvent(event);
        if (this.#ending.signal.aborted) return;
        if (event.kind === 'status' && (event.term ?? 0) > 0) this.#nodes.markStarted(event.node);
        const announcement = describeEvent(event);
        if (announcement !== null) this.#terminal.note(`[${(event.at / 1e9).toFixed(2)} s] ${announcement}`);
      },
      failure: (reason, detail) => {
        // SIGKILL is no crash: the user may kill a node from another terminal, and no replica does that to itself.
        const { node, signal } = parseFailureDetail(detail);
        if (node === undefined || signal !== 'SIGKILL') observer.failure(reason, detail);
      },
    };
  }
}

/**
 * The trial's side of one hosted node: its clock, disk fault and status, which outlast a restart, and the connections
 * to its process.
 */

import { because } from '../../../history/reasons/reason.ts';
import type { HostedStatus, NodeStart } from '../../hosted-node.ts';
import { buildNodeEvent } from '../../node-event.ts';
import type { ClockSetting, Evidence, HostDiskFault, NodeState } from '../../world.ts';
import type { NodeCommand } from '../node-commands.ts';
import type { Site } from '../site.ts';
import { ownProgram } from '../supervisor/child.ts';
import { howItEnded, lastWords } from '../supervisor/last-words.ts';
import { ClientConnection } from './client-connection.ts';
import type { FromNode, NodeConfig, NodeSetting, ToNode } from './control.ts';
import { adjustClock, readClock, TRUE_CLOCK } from './node-clock.ts';

/** How long a node may take to acknowledge a setting. */
const ACKNOWLEDGE_TIMEOUT_MS = 10_000;

/** One run of the process, from start to exit. */
interface Run {
  send?: (message: ToNode) => void;
  /** The disk was full at some point in this run; the process may notice only later. */
  diskWasFull: boolean;
  halt: Extract<FromNode, { type: 'halt' }> | null;
}

export class NodeChannel {
  readonly client: ClientConnection;
  /** The last reported status; null before the first. */
  status: HostedStatus | null = null;
  readonly #site: Site;
  readonly #settings: Omit<NodeStart, 'firstStart'>;
  readonly #acknowledgements = new Map<number, (evidence: Evidence | null) => void>();
  #run: Run | null = null;
  #starts = 0;
  #hasReported = false;
  #clock = TRUE_CLOCK;
  #diskFault: HostDiskFault = { disk: 'healthy' };
  #messages = 0;

  constructor(settings: Omit<NodeStart, 'firstStart'>, site: Site) {
    this.#settings = settings;
    this.#site = site;
    this.client = new ClientConnection(settings.id, site.token);
  }

  /** The command for the node's next start. */
  command(program: string, directory: string): NodeCommand {
    const { network, addresses, nodes, origin, seed, token } = this.#site;
    const { id } = this.#settings;
    const config: NodeConfig = {
      settings: { ...this.#settings, firstStart: !this.#hasReported },
      nodes,
      seed,
      starts: this.#starts++,
      directory,
      networkPort: addresses.relayPort,
      token,
      origin,
      clock: this.#clock,
      diskFault: this.#diskFault,
    };
    const run: Run = { diskWasFull: this.#diskFault.disk === 'full', halt: null };
    this.#run = run;
    return {
      command: ownProgram(program, config),
      directory: process.cwd(),
      channel: (send) => {
        run.send = send;
        return (message: FromNode) => this.#heard(run, message);
      },
      ended: () => {
        this.#run = null;
        this.client.close(`${id} ended`);
        network.tell({ type: 'node-port', node: id, port: null });
        for (const acknowledge of [...this.#acknowledgements.values()]) acknowledge(null);
      },
      explain: (end, damaged) => {
        const { halt, diskWasFull } = run;
        const expected =
          halt !== null && (damaged || halt.code === 'removed' || (halt.code === 'disk-full' && diskWasFull));
        const cause = halt?.reason ?? lastWords(end.output);
        const reason = because(expected ? 'node-halted' : 'node-exited', { node: id, name: howItEnded(end), cause });
        return { reason, expected, halt };
      },
    };
  }

  /**
   * Skews the clock, or resets it for null: immediately if the process is running, otherwise when it next starts or
   * resumes.
   */
  setClock(setting: ClockSetting | null, state: NodeState, done: (evidence: Evidence) => void): void {
    const { clock, observer } = this.#site;
    const piece = setting === null ? TRUE_CLOCK : adjustClock(this.#clock, clock.now(), setting);
    this.#clock = piece;
    this.#tell({ type: 'clock', piece }, state, (answer) => {
      const now = clock.now();
      const aheadNs = readClock(piece, now) - now;
      const evidence = answer ?? { acknowledged: false, state, aheadNs, ratePpm: piece.ratePpm };
      observer.nodeEvent(buildNodeEvent(now, this.#settings.id, 'clock', evidence, this.status));
      done(evidence);
    });
  }

  setDisk(fault: HostDiskFault, state: NodeState, done: (evidence: Evidence) => void): void {
    this.#diskFault = fault;
    if (this.#run !== null && fault.disk === 'full') this.#run.diskWasFull = true;
    this.#tell({ type: 'disk', fault }, state, (answer) => done(answer ?? { ...fault, acknowledged: false, state }));
  }

  #heard(run: Run, message: FromNode): void {
    const { id } = this.#settings;
    if (message.type === 'halt') run.halt = message;
    else if (run !== this.#run) return;
    else if (message.type === 'ack') this.#acknowledgements.get(message.id)?.(message.evidence);
    else if (message.type === 'listening') {
      this.#site.network.tell({ type: 'node-port', node: id, port: message.port });
      this.client.open(message.port);
    } else {
      this.status = message.status;
      this.#hasReported ||= message.changed;
      const { leader = null, firstIndex = null, lastIndex = null, voters, learners = [] } = message.status;
      const detail = { leader, firstIndex, lastIndex, voters, learners };
      this.#site.observer.nodeEvent(buildNodeEvent(message.at, id, 'status', detail, this.status));
    }
  }

  /**
   * Calls `done` exactly once: with the reply, or with null if the node is down, silent or paused (it reads the setting
   * later).
   */
  #tell(setting: NodeSetting, state: NodeState, done: (answer: Evidence | null) => void): void {
    const id = ++this.#messages;
    this.#run?.send?.({ ...setting, id });
    const finish = (answer: Evidence | null): void => {
      clearTimeout(timer);
      if (this.#acknowledgements.delete(id)) done(answer);
    };
    const timer = setTimeout(finish, this.#run === null || state === 'paused' ? 0 : ACKNOWLEDGE_TIMEOUT_MS, null);
    this.#acknowledgements.set(id, finish);
  }
}

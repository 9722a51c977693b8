/**
 * The trial's side of one hosted node, which is a process that runs node-run.ts and does all its I/O through Ordeal's
 * `Host`. It builds the command for each start, exchanges IPC messages with the process, and keeps what outlasts a
 * restart: the node's clock, disk fault and last status.
 */

import { because } from '../../../history/reasons/reason.ts';
import type { HostedStatus, NodeStart } from '../../hosted-node.ts';
import { buildNodeEvent } from '../../node-event.ts';
import type { ClockSetting, Evidence, HostDiskFault, NodeState } from '../../world.ts';
import type { NodeCommand } from '../node-commands.ts';
import { describeExit, findExitCauseLine } from '../supervisor/exit-output.ts';
import { buildOrdealCommand } from '../supervisor/node-process.ts';
import type { Testbed } from '../testbed.ts';
import { ClientConnection } from './client-connection.ts';
import type { FromNode, NodeConfig, NodeSetting, ToNode } from './control.ts';
import { adjustClock, readClock, TRUE_CLOCK } from './node-clock.ts';

/** How long a node may take to acknowledge a setting. */
const ACKNOWLEDGE_TIMEOUT_MS = 10_000;

/** One run of the process, from start to exit. */
interface HostedIncarnation {
  send?: (message: ToNode) => void;
  /** The disk was full at some point in this run; the process may notice only later. */
  diskWasFull: boolean;
  halt: Extract<FromNode, { type: 'halt' }> | null;
}

export class NodeChannel {
  readonly client: ClientConnection;
  /** The last reported status; null before the first. */
  status: HostedStatus | null = null;
  readonly #testbed: Testbed;
  readonly #settings: Omit<NodeStart, 'firstStart'>;
  readonly #acknowledgements = new Map<number, (evidence: Evidence | null) => void>();
  #incarnation: HostedIncarnation | null = null;
  #starts = 0;
  #hasReported = false;
  #clock = TRUE_CLOCK;
  #diskFault: HostDiskFault = { disk: 'healthy' };
  #lastMessageId = 0;

  constructor(settings: Omit<NodeStart, 'firstStart'>, testbed: Testbed) {
    this.#settings = settings;
    this.#testbed = testbed;
    this.client = new ClientConnection(settings.id, testbed.token);
  }

  /** The command for the node's next start. */
  command(program: string, directory: string): NodeCommand {
    const { network, addresses, nodes, origin, seed, token } = this.#testbed;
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
    const incarnation: HostedIncarnation = { diskWasFull: this.#diskFault.disk === 'full', halt: null };
    this.#incarnation = incarnation;
    return {
      command: buildOrdealCommand(program, config),
      directory: process.cwd(),
      channel: (send) => {
        incarnation.send = send;
        return (message: FromNode) => this.#onMessage(incarnation, message);
      },
      ended: () => {
        this.#incarnation = null;
        this.client.close(`${id} ended`);
        network.send({ type: 'node-port', node: id, port: null });
        for (const acknowledge of [...this.#acknowledgements.values()]) acknowledge(null);
      },
      explain: (end, damaged) => {
        const { halt, diskWasFull } = incarnation;
        // An exit is no crash if the node halted deliberately, and a fault gave it cause: damaged files, its removal,
        // or a full disk.
        const expected =
          halt !== null && (damaged || halt.code === 'removed' || (halt.code === 'disk-full' && diskWasFull));
        const cause = halt?.reason ?? findExitCauseLine(end.output);
        const reason = because(expected ? 'node-halted' : 'node-exited', { node: id, name: describeExit(end), cause });
        // A node that halts states its error, so its output does not count.
        const data = { ...reason.data, ...(halt && { error: halt.reason, frame: '', message: halt.reason }) };
        return { reason: { ...reason, data }, expected, halt };
      },
    };
  }

  /**
   * Skews the clock, or resets it for null: immediately if the process is running, otherwise when it next starts or
   * resumes.
   */
  setClock(setting: ClockSetting | null, state: NodeState, done: (evidence: Evidence) => void): void {
    const { clock, observer } = this.#testbed;
    const piece = setting === null ? TRUE_CLOCK : adjustClock(this.#clock, clock.now(), setting);
    this.#clock = piece;
    this.#sendSetting({ type: 'clock', piece }, state, (answer) => {
      const now = clock.now();
      const aheadNs = readClock(piece, now) - now;
      const evidence = answer ?? { acknowledged: false, state, aheadNs, ratePpm: piece.ratePpm };
      observer.nodeEvent(buildNodeEvent(now, this.#settings.id, 'clock', evidence, this.status));
      done(evidence);
    });
  }

  setDisk(fault: HostDiskFault, state: NodeState, done: (evidence: Evidence) => void): void {
    this.#diskFault = fault;
    if (this.#incarnation !== null && fault.disk === 'full') this.#incarnation.diskWasFull = true;
    this.#sendSetting({ type: 'disk', fault }, state, (answer) =>
      done(answer ?? { ...fault, acknowledged: false, state }),
    );
  }

  #onMessage(incarnation: HostedIncarnation, message: FromNode): void {
    const { id } = this.#settings;
    if (message.type === 'halt') incarnation.halt = message;
    else if (incarnation !== this.#incarnation) return;
    else if (message.type === 'ack') this.#acknowledgements.get(message.id)?.(message.evidence);
    else if (message.type === 'listening') {
      this.#testbed.network.send({ type: 'node-port', node: id, port: message.port });
      this.client.open(message.port);
    } else {
      this.status = message.status;
      this.#hasReported ||= message.changed;
      const { leader = null, firstIndex = null, lastIndex = null, voters, learners = [] } = message.status;
      const detail = { leader, firstIndex, lastIndex, voters, learners };
      this.#testbed.observer.nodeEvent(buildNodeEvent(message.at, id, 'status', detail, this.status));
    }
  }

  /**
   * Calls `done` exactly once: with the reply, or with null if the node is down, silent or paused (it reads the setting
   * later).
   */
  #sendSetting(setting: NodeSetting, state: NodeState, done: (answer: Evidence | null) => void): void {
    const id = ++this.#lastMessageId;
    this.#incarnation?.send?.({ ...setting, id });
    const finish = (answer: Evidence | null): void => {
      clearTimeout(timer);
      if (this.#acknowledgements.delete(id)) done(answer);
    };
    const timer = setTimeout(
      finish,
      this.#incarnation === null || state === 'paused' ? 0 : ACKNOWLEDGE_TIMEOUT_MS,
      null,
    );
    this.#acknowledgements.set(id, finish);
  }
}

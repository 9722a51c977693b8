/**
 * One node process: a listener for clients and for frames from other nodes, connections to the network process, and a
 * replica on a Host. It exits when the trial process exits, when the replica halts, and on any exception: a faulty
 * replica must not keep running.
 */

import net from 'node:net';
import type { HaltCode, Host } from '../../host.ts';
import type { HostedNode, HostedStatus, NodeProtocol, NodeStart } from '../../hosted-node.ts';
import type { Evidence, NodeId } from '../../world.ts';
import type { FrameWriter } from '../network/messages/frames.ts';
import { serveConnection } from '../network/messages/incoming.ts';
import { Peer } from '../network/messages/peers.ts';
import { describeSlowSync, describeStall, watchForStalls } from '../stall-watch.ts';
import { createTrialClock } from '../trial-clock.ts';
import type { FromNode, NodeConfig, ToNode } from './control.ts';
import { readClock } from './node-clock.ts';
import { NodeDisk } from './node-disk.ts';
import { ProcessHost } from './node-host.ts';

const STATUS_POLL_MS = 100;
/** How long a halting node tries to send its last messages and to report the reason. */
const HALT_TIMEOUT_MS = 500;

export const CRASH_EXIT_CODE = 19;
export const HALT_EXIT_CODES: { readonly [code in HaltCode]: number } = {
  corrupt: 20,
  'disk-full': 21,
  removed: 22,
  unsupported: 23,
};

function sendToTrial(message: FromNode, onSent?: () => void): void {
  if (process.connected) process.send?.(message, undefined, {}, () => onSent?.());
  else onSent?.();
}

/** Runs until the process ends. */
export function runNode<P extends NodeProtocol>(
  config: NodeConfig<P>,
  create: (host: Host<P>, settings: P['settings'] & NodeStart) => HostedNode<P>,
): void {
  const { id } = config.settings;
  process.on('uncaughtException', (error) => {
    // The error message goes on the last line, which is the one the trial reports.
    process.stderr.write(`${error.stack}\ncrashed: ${error.message.replaceAll('\n', ' | ')}\n`);
    process.exit(CRASH_EXIT_CODE);
  });
  process.on('disconnect', () => process.exit(0));
  // Ctrl-C reaches every process on the terminal, but only the trial may stop a node.
  for (const signal of ['SIGINT', 'SIGTERM'] as const) process.on(signal, () => {});
  if (!process.connected) process.exit(0);
  process.stdout.on('error', () => process.exit(1));

  const trialNow = createTrialClock(config.origin).now;
  const clients = new Map<number, FrameWriter>();
  const peers = new Map<NodeId, Peer>();
  let lastReported: HostedStatus | null = null;

  const onDiskError = ({ code, message }: NodeJS.ErrnoException): void => {
    const reason = `the disk failed (${code ?? 'unknown'}): ${message}`;
    host.log('error', `halts (disk-full): ${reason}`);
    host.halt('disk-full', reason);
  };
  const disk = new NodeDisk(config.directory, config.diskFault, onDiskError, (ms) =>
    host.log('warn', describeSlowSync(ms)),
  );
  const host = new ProcessHost({ id, seed: config.seed, starts: config.starts, clock: config.clock }, disk, {
    trialNow,
    sendToPeer: (to, text) => peers.get(to)?.send(text),
    respond: (connection, response) => clients.get(connection)?.write(JSON.stringify(response)),
    statusChanged: (status) => {
      lastReported = status;
      sendToTrial({ type: 'status', at: trialNow(), changed: true, status });
    },
    halted: (code, reason) => {
      disk.stop();
      const end = (): void => process.exit(HALT_EXIT_CODES[code]);
      // The last messages matter: with them, a removed leader answers the operator and hands over to its successor.
      const flushed = Promise.all([...peers.values(), ...clients.values()].map((output) => output.flush()));
      sendToTrial({ type: 'halt', code, reason }, () => void flushed.then(end));
      setTimeout(end, HALT_TIMEOUT_MS);
    },
  });

  let replica: HostedNode<P>;
  try {
    replica = create(host, config.settings);
  } catch (error) {
    // File system errors carry `syscall`; any other exception is a bug in the replica.
    const problem = error as NodeJS.ErrnoException;
    if (problem.syscall === undefined) throw error;
    onDiskError(problem);
    return;
  }

  const listener = net.createServer({ noDelay: true });
  let connections = 0;
  listener.on('connection', (socket) => {
    const connection = ++connections;
    serveConnection(socket, id, config.token, {
      onFrame: (from, frame) => host.stopped || replica.onFrame(from, frame),
      onRequest: (request) => host.stopped || replica.onRequest(connection, request),
      onClient: (writer) => clients.set(connection, writer),
      onClosed: (problem) => {
        clients.delete(connection);
        if (problem !== null) host.log('warn', `closed connection ${connection}: ${problem}`);
      },
    });
  });
  listener.on('error', (error) => {
    throw new Error(`${id} can't listen on 127.0.0.1: ${error.message}`);
  });
  listener.listen(0, '127.0.0.1', () => {
    if (host.stopped) return;
    for (const peer of config.nodes)
      if (peer !== id) peers.set(peer, new Peer(id, peer, config.networkPort, config.token));
    sendToTrial({ type: 'listening', port: (listener.address() as net.AddressInfo).port });
  });

  watchForStalls((ms) => host.log('warn', describeStall(ms)));

  setInterval(() => {
    if (host.stopped) return;
    const status = replica.status();
    if (lastReported !== null && isSameStatus(lastReported, status)) return;
    lastReported = status;
    sendToTrial({ type: 'status', at: trialNow(), changed: false, status });
  }, STATUS_POLL_MS);

  process.on('message', (message: ToNode) => {
    const acknowledge = (evidence: Evidence): void => sendToTrial({ type: 'ack', id: message.id, evidence });
    if (message.type === 'clock') {
      host.setClock(message.piece);
      const at = trialNow();
      const reading = readClock(message.piece, at);
      acknowledge({ trialNs: at, nodeNs: reading, aheadNs: reading - at, ratePpm: message.piece.ratePpm });
    } else {
      disk.setFault(message.fault);
      disk.probe((result) => acknowledge({ ...message.fault, probe: result }));
    }
  });
}

function isSameStatus(a: HostedStatus, b: HostedStatus): boolean {
  return (
    a.commitIndex === b.commitIndex &&
    a.appliedIndex === b.appliedIndex &&
    a.lastIndex === b.lastIndex &&
    a.firstIndex === b.firstIndex &&
    a.term === b.term &&
    a.role === b.role &&
    a.leader === b.leader
  );
}

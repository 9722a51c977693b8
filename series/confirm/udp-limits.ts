/**
 * Says when UDP keeps Ordeal from trying a simulated trial on real processes by itself. Datagrams that the simulator
 * dropped would reach real sockets there, and nodes that exchange datagrams would fail behind the TCP proxies.
 * Namespaces carry datagrams, and let none leave the trial.
 */

import type { CompleteSpec } from '../../trial/spec/schema.ts';
import type { TrialSummary } from '../summary.ts';

export const formatProcessFlags = ({ peerDatagrams }: TrialSummary): string =>
  `--world processes${peerDatagrams ? ' --network namespaces' : ''}`;

/** Null if a trial with these simulated runs can be tried there. */
export const whyNotOnProcesses = ({ network }: CompleteSpec, runs: readonly TrialSummary[]): string | null =>
  network === 'namespaces' ? null : (runs.map(findObstacle).find(Boolean) ?? null);

function findObstacle(trial: TrialSummary): string | null {
  const advice = `try it yourself with ${formatProcessFlags(trial)}`;
  // A trial that ended early has no counts, but may name the datagram.
  if (trial.droppedDatagrams || trial.reasons.some(({ data }) => data.name === 'udp'))
    return `they would really send the datagrams that the simulator dropped; if that is safe, ${advice}`;
  return trial.peerDatagrams ? `the nodes exchange UDP, which Ordeal's proxies do not carry; ${advice}` : null;
}

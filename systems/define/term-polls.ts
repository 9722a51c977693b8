/**
 * Selects the polls that the check of terms needs (trial/verdict/term-regression.ts). It stays silent until a node
 * shows a lower term than it has led in. In the simulator, each report and each reading of the clock takes virtual
 * time, and would change the traces of stored trials.
 */

import { MS } from '../../history/time-units.ts';
import type { Clock, NodeId } from '../../world/world.ts';
import type { TermPoll } from '../running-system.ts';

interface Answer extends Omit<TermPoll, 'at' | 'durationNs'> {
  /** By `Date.now()`. */
  readonly askedAtMs: number;
}

export function createTermPollFilter(clock: Clock, report: (poll: TermPoll) => void): (answer: Answer) => void {
  const lastAsLeader = new Map<NodeId, Answer>();
  const watchedNodes = new Set<NodeId>();
  const forward = ({ askedAtMs, ...state }: Answer): void =>
    report({ ...state, at: clock.now(), durationNs: (Date.now() - askedAtMs + 1) * MS });
  return (answer) => {
    const { node, role, term } = answer;
    const led = lastAsLeader.get(node);
    if (!watchedNodes.has(node) && led !== undefined && term > 0 && term < led.term) {
      watchedNodes.add(node);
      forward(led);
    }
    if (watchedNodes.has(node)) forward(answer);
    else if (role === 'leader' && term > 0) lastAsLeader.set(node, answer);
  };
}

/** Builds the tables that the REPL commands `status` and `log` print. */

import { formatNodeSet } from '../../nemesis/targets/voters.ts';
import { truncate } from '../../reports/wording.ts';
import { type LoggedCommand, type RecoveredLog, readLog } from '../../systems/raft/stored-log.ts';
import type { NodeId } from '../../world/world.ts';
import { InputError } from '../input-error.ts';
import type { ReplNodes } from './nodes.ts';
import { formatToken } from './tokens.ts';

export function buildStatusRows(nodes: ReplNodes): string[][] {
  const { latest } = nodes.members();
  const rowOf = (node: NodeId): string[] => {
    if (!latest.includes(node)) return [node, 'not a member'];
    if (nodes.lostNodes.lost.has(node)) return [node, 'lost'];
    const status = nodes.status(node);
    if (status === null || !nodes.isInState(node, 'running')) return [node, nodes.system.world.view(node).state];
    return [node, status.role, status.term, status.leader ?? '-', status.lastIndex, status.commitIndex].map(String);
  };
  return [['node', 'state', 'term', 'leader', 'log', 'committed'], ...nodes.known.map(rowOf)];
}

/** Throws InputError. */
export function buildLogRows(nodes: ReplNodes, node: NodeId, count: number): string[][] {
  const log = readLog(nodes.home, node);
  if (log.kind === 'empty') throw new InputError(`${node} has no log`);
  if (log.kind === 'unusable') throw new InputError(`the log of ${node} cannot be read: ${log.reason}`);
  const committed = Math.max(log.hardState.commit, nodes.status(node)?.commitIndex ?? 0);
  const rows = [
    ...(log.base.index > 0 ? [[log.base.index, log.base.term, 'yes', 'snapshot up to here']] : []),
    ...log.entries.map((entry) => [
      entry.index,
      entry.term,
      entry.index <= committed ? 'yes' : 'no',
      describeEntry(entry),
    ]),
  ];
  return [['index', 'term', 'committed', `entry on ${node}`], ...rows.slice(-count).map((row) => row.map(String))];
}

function describeEntry(entry: RecoveredLog['entries'][number]): string {
  if (entry.kind === 'noop') return 'new leader';
  if (entry.kind === 'membership') {
    const { voters, outgoing, learners } = entry.membership;
    const joint = outgoing === null ? '' : `, jointly with ${formatNodeSet(outgoing)}`;
    return `voters ${formatNodeSet(voters)}${joint}${learners.length === 0 ? '' : `, learners ${formatNodeSet(learners)}`}`;
  }
  const logged = entry.data as unknown as LoggedCommand;
  if (logged.op === 'open') return 'new client session';
  const operands = ['f', 'key', 'expected', 'value'].filter((name) => name in logged.command);
  return operands.map((name) => truncate(formatToken(Reflect.get(logged.command, name)), 40)).join(' ');
}

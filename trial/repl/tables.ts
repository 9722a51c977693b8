/** Builds the tables that the REPL commands `status` and `log` print. */

import { formatNodeSet } from '../../nemesis/targets/voters.ts';
import { truncate } from '../../runtime/text.ts';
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
  const committed = commitIndexOf(nodes, node, log);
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

export const LOG_COMPARISON_LEGEND = 't1 = term 1; * = not committed, as far as that node knows';

/** One node's log in a comparison. */
interface LogColumn {
  readonly heading: string;
  /** The last index that the node's snapshot covers, or 0. */
  readonly snapshotIndex: number;
  readonly cellsByIndex: ReadonlyMap<number, string>;
}

/** Several logs side by side, with a row for each of the last `count` indexes. */
export function buildLogComparisonRows(nodes: ReplNodes, compared: readonly NodeId[], count: number): string[][] {
  const columns = compared.map((node) => buildLogColumn(nodes, node));
  const indexes = [...new Set(columns.flatMap(({ cellsByIndex }) => [...cellsByIndex.keys()]))].sort((a, b) => a - b);
  const cellAt = (index: number, { cellsByIndex, snapshotIndex }: LogColumn): string =>
    cellsByIndex.get(index) ?? (index < snapshotIndex ? 'in snapshot' : '-');
  return [
    ['index', ...columns.map(({ heading }) => heading)],
    ...indexes.slice(-count).map((index) => [String(index), ...columns.map((column) => cellAt(index, column))]),
  ];
}

function buildLogColumn(nodes: ReplNodes, node: NodeId): LogColumn {
  const log = readLog(nodes.home, node);
  const cellsByIndex = new Map<number, string>();
  if (log.kind !== 'recovered')
    return { heading: `${node} (${log.kind === 'empty' ? 'no log' : 'unreadable'})`, snapshotIndex: 0, cellsByIndex };
  const committed = commitIndexOf(nodes, node, log);
  if (log.base.index > 0) cellsByIndex.set(log.base.index, `t${log.base.term} snapshot`);
  for (const entry of log.entries)
    cellsByIndex.set(entry.index, `t${entry.term}${entry.index > committed ? '*' : ''} ${describeEntry(entry)}`);
  return { heading: node, snapshotIndex: log.base.index, cellsByIndex };
}

/** The commit index on disk may lag behind the one that the node has reported. */
function commitIndexOf(nodes: ReplNodes, node: NodeId, log: RecoveredLog): number {
  return Math.max(log.hardState.commit, nodes.status(node)?.commitIndex ?? 0);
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

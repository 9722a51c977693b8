/**
 * Validates the Raft state that a user-defined node returns from `status()`. Raft's safety rules would misread a
 * malformed status, and then accuse a correct node or check nothing. Each function returns a message for the user, or
 * null if it finds no mistake.
 */

import { isDeepStrictEqual } from 'node:util';
import type { RaftReport } from '../hosted/node.ts';
import { type ReportedNode, type ReportWithLog, voteOf } from './reported-state.ts';

const ADD_FIRST_INDEX = 'add "firstIndex", the index of log[0]';

/** Checks any node's status. One that shows part of Raft's state must show it all, so that no rule is off unnoticed. */
export function findMistakeInStatus(
  report: RaftReport,
  isRaft: boolean | undefined,
  nodes: readonly string[],
): string | null {
  if (typeof report !== 'object' || report === null || report instanceof Promise)
    return 'it must return an object with a "role", at once';
  if (typeof report.role !== 'string') return `"role" must be a string such as 'leader'; ${describeFields(report)}`;
  if (report.members !== undefined && !Array.isArray(report.members)) return '"members" must be an array of names';
  if (typeof report.term === 'bigint') return `"term" must be a number, not ${report.term}n`;
  if (isRaft === false) return null;
  const hasVote = voteOf(report) !== undefined;
  const hasRaftState =
    hasVote || 'commitIndex' in report || (('log' in report || 'entries' in report) && 'term' in report);
  if (!hasRaftState && !isRaft && !('currentTerm' in report)) return null;
  if (!Number.isSafeInteger(report.term)) return `"term" must be an integer; ${describeFields(report)}`;
  if (!hasRaftState) return null;
  if (hasVote && report.log !== undefined) return findMistakeInFields(report as ReportWithLog, nodes);
  return `Raft's rules need "${hasVote ? 'log' : 'vote'}", too; ${describeFields(report)} (if this is not Raft, put "raft: false" beside "name")`;
}

const describeFields = (report: object): string => `it has the fields ${Object.keys(report).slice(0, 20).join(', ')}`;

function findMistakeInFields(report: ReportWithLog, nodes: readonly string[]): string | null {
  const { log, commitIndex, firstIndex = 1 } = report;
  if (!Array.isArray(log)) return '"log" must be an array of entries';
  if (!Number.isSafeInteger(commitIndex)) return `"commitIndex" must be an integer, not ${commitIndex}`;
  if (!Number.isSafeInteger(firstIndex) || firstIndex < 0) return `"firstIndex" must be 0 or more, not ${firstIndex}`;
  const last = log.at(-1);
  if (log.length > 1 && last !== undefined && !Number.isSafeInteger(last?.term))
    return 'each entry of "log" must have an integer "term"';
  const vote = voteOf(report) ?? null;
  if (vote !== null && !nodes.includes(vote))
    return `"vote" must be a node's name or null, not ${JSON.stringify(vote)}`;
  return null;
}

/** The first status of a new cluster shows how the log is numbered. */
export function findMistakeInNumbering({ log, firstIndex, commitIndex }: ReportWithLog): string | null {
  if (firstIndex === undefined)
    return log.length === 0 ? null : `the log begins with a placeholder: ${ADD_FIRST_INDEX}`;
  if (commitIndex >= firstIndex - 1 && commitIndex < firstIndex + log.length) return null;
  return `a new node has "commitIndex" ${commitIndex} and "firstIndex" ${firstIndex}; they must be the indexes of the last committed entry and of log[0]`;
}

/**
 * Detects a log that was compacted in the last event although the status has no `firstIndex`. `node.view` is the state
 * after that event, and the node's other fields the state before it.
 */
export function findMistakeInCompaction(
  report: ReportWithLog,
  node: ReportedNode,
  previousFirstEntry: unknown,
): string | null {
  const { view } = node;
  // A first entry that was not committed may have been replaced by a leader's.
  const wasCommitted = node.commit > node.baseIndex || view.commit > view.lastIndex;
  if (report.firstIndex !== undefined || !wasCommitted) return null;
  const isShorter = view.lastIndex < node.lastIndex;
  if (!isShorter || (report.log.length > 0 && isDeepStrictEqual(report.log[0], previousFirstEntry))) return null;
  return `the log has lost its first entry, as after a snapshot: ${ADD_FIRST_INDEX}`;
}

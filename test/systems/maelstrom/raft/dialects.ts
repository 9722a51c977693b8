/** The ways in which programs write the same messages of Raft. */

import type { Json } from '../../../../history/operation.ts';
import { draws, pick } from '../../../../runtime/draw.ts';
import type { MessageBody } from '../../../../systems/maelstrom/message.ts';
import type { Packet } from './model.ts';

type Numbering = (index: number) => number | null;
const same = (index: number) => index;
const lower = (index: number) => index - 1;
const higher = (index: number) => index + 1;
const unsigned = (index: number) => Math.max(0, index - 1);
const optional = (index: number) => (index === 0 ? null : index - 1);

/** How the previous index and the commit index are written. */
export const NUMBERINGS = {
  'from 1': [same, same],
  'from 0': [lower, lower],
  'after a placeholder': [higher, higher],
  'after an uncommitted placeholder': [higher, (index) => index && index + 1],
  'from 0, with a count of commits': [lower, same],
  'from 0, with a count of previous entries': [same, lower],
  unsigned: [unsigned, unsigned],
  'unsigned, with a count of commits': [unsigned, same],
  optional: [optional, optional],
  'optional, with a count of commits': [optional, same],
} satisfies Record<string, readonly [Numbering, Numbering]>;

const NAMES = [
  ['append_entries', 'prev_log_index', 'prev_log_term', 'entries', 'leader_commit', 'success'],
  ['AppendEntriesRPC', 'PrevIdx', 'PrevTerm', 'Log', 'CommitIndex', 'Ok'],
  ['append-entry', 'previous-log-index', 'previous-log-term', 'batch', 'leader-commit-index', 'accepted'],
] as const;

const ODDITIES = ['name', 'tuples', 'text', 'second type', 'unused flag', 'empty heartbeats'] as const;

/** With `isOdd`, one thing is written in a way that Ordeal does not know. */
export function drawDialect(seed: number, numbering: keyof typeof NUMBERINGS, isOdd: boolean) {
  const draw = draws(seed, 'dialect');
  const oddity = isOdd ? pick(draw(0), ODDITIES) : null;
  const [type, previous, previousTerm, entries, commit, success] = pick(draw(1), NAMES);
  const renamed = oddity === 'name' && pick(draw(2), [previous, previousTerm, entries, commit, success]);
  const omitsEmpty = pick(draw(3), [false, false, true]);
  const [previousOf, commitOf] = NUMBERINGS[numbering];

  function bodyOf(type: string, term: number, all: Record<string, Json>): MessageBody {
    const kept = Object.entries(all).filter(([, field]) => !omitsEmpty || (field && String(field) !== ''));
    const fields = Object.fromEntries(kept.map(([name, field]) => [name === renamed ? 'x' : name, field]));
    return {
      type,
      ...pick<MessageBody>(draw(4), [{ term, ...fields }, { term, payload: fields }, { args: { term, ...fields } }]),
    };
  }

  return (packet: Packet): MessageBody => {
    const { term } = packet;
    if (packet.kind === 'snapshot') return bodyOf('install_snapshot', term, { last_included_index: packet.log.length });
    if (packet.kind === 'reply') {
      const fields = oddity === 'unused flag' ? { [success]: false, good: packet.ok } : { [success]: packet.ok };
      return bodyOf(`${type}_res`, term, fields);
    }
    const list = packet.entries.map((own): Json => (oddity === 'tuples' ? [7, own] : { term: own, op: 'write' }));
    if (oddity === 'empty heartbeats' && list.length === 0 && packet.previous === 0) return bodyOf(type, term, {});
    return bodyOf(oddity === 'second type' && list.length > 1 ? 'catch_up' : type, term, {
      [previous]: previousOf(packet.previous),
      [previousTerm]: packet.previousTerm,
      [entries]: oddity === 'text' ? JSON.stringify(list) : list,
      [commit]: commitOf(packet.commit),
    });
  };
}

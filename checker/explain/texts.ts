/**
 * Classifies violations of linearizability in strings that grow by append, for explain.ts. A piece is the argument of a
 * put, cas or append. Most strings that were read split into pieces in only one way; the others are ignored here. A
 * contradiction then involves just two or three pieces, however long the strings are. Its proof omits the other pieces,
 * so that the caller can confirm it by trying every order.
 */

import { changesState } from '../../history/operation-names.ts';
import type { Value } from '../porcupine-ts/src/model.ts';
import {
  type CheckedCall,
  type ClassifiedAnomaly,
  classifyAs,
  endOf,
  isBefore,
  type RejectedPartition,
  startOf,
  withPremises,
} from './detection.ts';

interface Piece {
  readonly text: string;
  /** Whether it only ever replaces the text, and is never appended. */
  isReplacement: boolean;
  /** The operations that may have written this piece. */
  readonly writers: CheckedCall[];
}

/** An operation that observed the whole text. */
interface Observation {
  readonly call: CheckedCall;
  readonly text: string;
  readonly pieces: readonly Piece[];
  /**
   * A substring that no operation wrote, or that is impossible at its position; empty if the whole text is accounted
   * for.
   */
  readonly unexplainedText: string;
  /** The operation that began the text; null if the text was never replaced, undefined if that is ambiguous. */
  readonly origin: CheckedCall | null | undefined;
}

interface TextIndex {
  readonly part: RejectedPartition;
  readonly pieceOf: ReadonlyMap<number, Piece>;
  readonly deletes: readonly CheckedCall[];
  /** Sorted by return time. */
  readonly observations: readonly Observation[];
}

export function* findTextAnomalies(part: RejectedPartition): Generator<ClassifiedAnomaly> {
  const index = buildTextIndex(part);
  if (index === null) return;
  const firstObservations = new Map<Piece, Observation>();
  for (const find of [findUnwrittenPiece, findRepeatedPiece, findReorderedPieces, findMissingPiece, findDeletedPiece])
    for (const observation of index.observations) {
      if (part.isOutOfTime()) return;
      const anomaly = find(index, observation, firstObservations);
      if (anomaly !== null) yield anomaly;
    }
  yield* findContradictingReads(index);
}

/** The text that a get or append returned, or that a cas matched; undefined if the operation observed none. */
function textSeenBy({ input, output }: CheckedCall): string | undefined {
  const seen = input.f === 'cas' ? (output === true ? input.expected : undefined) : output;
  if (input.f === 'append') return typeof seen === 'string' ? seen : undefined;
  if (input.f !== 'get' && input.f !== 'cas') return undefined;
  return seen === null ? '' : typeof seen === 'string' ? seen : undefined;
}

function buildTextIndex(part: RejectedPartition): TextIndex | null {
  const pieces = new Map<string, Piece>();
  const pieceOf = new Map<number, Piece>();
  let firstClearedAt = Infinity;
  for (const call of part.calls) {
    const { f, value = null } = call.input;
    if (f === 'txn') return null;
    if (f === 'get' || (f === 'cas' && call.output === false)) continue;
    const isReplacement = f !== 'append';
    if (typeof value !== 'string' || value === '') {
      if (isReplacement) firstClearedAt = Math.min(firstClearedAt, startOf(call));
      continue;
    }
    const piece = pieces.get(value) ?? { text: value, isReplacement, writers: [] };
    piece.isReplacement &&= isReplacement;
    pieces.set(value, piece);
    pieceOf.set(call.id, piece);
    piece.writers.push(call);
  }
  const sorted = [...pieces.keys()].sort();
  // Whether one piece is a prefix of another, like "1" and "12". A text may then split in several ways.
  const havePrefixes = sorted.some((text, at) => sorted[at + 1]?.startsWith(text));
  if (havePrefixes && (part.initial ?? '') !== '') return null;
  const lengths = [...new Set(sorted.map(({ length }) => length))];
  const observations: Observation[] = [];
  for (const call of [...part.calls].sort((a, b) => endOf(a) - endOf(b))) {
    const text = call.return === null ? undefined : textSeenBy(call);
    if (text === undefined) continue;
    if (part.isOutOfTime()) return null;
    const split = (havePrefixes ? findUniqueSplit : splitGreedily)(text, pieces, lengths);
    if (split === null) continue;
    const [first] = split.pieces;
    const mayBeReplaced = firstClearedAt <= endOf(call) || first?.writers.some(({ input }) => input.f !== 'append');
    // If no put, cas or delete can have begun the text, it grew from the initial value.
    const origin = split.unexplainedText !== '' ? undefined : mayBeReplaced ? first && onlyWriter(first) : null;
    observations.push({ call, text, ...split, origin });
  }
  const deletes = part.calls.filter(({ input }) => input.f === 'delete');
  return { part, pieceOf, deletes, observations };
}

/** Null unless the text splits into pieces in exactly one way. */
function findUniqueSplit(
  text: string,
  known: ReadonlyMap<string, Piece>,
  lengths: readonly number[],
): Pick<Observation, 'pieces' | 'unexplainedText'> | null {
  // The last piece of each prefix that can be split; null if several can be last.
  const lastPieces = new Map<number, Piece | null>([[0, null]]);
  for (let at = 0; at < text.length; at++)
    for (const length of lastPieces.has(at) ? lengths : []) {
      const piece = at + length > text.length ? undefined : known.get(text.slice(at, at + length));
      if (piece !== undefined && (at === 0 || !piece.isReplacement))
        lastPieces.set(at + length, lastPieces.has(at + length) ? null : piece);
    }
  const pieces: Piece[] = [];
  for (let end = text.length; end > 0;) {
    const piece = lastPieces.get(end);
    if (!piece) return null;
    pieces.push(piece);
    end -= piece.text.length;
  }
  return { pieces: pieces.reverse(), unexplainedText: '' };
}

/** Splits a text from the left. That is unambiguous only if no piece is a prefix of another. */
function splitGreedily(
  text: string,
  known: ReadonlyMap<string, Piece>,
  lengths: readonly number[],
): Pick<Observation, 'pieces' | 'unexplainedText'> {
  const pieces: Piece[] = [];
  let at = 0;
  const next = (from: number): Piece | undefined => {
    for (const length of lengths) {
      const piece = known.get(text.slice(from, from + length));
      if (piece !== undefined && (from === 0 || !piece.isReplacement)) return piece;
    }
    return undefined;
  };
  for (let piece = next(0); piece !== undefined && at < text.length; piece = next(at)) {
    pieces.push(piece);
    at += piece.text.length;
  }
  let end = at;
  while (end < text.length && (end === at || next(end) === undefined)) end++;
  return { pieces, unexplainedText: text.slice(at, end) };
}

/** Projects operations onto these pieces, removing all other pieces from their inputs and results. */
function projectOntoPieces(
  { pieceOf, part }: TextIndex,
  observations: readonly Observation[],
  pieces: readonly Piece[],
  calls: readonly CheckedCall[],
): CheckedCall[] {
  const projectText = (observation: Observation): Value =>
    observation.pieces.flatMap((piece) => (pieces.includes(piece) ? [piece.text] : [])).join('') +
      observation.unexplainedText || part.initial;
  return [...new Set([...calls, ...observations.map(({ call }) => call)])].map((call) => {
    const { key = null } = call.input;
    const piece = pieceOf.get(call.id);
    const observation = observations.find((other) => other.call === call);
    if (piece === undefined || !pieces.includes(piece))
      return {
        ...call,
        input: { f: 'get', key },
        output: observation === undefined ? undefined : projectText(observation),
      };
    const isReplacement = call.input.f !== 'append';
    if (observation !== undefined && isReplacement)
      return { ...call, input: { f: 'cas', key, expected: projectText(observation), value: piece.text }, output: true };
    const input = { f: isReplacement ? 'put' : 'append', key, value: piece.text };
    // Avoid null, which would mean that the append did not return the text.
    return { ...call, input, output: observation === undefined ? undefined : (projectText(observation) ?? '') };
  });
}

/**
 * Finds a piece whose writer is missing, failed or began too late. Also finds an append whose result does not end with
 * its own piece.
 */
function findUnwrittenPiece(index: TextIndex, observation: Observation): ClassifiedAnomaly | null {
  const { call, unexplainedText, pieces } = observation;
  const read = call.id;
  const proof = projectOntoPieces(index, [observation], [], []);
  if (unexplainedText !== '') {
    const failed = index.part.recorded.find((operation) => {
      if (!changesState(operation.f)) return false;
      const text = operation.f === 'cas' && Array.isArray(operation.value) ? operation.value[1] : operation.value;
      const hasFailed = operation.outcome === 'fail' || (operation.f === 'cas' && operation.result === false);
      return hasFailed && typeof text === 'string' && text !== '' && unexplainedText.startsWith(text);
    });
    if (failed === undefined) return classifyAs('never-appended', { read }, { piece: unexplainedText }, proof);
    const kind = failed.invokedAt > endOf(call) ? 'from-the-future' : 'failed-write-read';
    return classifyAs(kind, { read, write: failed.index }, { piece: unexplainedText }, proof);
  }
  const later = pieces.find(({ writers }) => writers.every((operation) => startOf(operation) > endOf(call)));
  const [writer] = later?.writers ?? [];
  if (later !== undefined && writer !== undefined)
    return classifyAs(
      'from-the-future',
      { read, write: writer.id },
      { piece: later.text },
      projectOntoPieces(index, [observation], [later], [writer]),
    );
  const appended = call.input.f === 'append' ? index.pieceOf.get(read) : undefined;
  if (appended === undefined || pieces.at(-1) === appended) return null;
  return classifyAs(
    'internal-inconsistency',
    { read },
    { piece: appended.text },
    projectOntoPieces(index, [observation], [appended], []),
  );
}

/** Finds a piece that occurs more often than it was appended, or both before and after the text was replaced. */
function findRepeatedPiece(
  index: TextIndex,
  observation: Observation,
  firstObservations: Map<Piece, Observation>,
): ClassifiedAnomaly | null {
  const seen = new Map<Piece, number>();
  for (const piece of observation.pieces) {
    const times = (seen.get(piece) ?? 0) + 1;
    seen.set(piece, times);
    const [writer] = piece.writers;
    if (piece.isReplacement || writer === undefined) continue;
    const facts = { piece: piece.text, times };
    const roles = { read: observation.call.id, other: writer.id };
    if (times > piece.writers.length)
      return classifyAs(
        'appended-twice',
        roles,
        facts,
        projectOntoPieces(index, [observation], [piece], piece.writers),
      );
    const first = firstObservations.get(piece);
    if (first === undefined && observation.origin !== undefined) firstObservations.set(piece, observation);
    if (
      first === undefined ||
      observation.origin === undefined ||
      first.origin === observation.origin ||
      piece.writers.length > 1
    )
      continue;
    if (first.pieces[0] === observation.pieces[0]) continue;
    const puts = [first.origin, observation.origin].flatMap((put) => put ?? []);
    const originPieces = puts.flatMap(({ id }) => index.pieceOf.get(id) ?? []);
    const proof = projectOntoPieces(index, [first, observation], [piece, ...originPieces], [...puts, writer]);
    return withPremises(classifyAs('appended-twice', roles, facts, proof), [first.call]);
  }
  return null;
}

const onlyWriter = ({ writers }: Piece): CheckedCall | undefined => (writers.length === 1 ? writers[0] : undefined);

function findReorderedPieces(index: TextIndex, observation: Observation): ClassifiedAnomaly | null {
  let earliest: { readonly piece: Piece; readonly writer: CheckedCall } | null = null;
  for (const piece of [...observation.pieces].reverse()) {
    const writer = onlyWriter(piece);
    if (writer === undefined) continue;
    if (earliest !== null && isBefore(earliest.writer, writer))
      return classifyAs(
        'append-out-of-order',
        { read: observation.call.id, other: earliest.writer.id, by: writer.id },
        {},
        projectOntoPieces(index, [observation], [piece, earliest.piece], [earliest.writer, writer]),
      );
    if (earliest === null || endOf(writer) < endOf(earliest.writer)) earliest = { piece, writer };
  }
  return null;
}

/**
 * Finds a piece that a read lacks, although it was written after the last replacement and acknowledged before the read.
 */
function findMissingPiece(index: TextIndex, observation: Observation): ClassifiedAnomaly | null {
  const { call, origin, pieces } = observation;
  if (origin === undefined) return null;
  const originPieces = origin === null ? [] : [index.pieceOf.get(origin.id) as Piece];
  const present = new Set(pieces);
  for (const [id, piece] of index.pieceOf) {
    const writer = onlyWriter(piece);
    if (writer?.id !== id || present.has(piece) || !isBefore(writer, call)) continue;
    if (writer.input.f === 'cas' && writer.output !== true) continue;
    if (origin !== null && !isBefore(origin, writer)) continue;
    const proof = projectOntoPieces(
      index,
      [observation],
      [piece, ...originPieces],
      [...(origin === null ? [] : [origin]), writer],
    );
    const later = index.observations.filter((other) => other !== observation && endOf(other.call) > startOf(call));
    const isReadLater = later.some((other) => other.pieces.includes(piece));
    const hasLaterPiece = pieces.some(
      (other) =>
        writer !== undefined && onlyWriter(other) !== undefined && isBefore(writer, onlyWriter(other) as CheckedCall),
    );
    // An append is lost, and not just late, if no later read has it, although the text has a later append or was read
    // again.
    const isLost =
      !isReadLater &&
      !piece.isReplacement &&
      (hasLaterPiece || later.some((other) => isBefore(call, other.call) && other.origin === origin));
    const facts = { piece: piece.text, staleByNs: startOf(call) - endOf(writer) };
    if (isLost) return classifyAs('lost-update', { read: call.id, lost: id }, facts, proof);
    if (observation.text === '' && !isReadLater)
      return classifyAs('nil-after-write', { read: call.id, write: id }, facts, proof);
    return classifyAs('stale-read', { read: call.id, overwrittenBy: id }, facts, proof);
  }
  return null;
}

/** Finds a text that begins with a piece that had been deleted before the read. */
function findDeletedPiece(index: TextIndex, observation: Observation): ClassifiedAnomaly | null {
  const { call, pieces } = observation;
  const writer = pieces[0] && onlyWriter(pieces[0]);
  const deletion =
    writer && index.deletes.find((candidate) => isBefore(writer, candidate) && isBefore(candidate, call));
  if (writer === undefined || deletion === undefined) return null;
  const proof = [...projectOntoPieces(index, [observation], pieces.slice(0, 1), [writer]), deletion];
  const facts = { staleByNs: startOf(call) - endOf(deletion) };
  return classifyAs('stale-read', { read: call.id, overwrittenBy: deletion.id }, facts, proof);
}

/**
 * For two reads after the same replacement, one text must be a prefix of the other, and the shorter must not be read
 * after the longer.
 */
function* findContradictingReads(index: TextIndex): Generator<ClassifiedAnomaly> {
  const longest = new Map<CheckedCall | null, Observation>();
  for (const observation of index.observations) {
    const { origin, call, text } = observation;
    if (origin === undefined || index.part.isOutOfTime()) continue;
    const other = longest.get(origin);
    if (other === undefined || text.startsWith(other.text)) {
      longest.set(origin, observation);
      continue;
    }
    const isOlder = other.text.startsWith(text);
    if (isOlder && !isBefore(other.call, call)) continue;
    const at = other.pieces.findIndex((piece, i) => piece !== observation.pieces[i]);
    const differing = [other.pieces[at], observation.pieces[at]].flatMap((piece) => piece ?? []);
    const originPieces = origin === null ? [] : [index.pieceOf.get(origin.id) as Piece];
    const writers = [...differing, ...originPieces].flatMap((piece) => piece.writers);
    const proof = projectOntoPieces(index, [other, observation], [...differing, ...originPieces], writers);
    yield isOlder
      ? classifyAs(
          'newer-then-older',
          { read: call.id, newer: other.call.id },
          { piece: differing[0]?.text ?? '' },
          proof,
        )
      : classifyAs('contradicting-reads', { read: call.id, other: other.call.id }, {}, proof);
  }
}

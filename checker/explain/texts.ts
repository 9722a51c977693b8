/**
 * Strings that grow by append. Most strings that were read split into written pieces in only one way; the others are
 * ignored here. A contradiction then involves just two or three pieces, however long the strings are, and its proof
 * omits the other pieces.
 */

import type { Value } from '../porcupine-ts/src/model.ts';
import { type Call, endOf, type Found, found, isBefore, type Part, withPremises } from './part.ts';

interface Piece {
  readonly text: string;
  /** Whether it only ever replaces the text, and is never appended. */
  isWhole: boolean;
  /** The operations that may have written this piece. */
  readonly writers: Call[];
}

/** An operation that observed the whole text. */
interface Sight {
  readonly call: Call;
  readonly text: string;
  readonly pieces: readonly Piece[];
  /**
   * A substring that no operation wrote, or that is impossible at its position; empty if the whole text is accounted
   * for.
   */
  readonly foreign: string;
  /** The operation that began the text; null if the text was never replaced, undefined if that is ambiguous. */
  readonly since: Call | null | undefined;
}

interface Texts {
  readonly part: Part;
  readonly pieceOf: ReadonlyMap<number, Piece>;
  readonly deletes: readonly Call[];
  /** Sorted by return time. */
  readonly sights: readonly Sight[];
}

export function* textAnomalies(part: Part): Generator<Found> {
  const texts = textsOf(part);
  if (texts === null) return;
  const seenSince = new Map<Piece, Sight>();
  for (const find of [unknownPiece, repeated, outOfOrder, missing, undeleted])
    for (const sight of texts.sights) {
      if (part.isOver()) return;
      const one = find(texts, sight, seenSince);
      if (one !== null) yield one;
    }
  yield* contradicting(texts);
}

/** The text that a get or append returned, or that a cas matched; undefined if the operation observed none. */
function textSeenBy({ input, output }: Call): string | undefined {
  const seen = input.f === 'cas' ? (output === true ? input.expected : undefined) : output;
  if (input.f === 'append') return typeof seen === 'string' ? seen : undefined;
  if (input.f !== 'get' && input.f !== 'cas') return undefined;
  return seen === null ? '' : typeof seen === 'string' ? seen : undefined;
}

function textsOf(part: Part): Texts | null {
  const pieces = new Map<string, Piece>();
  const pieceOf = new Map<number, Piece>();
  let emptiedFrom = Infinity;
  for (const call of part.calls) {
    const { f, value = null } = call.input;
    if (f === 'txn') return null;
    if (f === 'get' || (f === 'cas' && call.output === false)) continue;
    const isWhole = f !== 'append';
    if (typeof value !== 'string' || value === '') {
      if (isWhole) emptiedFrom = Math.min(emptiedFrom, call.call);
      continue;
    }
    const piece = pieces.get(value) ?? { text: value, isWhole, writers: [] };
    piece.isWhole &&= isWhole;
    pieces.set(value, piece);
    pieceOf.set(call.id, piece);
    piece.writers.push(call);
  }
  const sorted = [...pieces.keys()].sort();
  const havePrefixes = sorted.some((text, at) => sorted[at + 1]?.startsWith(text));
  if (havePrefixes && (part.initial ?? '') !== '') return null;
  const lengths = [...new Set(sorted.map(({ length }) => length))];
  const sights: Sight[] = [];
  for (const call of [...part.calls].sort((a, b) => endOf(a) - endOf(b))) {
    const text = call.return === null ? undefined : textSeenBy(call);
    if (text === undefined) continue;
    if (part.isOver()) return null;
    const read = (havePrefixes ? onlySplitOf : piecesOf)(text, pieces, lengths);
    if (read === null) continue;
    const [first] = read.pieces;
    const mayBeReplaced = emptiedFrom <= endOf(call) || first?.writers.some(({ input }) => input.f !== 'append');
    const since = read.foreign !== '' ? undefined : mayBeReplaced ? first && onlyWriter(first) : null;
    sights.push({ call, text, ...read, since });
  }
  const deletes = part.calls.filter(({ input }) => input.f === 'delete');
  return { part, pieceOf, deletes, sights };
}

/** Null unless the text splits into pieces in exactly one way. */
function onlySplitOf(
  text: string,
  known: ReadonlyMap<string, Piece>,
  lengths: readonly number[],
): Pick<Sight, 'pieces' | 'foreign'> | null {
  // The last piece of each prefix that can be split; null if several can be last.
  const lastPieces = new Map<number, Piece | null>([[0, null]]);
  for (let at = 0; at < text.length; at++)
    for (const length of lastPieces.has(at) ? lengths : []) {
      const piece = at + length > text.length ? undefined : known.get(text.slice(at, at + length));
      if (piece !== undefined && (at === 0 || !piece.isWhole))
        lastPieces.set(at + length, lastPieces.has(at + length) ? null : piece);
    }
  const pieces: Piece[] = [];
  for (let end = text.length; end > 0; ) {
    const piece = lastPieces.get(end);
    if (!piece) return null;
    pieces.push(piece);
    end -= piece.text.length;
  }
  return { pieces: pieces.reverse(), foreign: '' };
}

/** For pieces of which none is a prefix of another. */
function piecesOf(
  text: string,
  known: ReadonlyMap<string, Piece>,
  lengths: readonly number[],
): Pick<Sight, 'pieces' | 'foreign'> {
  const pieces: Piece[] = [];
  let at = 0;
  const next = (from: number): Piece | undefined => {
    for (const length of lengths) {
      const piece = known.get(text.slice(from, from + length));
      if (piece !== undefined && (from === 0 || !piece.isWhole)) return piece;
    }
    return undefined;
  };
  for (let piece = next(0); piece !== undefined && at < text.length; piece = next(at)) {
    pieces.push(piece);
    at += piece.text.length;
  }
  let end = at;
  while (end < text.length && (end === at || next(end) === undefined)) end++;
  return { pieces, foreign: text.slice(at, end) };
}

/** Projects operations onto these pieces, removing all other pieces from their inputs and results. */
function about(
  { pieceOf, part }: Texts,
  sights: readonly Sight[],
  pieces: readonly Piece[],
  calls: readonly Call[],
): Call[] {
  const left = (sight: Sight): Value =>
    sight.pieces.flatMap((piece) => (pieces.includes(piece) ? [piece.text] : [])).join('') + sight.foreign ||
    part.initial;
  return [...new Set([...calls, ...sights.map(({ call }) => call)])].map((call) => {
    const { key = null } = call.input;
    const piece = pieceOf.get(call.id);
    const sight = sights.find((one) => one.call === call);
    if (piece === undefined || !pieces.includes(piece))
      return { ...call, input: { f: 'get', key }, output: sight === undefined ? undefined : left(sight) };
    const isWhole = call.input.f !== 'append';
    if (sight !== undefined && isWhole)
      return { ...call, input: { f: 'cas', key, expected: left(sight), value: piece.text }, output: true };
    const input = { f: isWhole ? 'put' : 'append', key, value: piece.text };
    // Avoid null, which would mean that the append did not return the text.
    return { ...call, input, output: sight === undefined ? undefined : (left(sight) ?? '') };
  });
}

/**
 * Finds a piece whose writer is missing, failed or began too late. Also finds an append whose result does not end with
 * its own piece.
 */
function unknownPiece(texts: Texts, sight: Sight): Found | null {
  const { call, foreign, pieces } = sight;
  const read = call.id;
  const proof = about(texts, [sight], [], []);
  if (foreign !== '') {
    const failed = texts.part.recorded.find((one) => {
      const text = one.f === 'cas' && Array.isArray(one.value) ? one.value[1] : one.value;
      const hasFailed = one.outcome === 'fail' || (one.f === 'cas' && one.result === false);
      return hasFailed && typeof text === 'string' && text !== '' && foreign.startsWith(text);
    });
    if (failed === undefined) return found('never-appended', { read }, { piece: foreign }, proof);
    const kind = failed.invokedAt > endOf(call) ? 'from-the-future' : 'failed-write-read';
    return found(kind, { read, write: failed.index }, { piece: foreign }, proof);
  }
  const later = pieces.find(({ writers }) => writers.every((one) => one.call > endOf(call)));
  const [writer] = later?.writers ?? [];
  if (later !== undefined && writer !== undefined)
    return found(
      'from-the-future',
      { read, write: writer.id },
      { piece: later.text },
      about(texts, [sight], [later], [writer]),
    );
  const own = call.input.f === 'append' ? texts.pieceOf.get(read) : undefined;
  if (own === undefined || pieces.at(-1) === own) return null;
  return found('internal-inconsistency', { read }, { piece: own.text }, about(texts, [sight], [own], []));
}

/** Finds a piece that occurs more often than it was appended, or both before and after the text was replaced. */
function repeated(texts: Texts, sight: Sight, seenSince: Map<Piece, Sight>): Found | null {
  const seen = new Map<Piece, number>();
  for (const piece of sight.pieces) {
    const times = (seen.get(piece) ?? 0) + 1;
    seen.set(piece, times);
    const [writer] = piece.writers;
    if (piece.isWhole || writer === undefined) continue;
    const facts = { piece: piece.text, times };
    const roles = { read: sight.call.id, other: writer.id };
    if (times > piece.writers.length)
      return found('appended-twice', roles, facts, about(texts, [sight], [piece], piece.writers));
    const first = seenSince.get(piece);
    if (first === undefined && sight.since !== undefined) seenSince.set(piece, sight);
    if (first === undefined || sight.since === undefined || first.since === sight.since || piece.writers.length > 1)
      continue;
    if (first.pieces[0] === sight.pieces[0]) continue;
    const puts = [first.since, sight.since].flatMap((one) => one ?? []);
    const wholes = puts.flatMap(({ id }) => texts.pieceOf.get(id) ?? []);
    const proof = about(texts, [first, sight], [piece, ...wholes], [...puts, writer]);
    return withPremises(found('appended-twice', roles, facts, proof), [first.call]);
  }
  return null;
}

const onlyWriter = ({ writers }: Piece): Call | undefined => (writers.length === 1 ? writers[0] : undefined);

function outOfOrder(texts: Texts, sight: Sight): Found | null {
  let earliest: { readonly piece: Piece; readonly writer: Call } | null = null;
  for (const piece of [...sight.pieces].reverse()) {
    const writer = onlyWriter(piece);
    if (writer === undefined) continue;
    if (earliest !== null && isBefore(earliest.writer, writer))
      return found(
        'append-out-of-order',
        { read: sight.call.id, other: earliest.writer.id, by: writer.id },
        {},
        about(texts, [sight], [piece, earliest.piece], [earliest.writer, writer]),
      );
    if (earliest === null || endOf(writer) < endOf(earliest.writer)) earliest = { piece, writer };
  }
  return null;
}

/**
 * Finds a piece that a read lacks, although it was written after the last replacement and acknowledged before the read.
 */
function missing(texts: Texts, sight: Sight): Found | null {
  const { call, since, pieces } = sight;
  if (since === undefined) return null;
  const whole = since === null ? [] : [texts.pieceOf.get(since.id) as Piece];
  const has = new Set(pieces);
  for (const [id, piece] of texts.pieceOf) {
    const writer = onlyWriter(piece);
    if (writer?.id !== id || has.has(piece) || !isBefore(writer, call)) continue;
    if (writer.input.f === 'cas' && writer.output !== true) continue;
    if (since !== null && !isBefore(since, writer)) continue;
    const proof = about(texts, [sight], [piece, ...whole], [...(since === null ? [] : [since]), writer]);
    const later = texts.sights.filter((one) => one !== sight && endOf(one.call) > call.call);
    const isSeen = later.some((one) => one.pieces.includes(piece));
    const goesOn = pieces.some(
      (one) => writer !== undefined && onlyWriter(one) !== undefined && isBefore(writer, onlyWriter(one) as Call),
    );
    const isGone =
      !isSeen && !piece.isWhole && (goesOn || later.some((one) => isBefore(call, one.call) && one.since === since));
    const facts = { piece: piece.text, staleByNs: call.call - endOf(writer) };
    if (isGone) return found('lost-update', { read: call.id, lost: id }, facts, proof);
    if (sight.text === '' && !isSeen) return found('nil-after-write', { read: call.id, write: id }, facts, proof);
    return found('stale-read', { read: call.id, overwrittenBy: id }, facts, proof);
  }
  return null;
}

/** Finds a text that begins with a piece that had been deleted before the read. */
function undeleted(texts: Texts, sight: Sight): Found | null {
  const { call, pieces } = sight;
  const writer = pieces[0] && onlyWriter(pieces[0]);
  const deletion = writer && texts.deletes.find((one) => isBefore(writer, one) && isBefore(one, call));
  if (writer === undefined || deletion === undefined) return null;
  const proof = [...about(texts, [sight], pieces.slice(0, 1), [writer]), deletion];
  const facts = { staleByNs: call.call - endOf(deletion) };
  return found('stale-read', { read: call.id, overwrittenBy: deletion.id }, facts, proof);
}

/**
 * For two reads after the same replacement, one text must be a prefix of the other, and the shorter must not be read
 * after the longer.
 */
function* contradicting(texts: Texts): Generator<Found> {
  const longest = new Map<Call | null, Sight>();
  for (const sight of texts.sights) {
    const { since, call, text } = sight;
    if (since === undefined || texts.part.isOver()) continue;
    const other = longest.get(since);
    if (other === undefined || text.startsWith(other.text)) {
      longest.set(since, sight);
      continue;
    }
    const isOlder = other.text.startsWith(text);
    if (isOlder && !isBefore(other.call, call)) continue;
    const at = other.pieces.findIndex((piece, i) => piece !== sight.pieces[i]);
    const apart = [other.pieces[at], sight.pieces[at]].flatMap((piece) => piece ?? []);
    const whole = since === null ? [] : [texts.pieceOf.get(since.id) as Piece];
    const writers = [...apart, ...whole].flatMap((piece) => piece.writers);
    const proof = about(texts, [other, sight], [...apart, ...whole], writers);
    yield isOlder
      ? found('newer-then-older', { read: call.id, newer: other.call.id }, { piece: apart[0]?.text ?? '' }, proof)
      : found('contradicting-reads', { read: call.id, other: other.call.id }, {}, proof);
  }
}

/** I/O events (../io-events.ts), and the listing in which they are stored (../store/io-record.ts). */

import { z } from 'zod';
import { count, name } from './fields.ts';

export const callFrameSchema = z.strictObject({
  /** With its package, such as "go.etcd.io/etcd/wal.(*WAL).Save". Empty if no symbol names it. */
  function: z.string(),
  /** The path that the compiler recorded. Without line tables, the name of the program or library, and line 0. */
  file: z.string(),
  line: z.int(),
  /** The code lies in an interpreter, or in a library such as libc. */
  isRuntime: z.literal(true).exactOptional(),
  /** The lines around `line`, as the project had them when the trial ran. */
  source: z.strictObject({ firstLine: count, lines: z.array(z.string()).max(64).readonly() }).exactOptional(),
});
const stack = z.array(callFrameSchema).max(4096).readonly();

const numbered = {
  /** From 1, and the same in every replay. A cause has a lower number than its effect. */
  number: count,
  /** A program runs up to a millisecond ahead of the others, so a higher number may have an earlier time. */
  at: count,
  node: name,
  /** The innermost frame first. In Go each call has one, and in native code those that the report shows. */
  stack: stack.exactOptional(),
  /**
   * On the first event of a step in which the program logged. For the node's log lines with the time `at`, from
   * position `first` on, `after` has the number of the last event before each.
   */
  output: z.strictObject({ at: count, first: count, after: z.array(count).readonly() }).exactOptional(),
  /** That of the thread which last woke this one, as it did so. It has often decided what this one only sends. */
  wakerStack: stack.exactOptional(),
};

const payload = {
  /** The position of the first byte in the file, or in this direction of the connection. */
  offset: z.number(),
  /** How many bytes the call transferred. */
  length: count,
  /**
   * One character for each byte (Latin-1), not escaped. Each byte of a known secret is "*". It is shorter than
   * `length` if the record has left out the end.
   */
  bytes: z.string(),
};

/** A call on the node's data folder. Its number and time are those of its beginning. */
const onFile = {
  /** Relative to the folder, which is ".". A sync of all files has "*", and one of a deleted file "(deleted)". */
  file: name,
  /** Null if the program or the trial ended first. `after` is the number of the last event before the end. */
  end: z.strictObject({ at: count, after: count, error: name.exactOptional() }).nullable(),
};

/** A program has handed bytes to a socket, or has read them from it. */
const transfer = z.strictObject({
  ...numbered,
  ...payload,
  kind: z.enum(['send', 'receive']),
  peer: name,
  /** Both ends have the same number. Each UDP datagram has one of its own, which its duplicate shares. */
  connection: count,
  /** For a datagram, the address to which it was sent. If no program of the trial has that, `peer` is the sender. */
  datagramTo: name.exactOptional(),
});

/** Without an `end`, or with an error, its bytes never reached the file. */
const write = z.strictObject({
  ...numbered,
  ...payload,
  ...onFile,
  kind: z.literal('write'),
  /** What a power cut at this time undid: ranges of positions in the file, each without its end. */
  lost: z.strictObject({ at: count, ranges: z.array(z.tuple([count, count]).readonly()).readonly() }).exactOptional(),
});

/** A write with O_SYNC or O_DSYNC is followed by a sync of its own, whose `ofWrite` is that write's number. */
const sync = z.strictObject({ ...numbered, ...onFile, kind: z.literal('sync'), ofWrite: count.exactOptional() });

/**
 * Any other call on the data folder. An open that makes a new file is a `create`, and one with O_TRUNC a `truncate`. A
 * `stat` is recorded only if its file is missing. Without an `end`, the node crashed just before the call.
 */
const fileCall = z.strictObject({
  ...numbered,
  ...onFile,
  kind: z.enum(['open', 'stat', 'create', 'truncate', 'allocate', 'rename', 'link', 'remove']),
  /** The new name that a rename or a link gives. Either name is ".." if it lies outside the folder. */
  to: name.exactOptional(),
  /** Of a regular file, before the call. */
  size: z.number().exactOptional(),
  /** What a truncation asks for. */
  newSize: z.number().exactOptional(),
  /** A power cut at this time undid the call. */
  lost: z.strictObject({ at: count }).exactOptional(),
});

/** One for each running program of the node. The end of the trial has none. */
const kill = z.strictObject({ ...numbered, kind: z.literal('kill'), isPowerCut: z.boolean() });

export const ioEventSchema = z.discriminatedUnion('kind', [transfer, write, sync, fileCall, kill]);

/** What the replay for native stacks has yielded, apart from the stacks of events. */
export const nativeStacksSchema = z.strictObject({
  /** Why there are none. */
  problem: z.enum(['no-gdb', 'gdb-failed', 'other-trace', 'stopped']).exactOptional(),
  /** The names of the store's programs and libraries that have no symbols. */
  stripped: z.array(name).readonly(),
  /** The processes that died of a `signal` such as SIGSEGV, or ended their node with an `exitCode`. */
  crashes: z
    .array(
      z.strictObject({ node: name, at: count, signal: name.exactOptional(), exitCode: count.exactOptional(), stack }),
    )
    .readonly(),
});

/** In a listing, `stack` is an index into `stacks`, and `bytes` is a count. */
const listed = { stack: count.optional() };
const listedEvent = z.discriminatedUnion('kind', [
  transfer.extend({ ...listed, bytes: count }),
  write.extend({ ...listed, bytes: count }),
  sync.extend(listed),
  fileCall.extend(listed),
  kill.extend(listed),
]);

export const ioListingSchema = z
  .object({
    total: count,
    fileCallCount: count.optional(),
    stacks: z.array(stack),
    nativeStacks: nativeStacksSchema.optional(),
    events: z.array(listedEvent),
  })
  .refine(({ total, stacks, events }) =>
    events.every(
      ({ number, stack = -1 }, index) =>
        number > (events[index - 1]?.number ?? 0) && number <= total && stack < stacks.length,
    ),
  );

/**
 * A hosted node's only interface to its environment. Both worlds implement it, so simulated and real nodes run the same
 * code. A node is a synchronous event handler: it never reads a clock, draws a random number, opens a file or socket,
 * starts a timer or awaits a promise except through this interface. Every callback given to a host is called later,
 * never from within the call that registered it, and never after the host has stopped.
 */

import type { NodeProtocol, PeerFrame } from './hosted-node.ts';
import type { NodeId } from './world.ts';

/**
 * A flat directory of small files that belongs to one node. When the node is killed, unsynced appends may be lost in
 * whole or in part, even in the middle. For each 512-byte sector (counted from the start of the file), a crash keeps
 * all of the unsynced bytes, a prefix, or none. Bytes lost at the end shorten the file; gaps before surviving bytes
 * read as zeros. Callbacks arrive in call order. A name has no slash and does not end in ".new". The host has copied
 * any bytes that it is given when the call returns. Whatever a node finds at its start is durable.
 */
export interface Disk {
  /** Lists the files. Only while the node starts, before it writes. */
  list(): readonly string[];
  /** Reads a whole file, or returns null if it is missing. Only while the node starts, before it writes. */
  read(name: string): Uint8Array | null;
  /** Shortens a file at once and durably. Ignores a missing or shorter file. Only while the node starts. */
  truncate(name: string, length: number): void;
  /** Appends to a file, creating it. Nothing is durable before `sync`. */
  append(name: string, bytes: Uint8Array): void;
  /** Makes everything appended to the file so far durable, then calls `done`. A missing file stays missing. */
  sync(name: string, done: () => void): void;
  /**
   * Replaces a file atomically, by renaming a synced temporary one, then calls `done`. Do not append to it or remove it
   * before that.
   */
  replace(name: string, bytes: Uint8Array, done: () => void): void;
  /**
   * Removes a file, if present. The removal is durable at the latest when a later `replace`, `sync` or `remove` is
   * durable.
   */
  remove(name: string): void;
}

/** The disk as a world provides it. A user's node gets the plain `Disk`, after `syncExistingFiles`. */
export interface HostDisk extends Disk {
  /**
   * Makes the existing files and their directory entries durable before it returns. A node must call this before it
   * reads: a kill between a write and its sync leaves data in the page cache, which a later power cut would take back.
   */
  syncExistingFiles(): void;
}

/** A Buffer's own `slice` does not copy. */
export const copyBytes = (bytes: Uint8Array): Uint8Array => Uint8Array.prototype.slice.call(bytes);

export type LogLevel = 'debug' | 'info' | 'warn' | 'error';

/** Services available to every node, built-in or user-written (systems/define/hosted/node.ts). */
export interface NodeHost {
  /** Nanoseconds on the node's own monotonic clock, an integer. Faults may make it drift, or jump either way. */
  now(): number;
  /**
   * Calls `fire` once, after `delayNs` on the node's own clock. Setting that clock ends the wait early: pending timers
   * fire just before the change, so that elapsed time can still be measured, and any timers they start fire right after
   * it. Timers can't be cancelled; the owner must ignore stale ones.
   */
  after(delayNs: number, fire: () => void): void;
  /**
   * Returns a random unsigned 32-bit number. It is determined by the seed, the node, its start count, `purpose` and
   * `which`.
   */
  random(purpose: string, which: number): number;
  readonly disk: Disk;
  /** A line for the node's log. */
  log(level: LogLevel, text: string): void;
  /**
   * Records that an interesting state, such as "truncation", was reached. The simulator counts these coverage marks;
   * real processes ignore them.
   */
  mark(name: string): void;
}

export type HaltCode = 'corrupt' | 'disk-full' | 'removed' | 'unsupported';

export interface Host<P extends NodeProtocol = NodeProtocol> extends NodeHost {
  readonly disk: HostDisk;
  /** Sends one frame to another node. It may be lost, duplicated or reordered. */
  send(to: NodeId, frame: PeerFrame): void;
  /** Answers a client's request. Silently dropped when the connection is gone. */
  respond(connection: number, response: P['response']): void;
  /**
   * Role, term, leader or membership changed: the world records it. Commit and applied indexes are polled by the world.
   */
  statusChanged(status: P['status']): void;
  /**
   * Stops a node that can't continue, for example because its log is corrupt. `reason` is shown to the user. Frames and
   * responses from before this call are still sent; later ones are not.
   */
  halt(code: HaltCode, reason: string): void;
}

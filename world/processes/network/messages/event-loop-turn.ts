/**
 * Hooks for the end of an event-loop turn, after the callbacks of all readable sockets. Work collected during the turn
 * (frames to send, bytes to sync) is flushed together; a node's throughput depends on this batching.
 */

export interface TurnEndListener {
  /** Called once at the end of the turn in which it was registered. */
  turnEnded(): void;
}

let waiting: TurnEndListener[] = [];
let beforeFlush: (() => void)[] = [];
let scheduled = false;

function schedule(): void {
  if (scheduled) return;
  scheduled = true;
  setImmediate(endTurn);
}

function endTurn(): void {
  scheduled = false;
  // These callbacks' output is flushed in this turn. Any `beforeTurnEnd` callbacks that they register run in the next
  // turn.
  const callbacks = beforeFlush;
  beforeFlush = [];
  for (const fire of callbacks) fire();
  const listeners = waiting;
  waiting = [];
  for (const listener of listeners) listener.turnEnded();
}

/** Registers `listener` for the end of this turn. The caller must register it at most once per turn. */
export function atTurnEnd(listener: TurnEndListener): void {
  waiting.push(listener);
  schedule();
}

/** Calls `fire` when all input of this turn has been handled, before its output is flushed. */
export function beforeTurnEnd(fire: () => void): void {
  beforeFlush.push(fire);
  schedule();
}

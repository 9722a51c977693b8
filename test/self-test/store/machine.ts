/** What a replica needs from the place where it runs. Each description supplies it in its own way. */

import type { Json } from '../../../history/operation.ts';
import type { Request } from './journal.ts';

export type Reply = { readonly result: Json } | { readonly refused: true };

export type Message = { readonly from: string; readonly sequence: number } & Content;
export type Content =
  | { readonly type: 'heartbeat' }
  | { readonly type: 'forward'; readonly id: string; readonly request: Request }
  | { readonly type: 'reply'; readonly id: string; readonly reply: Reply };

export type LogEntry =
  | { readonly started: true }
  | { readonly closed: true }
  /** What a failed write has left. No later change is recovered. */
  | { readonly hole: true }
  | { readonly trial: number }
  /** `times` is how often the store really applied the change. */
  | { readonly id: string; readonly change: Request; readonly times: number };

export interface Log {
  /** What earlier starts of this node have left. */
  readonly recovered: readonly LogEntry[];
  append(entry: LogEntry): void;
  /** Calls back once all entries so far would survive a kill. */
  sync(done: () => void): void;
}

export interface Machine {
  readonly id: string;
  /** The first one is the primary. */
  readonly nodes: readonly string[];
  /** Differs from one start of the node to the next. */
  readonly incarnation: number;
  readonly log: Log;
  /** Set where a pause shows only in late timers. */
  readonly infersPauses: boolean;
  nowMs(): number;
  after(ms: number, fire: () => void): void;
  send(to: string, message: Message): void;
}

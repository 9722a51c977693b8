/** A running program, as the models of its network and its disk see it. */

import type { NodeId } from '../../world.ts';
import type { StepRecord } from '../programs/records.ts';

export interface RunningProgram {
  /** Null for the clients, which no link rule reaches. */
  readonly node: NodeId | null;
  /** The program gets the record in a later event, once it is not paused. One that has ended ignores it. */
  tell(record: StepRecord): void;
}

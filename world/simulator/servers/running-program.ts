/** The handle through which the simulator's network model sends events to a traced server or client. */

import type { NodeId } from '../../world.ts';
import type { StepRecord } from '../programs/records.ts';

export interface RunningProgram {
  /** Null for the clients, which no link rule reaches. */
  readonly node: NodeId | null;
  /** The program gets the record in a later event, once it is not paused. One that has ended ignores it. */
  sendRecord(record: StepRecord): void;
}

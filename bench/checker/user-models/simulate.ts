/** Simulates clients of a store that follows a model, and returns their history. */

import type { CheckOperation } from '../../../checker/porcupine-ts/src/operation.ts';
import type { Answer, Draw, Request, Subject } from './models.ts';

export interface Load {
  readonly operations: number;
  readonly clients: number;
  /** This many changes time out, and about half of them take effect. */
  readonly timeouts: number;
  /** Whether one read, after 80% of the run, is answered from an old state. */
  readonly isStale: boolean;
}

type Operation = CheckOperation<Request<unknown>, Answer>;

interface OpenCall {
  readonly operation: Operation;
  /** Set once the store has served the call. */
  reply?: { readonly isLost: boolean; readonly output: Answer | undefined };
}

const STATES_KEPT = 60;

/** Refused requests are left out. */
export function simulateHistory(subject: Subject<unknown, unknown>, load: Load, seed: number): Operation[] {
  const draw = createDraw(seed);
  const open = new Map<number, OpenCall>();
  const history: Operation[] = [];
  const states = [subject.init()];
  let isStaleDue = load.isStale;
  let called = 0;
  let lost = 0;
  const serve = (request: Request<unknown>): NonNullable<OpenCall['reply']> => {
    const isStale = isStaleDue && request.f === 'read' && called > 0.8 * load.operations;
    const state = states.at(isStale ? 0 : -1);
    const output = subject.answer(state, request);
    // The old state must also differ from those that overlapping calls could explain.
    if (isStale && String(output) !== String(subject.answer(states.at(-2 * load.clients), request))) isStaleDue = false;
    if (request.f === 'read') return { isLost: false, output };
    const isLost = lost < Math.floor(((load.timeouts + 1) * called) / (load.operations + 1));
    if (isLost) lost++;
    if (!isLost || draw(2) === 0) states.push(subject.step(state, request, undefined));
    if (states.length > STATES_KEPT) states.shift();
    return { isLost, output };
  };
  for (let now = 0; called < load.operations || open.size > 0; now++) {
    const process = draw(load.clients);
    const call = open.get(process);
    if (call === undefined) {
      if (called === load.operations) continue;
      const input = subject.drawRequest(draw, ++called, states.at(-1));
      open.set(process, { operation: { id: called, process, input, output: undefined, call: now, return: null } });
    } else if (call.reply === undefined) call.reply = serve(call.operation.input);
    else {
      const { isLost, output } = call.reply;
      if (isLost) history.push(call.operation);
      else if (output !== undefined) history.push({ ...call.operation, output, return: now });
      open.delete(process);
    }
  }
  return history.sort((a, b) => a.id - b.id);
}

function createDraw(seed: number): Draw {
  let state = seed;
  return (bound) => {
    state = (Math.imul(state, 1103515245) + 12345) >>> 0;
    return (state >>> 8) % bound;
  };
}

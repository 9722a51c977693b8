/** Stops a replay of hosted nodes, which run in this process, in Node's inspector. */

import inspector from 'node:inspector';
import { formatTime } from '../../reports/times.ts';
import type { InspectorStop, NodeDelivery } from '../../world/simulator/debug-stops.ts';
import type { DefaultStop } from './default-stop.ts';
import type { DebugNotice } from './task.ts';

const LOOPBACK = '127.0.0.1';
/** The inspector can name only what an expression reaches. */
const HANDLER_GLOBAL = 'ordealDebuggedHandler';

function isDue(stop: DefaultStop | number, delivery: NodeDelivery, operation: number | null): boolean {
  const { event, at, node, answerArrivesAt } = delivery;
  // A call's earlier answers, such as redirects, arrive before it completes.
  if (typeof stop !== 'number' && 'answerTo' in stop)
    return operation === stop.answerTo.index && answerArrivesAt === stop.answerTo.completedAt;
  if (answerArrivesAt !== undefined) return false;
  if (typeof stop === 'number') return event >= stop;
  if ('calls' in stop) return stop.calls.some((call) => call.index === operation && node === (call.node ?? node));
  return typeof stop.event === 'number' ? event >= stop.event : at >= stop.at && node === (stop.node ?? node);
}

/** A number stands for the first event from that one on that a node handles. */
export function createInspectorStop(stop: DefaultStop | number, notify: (notice: DebugNotice) => void): InspectorStop {
  let hasStopped = false;
  return (delivery, operation) => {
    if (hasStopped || !isDue(stop, delivery, operation)) return undefined;
    hasStopped = true;
    const { event, at, node } = delivery;
    const subject = operation === null ? 'it' : `operation ${operation}`;
    const verb = delivery.answerArrivesAt === undefined ? 'handle' : 'answer';
    const place = `event ${event}, ${formatTime(at)}: ${node} is about to ${verb} ${subject}`;
    return (handler) => {
      if (inspector.url() === undefined) inspector.open(0, LOOPBACK);
      notify({ kind: 'inspector', place, pid: process.pid, url: inspector.url() ?? '' });
      inspector.waitForDebugger();
      breakAtNextCall(handler);
    };
  };
}

/** A `debugger` statement would stop in the simulator, many calls above the node's code. */
function breakAtNextCall(handler: unknown): void {
  // A session within the thread answers each message before `post` returns.
  const session = new inspector.Session();
  session.connect();
  session.post('Debugger.enable');
  Reflect.set(globalThis, HANDLER_GLOBAL, handler);
  session.post('Runtime.evaluate', { expression: HANDLER_GLOBAL }, (_, { result: { objectId } }) =>
    session.post('Debugger.setBreakpointOnFunctionCall', { objectId }, (error, breakpoint) => {
      // A bound function takes no breakpoint.
      if (error !== null) session.post('Debugger.pause');
      else session.once('Debugger.paused', () => session.post('Debugger.removeBreakpoint', breakpoint));
    }),
  );
}

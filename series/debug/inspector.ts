/** Stops a replay of hosted nodes, which run in this process, in Node's inspector. */

import inspector from 'node:inspector';
import { type CallSiteObject, getCallSites, inspect } from 'node:util';
import { formatTime } from '../../reports/times.ts';
import { maskSecrets } from '../../runtime/secrets/mask.ts';
import { truncate } from '../../runtime/text.ts';
import type { InspectorStop, NodeDelivery, NodeInput } from '../../world/simulator/debug-stops.ts';
import type { DefaultStop } from './default-stop.ts';
import type { DebugNotice } from './task.ts';

const LOOPBACK = '127.0.0.1';
/** The inspector can name only what an expression reaches. */
const HANDLER_GLOBAL = 'ordealDebuggedHandler';
const MESSAGE_CHARACTERS_MAX = 300;
const FRAMES_MAX = 100;
/** The folders of the code that runs a node. This works because the replay runs from source. */
const HARNESS_URLS = ['runtime', 'world', 'systems', 'trial', 'series'].map(
  (folder) => new URL(`../../${folder}/`, import.meta.url).href,
);

interface Target {
  /** How many deliveries pass before the replay waits for the debugger. */
  readonly skipped: number;
  /** Where the node's own code sends the answer. Without it, the replay breaks at the start of the handler. */
  readonly site: CallSiteObject | undefined;
  readonly place: string;
  readonly message: string | undefined;
}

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

/**
 * A number stands for the first event from that one on that a node handles. The simulator learns of an answer only
 * after the node's line has sent it, so `replay` is run once to find that line.
 */
export async function createInspectorStop(
  stop: DefaultStop | number,
  replay: (inspector: InspectorStop) => Promise<unknown>,
  notify: (notice: DebugNotice) => void,
): Promise<InspectorStop> {
  const target = await findTarget(stop, replay);
  let deliveries = 0;
  return () => {
    if (target === undefined || deliveries++ !== target.skipped) return undefined;
    const { site, place, message } = target;
    return (handler) => {
      if (inspector.url() === undefined) inspector.open(0, LOOPBACK);
      notify({ kind: 'inspector', place, message, pid: process.pid, url: inspector.url() ?? '' });
      inspector.waitForDebugger();
      breakOnce(site, handler);
    };
  };
}

async function findTarget(
  stop: DefaultStop | number,
  replay: (inspector: InspectorStop) => Promise<unknown>,
): Promise<Target | undefined> {
  let target: Target | undefined;
  let deliveries = -1;
  let handled = { skipped: 0, input: { kind: 'timer' } as NodeInput, operation: null as number | null };
  await replay((delivery, operation) => {
    deliveries++;
    const { event, at, node, input } = delivery;
    if (input !== undefined) handled = { skipped: deliveries, input, operation };
    if (target !== undefined || !isDue(stop, delivery, operation)) return undefined;
    const site = input === undefined ? findNodeCallSite() : undefined;
    const isOwnRequest = input === undefined && handled.operation === operation;
    const subject = isOwnRequest ? 'its request' : describeInput(handled.input, handled.operation);
    const action = input === undefined ? `answer operation ${operation}, while it handles` : 'handle';
    target = {
      // The next call from the site after the previous delivery is this answer.
      skipped: site === undefined ? handled.skipped : deliveries - 1,
      site,
      place: `event ${event}, ${formatTime(at)}: ${node} is about to ${action} ${subject}`,
      message: 'content' in handled.input ? formatContent(handled.input.content) : undefined,
    };
    return undefined;
  });
  return target;
}

function findNodeCallSite(): CallSiteObject | undefined {
  return getCallSites(FRAMES_MAX, { sourceMap: false }).find(
    ({ scriptName }) => !/^(node:|$)/.test(scriptName) && !HARNESS_URLS.some((url) => scriptName.startsWith(url)),
  );
}

function describeInput(input: NodeInput, operation: number | null): string {
  switch (input.kind) {
    case 'message':
      return `a message from ${input.from}`;
    case 'request':
      return operation === null ? 'a request' : `the request of operation ${operation}`;
    case 'timer':
      return 'a timer';
    case 'sync':
      return 'a completed disk write';
  }
}

function formatContent(content: unknown): string {
  const text = inspect(content, { depth: 4, breakLength: Infinity, compact: true });
  return truncate(maskSecrets(text), MESSAGE_CHARACTERS_MAX);
}

/** A `debugger` statement would stop in the simulator, many calls above the node's code. */
function breakOnce(site: CallSiteObject | undefined, handler: unknown): void {
  // A session within the thread answers each message before `post` returns.
  const session = new inspector.Session();
  session.connect();
  session.post('Debugger.enable');
  const onSet = (error: Error | null, breakpoint: object | undefined): void => {
    // A bound function takes no breakpoint.
    if (error !== null) session.post('Debugger.pause');
    else session.once('Debugger.paused', () => session.post('Debugger.removeBreakpoint', breakpoint));
  };
  if (site !== undefined) {
    const location = { scriptId: site.scriptId, lineNumber: site.lineNumber - 1, columnNumber: site.columnNumber - 1 };
    session.post('Debugger.setBreakpoint', { location }, onSet);
    return;
  }
  Reflect.set(globalThis, HANDLER_GLOBAL, handler);
  session.post('Runtime.evaluate', { expression: HANDLER_GLOBAL }, (_, { result: { objectId } }) =>
    session.post('Debugger.setBreakpointOnFunctionCall', { objectId }, onSet),
  );
}

/** Executes one command of the `ordeal cluster` REPL, and prints its result. */

import { setTimeout as sleep } from 'node:timers/promises';
import type { Invocation } from '../../history/operation.ts';
import { currentLeader } from '../../nemesis/targets/targets.ts';
import type { NodeId } from '../../world/world.ts';
import { describeUnknownName, InputError } from '../input-error.ts';
import type { ReplClient } from './client.ts';
import type { ReplCommand } from './commands.ts';
import type { AdminOutcome, ReplFaults } from './faults.ts';
import type { ReplNodes } from './nodes.ts';
import { buildLogComparisonRows, buildLogRows, buildStatusRows, LOG_COMPARISON_LEGEND } from './tables.ts';
import type { ReplTerminal } from './terminal.ts';
import { formatToken, NIL } from './tokens.ts';

export interface ReplContext {
  readonly nodes: ReplNodes;
  readonly faults: ReplFaults;
  readonly client: ReplClient;
  readonly terminal: ReplTerminal;
}

/** The wait before reading state. Followers learn of a commit with the next heartbeat, and report it later still. */
const STATUS_DELAY_MS = 200;

/** Throws InputError if the command cannot be carried out. */
export async function executeCommand(command: ReplCommand, context: ReplContext): Promise<void> {
  const { nodes, faults, terminal } = context;
  switch (command.name) {
    case 'operation':
      return runOperation(
        command.invocation,
        command.via === undefined ? null : await nodes.resolveOne(command.via),
        context,
      );
    case 'kill':
    case 'restart':
    case 'pause':
    case 'resume':
      return terminal.note(await faults[command.name](await nodes.resolve(command.nodes)));
    case 'clock':
      return terminal.note(await faults.clock(await nodes.resolve(command.nodes), command.setting));
    case 'partition': {
      const groups: NodeId[][] = [];
      for (const selectors of command.groups) groups.push(await nodes.resolve(selectors, groups.flat()));
      return terminal.note(await faults.partition(groups));
    }
    case 'heal':
      await faults.heal();
      // Without a leader, an election may also need former members whose removal is not committed yet.
      await nodes.start(nodes.members()[currentLeader(nodes.system) === null ? 'needed' : 'latest']);
      return terminal.note('healed');
    case 'add':
      return changeMembers(await chooseNodesToAdd(command.nodes, nodes), [], context);
    case 'remove':
      return changeMembers([], await nodes.resolve(command.nodes), context);
    case 'transfer':
      return transferLeadership(command.node, context);
    case 'snapshot':
      await sleep(STATUS_DELAY_MS);
      return takeSnapshots(await nodes.resolve(command.nodes), context);
    case 'status':
      await sleep(STATUS_DELAY_MS);
      terminal.table(buildStatusRows(nodes));
      return terminal.table(faults.describeLinkAndClockFaults().map((text) => [text]));
    case 'log':
      await sleep(STATUS_DELAY_MS);
      return printLogs(await nodes.resolve(command.nodes), command.count, context);
    case 'wait':
      return terminal.wait(command.ms);
    case 'help':
      return terminal.help(command.about);
    case 'quit':
  }
}

async function runOperation(
  invocation: Invocation,
  via: NodeId | null,
  { nodes, client, terminal }: ReplContext,
): Promise<void> {
  if (via !== null && nodes.isInState(via, 'killed', 'exited')) throw new InputError(`${via} is not running`);
  const { f } = invocation;
  const { outcome, result, error, node } = await client.runOperation(invocation, via);
  if (outcome !== 'ok') {
    const what = outcome === 'info' && f !== 'get' ? 'timed out, and may still take effect' : 'failed';
    terminal.problem(`${f} ${what}: ${whyNodeUnavailable(node, nodes) ?? error}`);
  } else if (f === 'get' || f === 'cas')
    terminal.answer(result === null || result === NIL ? formatToken(result) : String(result));
  else terminal.note('ok');
}

/** The client knows only its last error, which rarely names the cause. */
function whyNodeUnavailable(node: NodeId, nodes: ReplNodes): string | null {
  if (!nodes.isInState(node, 'running'))
    return `${node} is ${nodes.isInState(node, 'paused') ? 'paused' : 'not running'}`;
  return nodes.status(node)?.leader === null ? `${node} knows no leader` : null;
}

async function chooseNodesToAdd(selectors: readonly string[], nodes: ReplNodes): Promise<NodeId[]> {
  const names = nodes.system.world.nodes;
  if (selectors.length === 0) {
    const { latest } = nodes.members();
    const free = nodes.lostNodes.excludeLost(names).filter((node) => !latest.includes(node));
    const next = free.find((node) => !nodes.known.includes(node)) ?? free[0];
    if (next === undefined) throw new InputError(`a cluster has at most ${names.length} nodes`);
    return [next];
  }
  if (selectors.join() === 'last') return nodes.resolve(selectors);
  for (const word of selectors)
    if (!names.includes(word)) throw new InputError(describeUnknownName('node', word, names));
  return [...new Set(selectors)];
}

async function changeMembers(added: NodeId[], removed: NodeId[], { faults, terminal }: ReplContext): Promise<void> {
  const { accepted, summary } = await faults.changeMembers(added, removed);
  if (accepted) terminal.note(summary);
  else terminal.problem(`${summary} timed out, and may still take effect: it needs a majority of both groups`);
}

async function transferLeadership(selector: string, { nodes, faults, terminal }: ReplContext): Promise<void> {
  const leader = await nodes.awaitLeader();
  printAdminOutcome(await faults.transferLeadership(leader, await nodes.resolveOne(selector)), terminal);
}

async function takeSnapshots(named: readonly NodeId[], { faults, terminal }: ReplContext): Promise<void> {
  for (const outcome of await faults.takeSnapshots(named)) printAdminOutcome(outcome, terminal);
}

function printAdminOutcome({ accepted, summary, message }: AdminOutcome, terminal: ReplTerminal): void {
  if (accepted) terminal.note(summary);
  else terminal.problem(`${summary} was not confirmed: ${message}`);
}

function printLogs(named: readonly NodeId[], count: number, { nodes, terminal }: ReplContext): void {
  if (named.length > 1) {
    terminal.table(buildLogComparisonRows(nodes, named, count));
    terminal.note(LOG_COMPARISON_LEGEND);
  } else terminal.table(buildLogRows(nodes, named[0] ?? nodes.chooseContactNode(), count));
}

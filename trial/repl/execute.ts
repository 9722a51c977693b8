/** Carries out one typed command, and tells the person what came of it. */

import { setTimeout as sleep } from 'node:timers/promises';
import type { Invocation } from '../../history/operation.ts';
import { currentLeader } from '../../nemesis/targets/targets.ts';
import type { NodeId } from '../../world/world.ts';
import { describeUnknownName, InputError } from '../input-error.ts';
import type { HandClient } from './client.ts';
import type { Command } from './commands.ts';
import type { Faults } from './faults.ts';
import type { Nodes } from './nodes.ts';
import type { Person } from './person.ts';
import { logRows, statusRows } from './tables.ts';
import { asWord, NIL } from './words.ts';

export interface Controls {
  readonly nodes: Nodes;
  readonly faults: Faults;
  readonly client: HandClient;
  readonly person: Person;
}

/** A commit reaches the followers with the next heartbeat, and us with their next report. */
const REPORTED_MS = 200;

/** Throws InputError if the command cannot be carried out. */
export async function execute(command: Command, controls: Controls): Promise<void> {
  const { nodes, faults, person } = controls;
  switch (command.name) {
    case 'operation':
      return operate(command.invocation, command.via === undefined ? null : await nodes.one(command.via), controls);
    case 'kill':
    case 'restart':
    case 'pause':
    case 'resume':
      return person.note(await faults[command.name](await nodes.resolve(command.nodes)));
    case 'clock':
      return person.note(await faults.clock(await nodes.resolve(command.nodes), command.setting));
    case 'partition': {
      const groups: NodeId[][] = [];
      for (const words of command.groups) groups.push(await nodes.resolve(words, groups.flat()));
      return person.note(await faults.partition(groups));
    }
    case 'heal':
      await faults.heal();
      await nodes.start(nodes.members()[currentLeader(nodes.system) === null ? 'needed' : 'latest']);
      return person.note('healed');
    case 'add':
      return changeMembers(await newcomers(command.nodes, nodes), [], controls);
    case 'remove':
      return changeMembers([], await nodes.resolve(command.nodes), controls);
    case 'status':
      await sleep(REPORTED_MS);
      person.table(statusRows(nodes));
      return person.table(faults.linksAndClocks().map((text) => [text]));
    case 'log':
      await sleep(REPORTED_MS);
      return person.table(logRows(nodes, await nodes.one(command.node ?? nodes.contact()), command.count));
    case 'wait':
      return person.wait(command.ms);
    case 'help':
      return person.help(command.about);
    case 'quit':
  }
}

async function operate(invocation: Invocation, via: NodeId | null, { nodes, client, person }: Controls): Promise<void> {
  if (via !== null && nodes.is(via, 'killed', 'exited')) throw new InputError(`${via} is not running`);
  const { f } = invocation;
  const { outcome, result, error, node } = await client.operate(invocation, via);
  if (outcome !== 'ok') {
    const what = outcome === 'info' && f !== 'get' ? 'timed out, and may still take effect' : 'failed';
    person.problem(`${f} ${what}: ${obstacleAt(node, nodes) ?? error}`);
  } else if (f === 'get' || f === 'cas')
    person.answer(result === null || result === NIL ? asWord(result) : String(result));
  else person.note('ok');
}

/** The client knows only its last error, which rarely names the cause. */
function obstacleAt(node: NodeId, nodes: Nodes): string | null {
  if (!nodes.is(node, 'running')) return `${node} is ${nodes.is(node, 'paused') ? 'paused' : 'not running'}`;
  return nodes.status(node)?.leader === null ? `${node} knows no leader` : null;
}

async function newcomers(words: readonly string[], nodes: Nodes): Promise<NodeId[]> {
  const names = nodes.system.world.nodes;
  if (words.length === 0) {
    const { latest } = nodes.members();
    const free = nodes.lostNodes.sound(names).filter((node) => !latest.includes(node));
    const next = free.find((node) => !nodes.known.includes(node)) ?? free[0];
    if (next === undefined) throw new InputError(`a cluster has at most ${names.length} nodes`);
    return [next];
  }
  if (words.join() === 'last') return nodes.resolve(words);
  for (const word of words) if (!names.includes(word)) throw new InputError(describeUnknownName('node', word, names));
  return [...new Set(words)];
}

async function changeMembers(added: NodeId[], removed: NodeId[], { faults, person }: Controls): Promise<void> {
  const { accepted, summary } = await faults.changeMembers(added, removed);
  if (accepted) person.note(summary);
  else person.problem(`${summary} timed out, and may still take effect: it needs a majority of both groups`);
}

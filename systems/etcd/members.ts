/**
 * etcd membership changes. A removed member exits, and its data becomes useless. To return, it is added as a new member
 * and starts with an empty data folder and the current member list. These startup settings are kept in a file in the
 * node's directory.
 */

import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { setTimeout as wait } from 'node:timers/promises';
import type { Node } from '../define/system.ts';
import { askGateway } from './gateway.ts';

interface Member {
  readonly ID: string;
  /** Absent until the member has started. */
  readonly name?: string;
  readonly peerURLs: readonly string[];
}

/** A member's startup settings. */
interface Beginning {
  readonly data: string;
  readonly cluster: string;
  readonly state: 'new' | 'existing';
}

/** How long a member that was added may take to serve. */
const JOIN_MS = 15_000;

type Place = Pick<Node, 'id' | 'nodes' | 'url' | 'options' | 'trial' | 'directory' | 'sharedAddress'>;

export function beginningOf(node: Place): Beginning {
  const file = fileOf(node);
  if (existsSync(file)) return JSON.parse(readFileSync(file, 'utf8')) as Beginning;
  const cluster = node.nodes.map((id) => `${id}=${peerUrlOf(node, id)}`).join();
  return { data: 'data', cluster, state: 'new' };
}

/** By trial: the names of its members, until it first tries to change them. */
const founders = new Map<string, readonly string[] | 'changed'>();

export async function memberNames(node: Place): Promise<readonly string[]> {
  const known = founders.get(node.trial);
  if (typeof known === 'object') return known;
  const members = await membersSeenBy(node);
  const names = members.flatMap(({ name }) => name ?? []);
  if (!founders.has(node.trial) && names.length === members.length) founders.set(node.trial, names);
  return names;
}

async function membersSeenBy(node: Place): Promise<readonly Member[]> {
  return (await askGateway<{ readonly members: readonly Member[] }>(node, 'cluster/member/list', {})).members;
}

/** Adds a member and waits until it serves; the nemesis starts its process. Safe to call again during the wait. */
export async function addMember(node: Place, joining: Place): Promise<void> {
  founders.set(node.trial, 'changed');
  const peerUrl = peerUrlOf(joining, joining.id);
  const isJoining = (member: Member): boolean => member.peerURLs.includes(peerUrl);
  let members = await membersSeenBy(node);
  if (!members.some(isJoining)) {
    const added = { peerURLs: [peerUrl] };
    ({ members } = await askGateway<{ readonly members: readonly Member[] }>(node, 'cluster/member/add', added));
  }
  const data = `data-${members.find(isJoining)?.ID}`;
  const cluster = members.map((member) => `${isJoining(member) ? joining.id : member.name}=${member.peerURLs[0]}`);
  const beginning: Beginning = { data, cluster: cluster.join(), state: 'existing' };
  writeFileSync(fileOf(joining), JSON.stringify(beginning));
  const deadline = Date.now() + JOIN_MS;
  while (!(await membersSeenBy(joining).catch(() => [])).some(isJoining)) {
    if (Date.now() > deadline) throw new Error(`${joining.id} was added, but does not serve`);
    await wait(50);
  }
}

export async function removeMember(node: Place, leaving: Place): Promise<void> {
  founders.set(node.trial, 'changed');
  const member = (await membersSeenBy(node)).find(({ name }) => name === leaving.id);
  if (member !== undefined) await askGateway(node, 'cluster/member/remove', { ID: member.ID });
}

const fileOf = ({ directory }: Place): string => `${directory}/beginning.json`;
const peerUrlOf = (node: Place, id: string): string => `http://${node.sharedAddress(id, 'peer')}`;

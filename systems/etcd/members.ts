/**
 * etcd membership changes. A removed member exits, and its data becomes useless. To return, it is added as a new member
 * and starts with an empty data folder and the current member list. These startup settings are kept in a file in the
 * node's directory.
 */

import { randomUUID } from 'node:crypto';
import { existsSync, readFileSync } from 'node:fs';
import { open, rename, utimes, writeFile } from 'node:fs/promises';
import { setTimeout as wait } from 'node:timers/promises';
import { IS_WINDOWS } from '../../runtime/platform.ts';
import { CONFIG_FILE_MTIME } from '../../world/disk/damage.ts';
import type { Node } from '../define/system.ts';
import { requestGateway } from './gateway.ts';

interface Member {
  readonly ID: string;
  /** Absent until the member has started. */
  readonly name?: string;
  readonly peerURLs: readonly string[];
}

interface MemberList {
  readonly header: { readonly member_id: string; readonly raft_term?: string };
  readonly members: readonly Member[];
}

/** The name of a member's data folder, and its `--initial-cluster` and `--initial-cluster-state`. */
interface StartupSettings {
  readonly data: string;
  readonly cluster: string;
  readonly state: 'new' | 'existing';
}

/** How long a member that was added may take to serve. */
const JOIN_TIMEOUT_MS = 15_000;

export type EtcdNode = Pick<Node, 'id' | 'nodes' | 'url' | 'options' | 'trial' | 'directory' | 'sharedAddress'>;

export function readStartupSettings(node: EtcdNode): StartupSettings {
  const file = settingsFileOf(node);
  if (existsSync(file)) return JSON.parse(readFileSync(file, 'utf8')) as StartupSettings;
  const cluster = node.nodes.map((id) => `${id}=${peerUrlOf(node, id)}`).join();
  return { data: 'data', cluster, state: 'new' };
}

/**
 * The file is on the node's disk, so no fault of that disk may leave it empty or damaged. The calls are asynchronous,
 * because a stalled disk answers a sync only after this thread has healed it.
 */
async function writeStartupSettings(node: EtcdNode, settings: StartupSettings): Promise<void> {
  const file = settingsFileOf(node);
  const temporary = `${file}.${randomUUID()}`;
  await writeFile(temporary, JSON.stringify(settings), { flush: true });
  await utimes(temporary, CONFIG_FILE_MTIME, CONFIG_FILE_MTIME);
  await rename(temporary, file);
  // Windows syncs no directory, and has no power cuts either.
  if (IS_WINDOWS) return;
  await using directory = await open(node.directory);
  await directory.sync();
}

/** Caches the members' names until the trial first tries to change the membership. */
const memberNamesByTrial = new Map<string, readonly string[] | 'changed'>();

export async function listMemberNames(node: EtcdNode): Promise<readonly string[]> {
  const cached = memberNamesByTrial.get(node.trial);
  if (typeof cached === 'object') return cached;
  const members = await fetchMembers(node);
  const names = members.flatMap(({ name }) => name ?? []);
  if (!memberNamesByTrial.has(node.trial) && names.length === members.length) memberNamesByTrial.set(node.trial, names);
  return names;
}

export const fetchMemberList = (node: EtcdNode): Promise<MemberList> => requestGateway(node, 'cluster/member/list', {});
const fetchMembers = async (node: EtcdNode): Promise<readonly Member[]> => (await fetchMemberList(node)).members;

/** The nodes whose removal was requested, and that have not joined again. */
const leavingNodes = new Set<string>();
const keyOf = ({ trial, id }: EtcdNode): string => `${trial} ${id}`;

export const mayBeRemoved = (node: EtcdNode): boolean => leavingNodes.has(keyOf(node));

/** Adds a member and waits until it serves; the nemesis starts its process. Safe to call again during the wait. */
export async function addMember(node: EtcdNode, joining: EtcdNode): Promise<void> {
  memberNamesByTrial.set(node.trial, 'changed');
  const peerUrl = peerUrlOf(joining, joining.id);
  const isJoining = (member: Member): boolean => member.peerURLs.includes(peerUrl);
  let members = await fetchMembers(node);
  if (!members.some(isJoining)) {
    const added = { peerURLs: [peerUrl] };
    ({ members } = await requestGateway<{ readonly members: readonly Member[] }>(node, 'cluster/member/add', added));
  }
  const data = `data-${members.find(isJoining)?.ID}`;
  const cluster = members.map((member) => `${isJoining(member) ? joining.id : member.name}=${member.peerURLs[0]}`);
  await writeStartupSettings(joining, { data, cluster: cluster.join(), state: 'existing' });
  const deadline = Date.now() + JOIN_TIMEOUT_MS;
  while (!(await fetchMembers(joining).catch(() => [])).some(isJoining)) {
    if (Date.now() > deadline) throw new Error(`${joining.id} was added, but does not serve`);
    await wait(50);
  }
  leavingNodes.delete(keyOf(joining));
}

export async function removeMember(node: EtcdNode, leaving: EtcdNode): Promise<void> {
  memberNamesByTrial.set(node.trial, 'changed');
  const member = (await fetchMembers(node)).find(({ name }) => name === leaving.id);
  if (member === undefined) return;
  leavingNodes.add(keyOf(leaving));
  await requestGateway(node, 'cluster/member/remove', { ID: member.ID });
}

const settingsFileOf = ({ directory }: EtcdNode): string => `${directory}/beginning.json`;
const peerUrlOf = (node: EtcdNode, id: string): string => `http://${node.sharedAddress(id, 'peer')}`;

/**
 * A server as a member of the cluster that cluster-fields.ts describes. It is outside while its directory has the file
 * "outside".
 */

import { existsSync, readFileSync } from 'node:fs';
import type { IncomingMessage, ServerResponse } from 'node:http';
import { REFUSED } from '../store/http.ts';
import { note } from '../store/journal.ts';
import { thisCase } from '../store/this-case.ts';
import { crash } from './process-habits.ts';

const isMember = (node: string): boolean =>
  !existsSync(`../${node}/outside`) && (process.env.MEMBERS?.includes(node) ?? true);

/** Throws if the server was started in the wrong way. */
export function configuredPeers(): string {
  if (thisCase.cluster !== 'configured') return '';
  const start = existsSync('log') ? 'restart' : 'first';
  if (process.env.START !== start || !existsSync('formatted')) throw new Error(`this start should be a ${start}`);
  return readFileSync('conf/peers', 'utf8');
}

/**
 * Answers questions about the cluster, and refuses clients while the node is outside it. False if the request is left
 * to the store.
 */
export function answersAsMember(
  id: string,
  nodes: readonly string[],
  { url = '' }: IncomingMessage,
  response: ServerResponse,
): boolean {
  if (thisCase.cluster === null) return false;
  if (url === '/member/status') {
    const members = nodes.filter(isMember);
    for (const node of nodes) if (!members.includes(node)) note(`${node} felt membership`);
    if (thisCase.mistake === 'member-must-return-empty') exitAfterReturn(members.includes(id));
    if (thisCase.flaws.includes('aborts-when-removed') && !members.includes(id)) crash(thisCase.seed % 2 === 0);
    response.end(`leader=${members[0]} ${members.map((node) => `member=${node}`)}`);
  } else if (url.startsWith('/member/')) response.writeHead(404).end();
  else if (url.startsWith('/do/') && !isMember(id)) response.writeHead(REFUSED).end();
  return response.writableEnded;
}

let wasRemoved = false;

/** Like etcd, whose removed members stop a moment later, even if they have been added again. */
function exitAfterReturn(isInside: boolean): void {
  if (wasRemoved && isInside) setTimeout(() => process.exit(0), 50);
  wasRemoved ||= !isInside;
}

/** How a replica serves HTTP. A request is JSON in the path. */

import type { IncomingMessage, ServerResponse } from 'node:http';
import type { Request } from './journal.ts';
import type { Replica } from './replica.ts';
import { thisCase } from './this-case.ts';

export const REFUSED = 503;
/** A path may hold two of a hunt's longest values. Node's own limit is 16 KB. */
export const HEADER_LIMIT = { maxHeaderSize: 2 ** 20 };

export function serve(replica: Replica, { url = '' }: IncomingMessage, response: ServerResponse): void {
  if (url === '/jam') replica.feel('jam');
  if (!url.startsWith('/do/')) {
    response.end(url === '/role' ? replica.reportRole() : undefined);
    return;
  }
  const request: Request = JSON.parse(decodeURIComponent(url.slice('/do/'.length)));
  replica.request(request, (reply) => {
    if ('refused' in reply) return void response.writeHead(REFUSED).end();
    const { result } = reply;
    if (!thisCase.quirks.includes('plain-text'))
      return void response.writeHead(200, { 'content-type': 'application/json' }).end(JSON.stringify(result));
    if (result === null) return void response.writeHead(['read', 'get'].includes(request.f) ? 404 : 204).end();
    response
      .writeHead(200, { 'content-type': 'text/plain' })
      .end(typeof result === 'string' ? result : JSON.stringify(result));
  });
}

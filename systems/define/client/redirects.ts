/**
 * Notices a write that an HTTP redirect turned into a GET, whose success says nothing about the write. A response does
 * not tell which redirects led to it, so this follows a call's requests through Node's diagnostics channels. They cover
 * `fetch` and `node:http`, and so the libraries on top of them.
 */

import { AsyncLocalStorage } from 'node:async_hooks';
import { subscribe } from 'node:diagnostics_channel';
import type { ClientRequest, IncomingMessage } from 'node:http';
import { because } from '../../../history/reasons/reason.ts';
import { NonsenseError } from './call-outcome.ts';

interface SentRequest {
  readonly watch: RedirectWatch;
  readonly method: string;
  readonly origin: string;
}

const currentWatch = new AsyncLocalStorage<RedirectWatch>();
const sentRequests = new WeakMap<object, SentRequest>();

/** Watches one call of a client. */
export class RedirectWatch {
  /** The call's latest request that writes, if a redirect answered it. */
  #redirected: (SentRequest & { readonly status: number }) | null = null;
  #mistake: NonsenseError | null = null;

  run<T>(call: () => T): T {
    return currentWatch.run(this, call);
  }

  /** Throws if the call's last write went on as a GET. */
  requireMethodKept(): void {
    if (this.#mistake !== null) throw this.#mistake;
  }

  onRequest({ method, origin }: SentRequest): void {
    const redirected = this.#redirected;
    this.#redirected = null;
    if (method !== 'GET') this.#mistake = null;
    // With a 303 to itself, a server says that it has done the write, and where to see the result (Post/Redirect/Get).
    else if (redirected !== null && (redirected.status !== 303 || redirected.origin !== origin))
      this.#mistake = new NonsenseError(
        because('redirected-to-get', { method: redirected.method, status: redirected.status }),
      );
  }

  onResponse(request: SentRequest, status: number): void {
    if (request.method !== 'GET' && request.method !== 'HEAD' && [301, 302, 303].includes(status))
      this.#redirected = { ...request, status };
  }
}

function noteRequest(request: object, method: string, origin: string): void {
  const watch = currentWatch.getStore();
  if (watch === undefined) return;
  const sent = { watch, method, origin };
  sentRequests.set(request, sent);
  watch.onRequest(sent);
}

function noteResponse(request: object, status = 0): void {
  const sent = sentRequests.get(request);
  sent?.watch.onResponse(sent, status);
}

subscribe('undici:request:create', (message) => {
  const { request } = message as { request: { method: string; origin: string | URL } };
  noteRequest(request, request.method, String(request.origin));
});
subscribe('undici:request:headers', (message) => {
  const { request, response } = message as { request: object; response: { statusCode: number } };
  noteResponse(request, response.statusCode);
});
subscribe('http.client.request.created', (message) => {
  const { request } = message as { request: ClientRequest };
  noteRequest(request, request.method, String(request.getHeader('host')));
});
subscribe('http.client.response.finish', (message) => {
  const { request, response } = message as { request: ClientRequest; response: IncomingMessage };
  noteResponse(request, response.statusCode);
});

/**
 * A client's watch on etcd: one stream to its own member, which stays open while each call starts where the previous
 * one ended. Events are passed on as they come, so that the checker sees any that are repeated or out of order.
 */

import type { FeedItem } from '../../history/declarations/watches.ts';
import { decodeValue, type EtcdEndpoint, fromBase64, streamGateway, toBase64 } from './gateway.ts';

interface WatchResponse {
  readonly header: { readonly revision?: string };
  readonly created?: true;
  readonly canceled?: true;
  readonly cancel_reason?: string;
  /** The oldest revision that can still be watched. */
  readonly compact_revision?: string;
  readonly events?: readonly {
    readonly type?: 'DELETE';
    readonly kv: { readonly key: string; readonly value?: string; readonly mod_revision: string };
  }[];
}

interface Compacted {
  readonly compacted: number;
}

class WatchStream {
  readonly #from: string;
  readonly #to: string;
  readonly #aborter = new AbortController();
  readonly #opened: Promise<void>;
  /** The highest revision that a call has returned. Null once the stream cannot be continued. */
  #position: number | null;
  #arrived: FeedItem[] = [];
  #end: Compacted | Error | null = null;

  constructor(endpoint: EtcdEndpoint, from: string, to: string, after: number, wantsProgress: boolean) {
    this.#from = from;
    this.#to = to;
    this.#position = after;
    const range = { key: toBase64(from), range_end: toBase64(to) };
    const requests = [
      { create_request: { ...range, start_revision: String(after + 1) } },
      ...(wantsProgress ? [{ progress_request: {} }] : []),
    ];
    this.#opened = new Promise((resolve) => {
      const onResponse = (response: WatchResponse): void => {
        this.#receive(response);
        resolve();
      };
      streamGateway(endpoint, 'watch', requests, onResponse, this.#aborter.signal).catch((error: Error) => {
        this.#end ??= error;
        resolve();
      });
    });
  }

  standsAt(from: string, to: string, after: number): boolean {
    return from === this.#from && to === this.#to && after === this.#position;
  }

  /** What has arrived. The end of the stream is reported only after all that came before it. */
  async collect(): Promise<readonly FeedItem[] | Compacted> {
    await this.#opened;
    const items = this.#arrived;
    this.#arrived = [];
    for (const [revision] of items) this.#position = Math.max(this.#position ?? 0, revision);
    if (items.length > 0 || this.#end === null) return items;
    this.close();
    if (this.#end instanceof Error) throw this.#end;
    return this.#end;
  }

  close(): void {
    this.#position = null;
    this.#aborter.abort();
  }

  #receive({ header, created, canceled, cancel_reason, compact_revision, events }: WatchResponse): void {
    if (compact_revision !== undefined) this.#end ??= { compacted: Number(compact_revision) - 1 };
    else if (canceled) this.#end ??= new Error(cancel_reason ?? 'the watch was canceled');
    else if (events === undefined && !created) this.#arrived.push([Number(header.revision ?? 0)]);
    for (const { type, kv } of events ?? []) {
      const value = type === 'DELETE' ? null : decodeValue(kv.value ?? '');
      this.#arrived.push([Number(kv.mod_revision), fromBase64(kv.key), value]);
    }
  }
}

export class Watcher {
  readonly #endpoint: EtcdEndpoint;
  #stream: WatchStream | null = null;

  constructor(endpoint: EtcdEndpoint) {
    this.#endpoint = endpoint;
  }

  watch(from: string, to: string, after: number, wantsProgress = false): Promise<readonly FeedItem[] | Compacted> {
    if (this.#stream === null || !this.#stream.standsAt(from, to, after)) {
      this.close();
      this.#stream = new WatchStream(this.#endpoint, from, to, after, wantsProgress);
    }
    return this.#stream.collect();
  }

  close(): void {
    this.#stream?.close();
  }
}

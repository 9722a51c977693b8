/** A client for the service's server-sent events. */

import { request } from 'node:http';

export interface Event {
  readonly id: number | null;
  readonly kind: string;
  readonly data: { readonly job?: number };
}

/** Reads a stream of events until `enough`, then breaks the connection off. */
export function readEvents(
  url: string,
  enough: (events: readonly Event[]) => boolean,
  lastEventId?: number,
): Promise<Event[]> {
  return new Promise((resolve, reject) => {
    const headers = lastEventId === undefined ? {} : { 'last-event-id': String(lastEventId) };
    const asked = request(url, { headers }, (answer) => {
      let text = '';
      answer.setEncoding('utf8').on('data', (chunk: string) => {
        text += chunk;
        const events = parseEvents(text);
        if (!enough(events)) return;
        asked.destroy();
        resolve(events);
      });
      answer.on('error', () => {});
    });
    asked.on('error', reject);
    asked.end();
  });
}

function parseEvents(text: string): Event[] {
  const blocks = text.split('\n\n').slice(0, -1);
  return blocks.flatMap((block) => {
    const field = (name: string): string | null => new RegExp(`^${name}: (.*)$`, 'm').exec(block)?.[1] ?? null;
    const kind = field('event');
    const id = field('id');
    if (kind === null) return [];
    return [{ id: id === null ? null : Number(id), kind, data: JSON.parse(field('data') ?? '{}') as Event['data'] }];
  });
}

export const has =
  (kind: string, times = 1) =>
  (events: readonly Event[]): boolean =>
    events.filter((event) => event.kind === kind).length >= times;

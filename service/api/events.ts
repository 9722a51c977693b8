/** /api/v1/events: server-sent events. A client that reconnects with its last event id resumes from there. */

import type { Response } from 'express';
import { z } from 'zod';
import type { EventFilter, EventLog, ServiceEvent } from '../events/event-log.ts';
import { Problem } from '../problem.ts';
import type { Job } from '../queue/jobs.ts';
import type { TrialService } from '../trial-service.ts';
import { type AnyRoute, defineRoute } from './route.ts';
import { formatIsoTime, toProgressJson, trialParams } from './schemas.ts';

const MEDIA_TYPE = 'text/event-stream';
const HEARTBEAT_MS = 15_000;
const RETRY_MS = 1000;
const REPLAY_PAGE_SIZE = 500;
/** A client this far behind is disconnected; it can reconnect and resume. */
const BACKLOG_BYTES_MAX = 1 << 20;

/** Tracks open streams, to limit their number and close them on shutdown. */
export class EventStreams {
  readonly #open = new Set<Response>();
  readonly #max: number;

  constructor(max: number) {
    this.#max = max;
  }

  get count(): number {
    return this.#open.size;
  }

  /** Throws Problem 503 when there are too many. */
  add(response: Response): void {
    if (this.#open.size >= this.#max)
      throw new Problem(503, 'too-many-streams', `${this.#max} streams are open already`, { retryAfter: 10 });
    this.#open.add(response);
    response.once('close', () => this.#open.delete(response));
  }

  end(): void {
    for (const response of this.#open) response.end();
  }
}

export function createEventRoutes(trialService: TrialService, streams: EventStreams): AnyRoute[] {
  return [
    defineRoute({
      method: 'get',
      path: '/events',
      id: 'streamEvents',
      tag: 'events',
      summary:
        'Server-sent events: queued, began, trial (its name is known), progress, violation (while the trial runs), ended, deleted; ' +
        '`gap` if missed events are no longer available.',
      query: z.strictObject({
        job: z.coerce.number().int().min(1).optional(),
        trial: trialParams.shape.trial.optional(),
        after: z.coerce
          .number()
          .int()
          .min(0)
          .optional()
          .meta({ description: 'Begin after this event; Last-Event-ID takes precedence. Default: new events only.' }),
      }),
      responses: { 200: { description: 'An endless stream.', media: MEDIA_TYPE } },
      handle({ query: { after, ...filter }, http, response }) {
        if (http.method === 'HEAD') {
          response.type(MEDIA_TYPE).end();
          return null;
        }
        streams.add(response);
        streamEvents(
          trialService.parts.events,
          parseLastEventId(http.headers['last-event-id']) ?? after ?? null,
          filter,
          response,
        );
        return null;
      },
    }),
  ];
}

function parseLastEventId(header: string | string[] | undefined): number | null {
  return typeof header === 'string' && /^\d{1,15}$/.test(header) ? Number(header) : null;
}

/** Replays the stored events that follow `after`, then sends new ones until the connection closes. */
function streamEvents(events: EventLog, after: number | null, filter: EventFilter, response: Response): void {
  response.status(200).set({
    'Content-Type': `${MEDIA_TYPE}; charset=utf-8`,
    'Cache-Control': 'no-store',
    // Stop proxies from buffering the stream.
    'X-Accel-Buffering': 'no',
  });
  const { oldest, newest } = events.getIdRange();
  response.write(`retry: ${RETRY_MS}\n\n`);
  // An id beyond the newest must come from another results folder, so the client starts over.
  const isKnownId = after !== null && after <= newest;
  if (after !== null && (!isKnownId || after < oldest - 1)) response.write(`event: gap\ndata: {}\n\n`);
  let lastSentId = isKnownId ? after : newest;
  for (
    let page = events.listAfter(lastSentId, filter, REPLAY_PAGE_SIZE);
    page.length > 0;
    page = events.listAfter(lastSentId, filter, REPLAY_PAGE_SIZE)
  ) {
    for (const event of page) send(event);
    if (response.writableLength > BACKLOG_BYTES_MAX) break;
  }
  const stopListening = events.listen((event) => {
    if (filter.job !== undefined && event.job !== filter.job) return;
    if (filter.trial !== undefined && event.trial !== filter.trial) return;
    send(event);
  });
  const heartbeat = setInterval(() => response.write(': still here\n\n'), HEARTBEAT_MS);
  response.once('close', () => {
    clearInterval(heartbeat);
    stopListening();
  });

  function send(event: ServiceEvent): void {
    if (event.id <= lastSentId) return;
    lastSentId = event.id;
    if (response.writableLength > BACKLOG_BYTES_MAX) response.end();
    else response.write(`id: ${event.id}\nevent: ${event.kind}\ndata: ${formatEventData(event)}\n\n`);
  }
}

/** One line of JSON. */
function formatEventData({ at, kind, job, trial, data }: ServiceEvent): string {
  const payload = kind === 'progress' ? toProgressJson(data as unknown as NonNullable<Job['progress']>) : data;
  return JSON.stringify({ at: formatIsoTime(at), job, trial, ...(payload as object) });
}

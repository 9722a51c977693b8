/** Starts and stops the store, the queue and the server. The order ensures that no work is lost. */

import { mkdirSync, rmSync } from 'node:fs';
import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join, resolve } from 'node:path';
import { DATABASE_FILE, openConnection, openResultsDatabase } from '../history/store/results-database.ts';
import { TrialListing } from '../history/store/trial-listing.ts';
import { InputError } from '../trial/input-error.ts';
import { BUILT_IN_DEFINITIONS } from '../trial/spec/definitions.ts';
import { Streams } from './api/events.ts';
import { createApp } from './app.ts';
import { EventLog } from './events/event-log.ts';
import { Failures } from './failures.ts';
import { createMetrics } from './metrics.ts';
import { NightMemory } from './nights.ts';
import type { ServiceOptions } from './options.ts';
import { startPruning } from './pruning.ts';
import { JobRunner } from './queue/job-runner.ts';
import { JobTable } from './queue/jobs.ts';
import { openServiceDatabase } from './queue/service-database.ts';
import { isLoopback } from './security/loopback.ts';
import { TOKEN_CHARS_MIN } from './security/token.ts';
import { type ServedStore, takeStore } from './served-store.ts';
import { TrialService } from './trial-service.ts';
import { BackgroundTasks } from './work/background-thread.ts';

export interface Service {
  /** "http://127.0.0.1:7070" */
  readonly url: string;
  /** True if the store is not writable. The service then shows a copy taken at startup. */
  readonly readOnly: boolean;
  /** Refuses new work, stops running jobs, and closes the store. */
  stop(): Promise<void>;
}

/** Timeouts for receiving the headers and the whole request. */
const HEADERS_MS_MAX = 10_000;
const REQUEST_MS_MAX = 120_000;
/** How often those timeouts are checked. */
const CHECKED_EVERY_MS = 5_000;
const KEEP_ALIVE_MS = 5_000;
const HEADERS_BYTES_MAX = 16_384;
/** Grace period for responses in flight at shutdown. */
const LAST_ANSWERS_MS = 2_000;

/** Throws InputError if the service must not listen on the address, and StoreError if the store is unusable. */
export async function startService(options: ServiceOptions): Promise<Service> {
  refuseUnsafe(options);
  const served = takeStore(resolve(options.store));
  try {
    return await serve(served, options);
  } catch (error) {
    served.release();
    throw error;
  }
}

async function serve({ directory, readOnly, release }: ServedStore, options: ServiceOptions): Promise<Service> {
  const own = openServiceDatabase(directory);
  const store = openResultsDatabase(directory, 'read');
  const reading = openConnection(join(directory, DATABASE_FILE), 'read');
  rmSync(join(directory, 'bundles'), { recursive: true, force: true });
  mkdirSync(join(directory, 'reports'), { recursive: true });

  const { definitions = BUILT_IN_DEFINITIONS } = options;
  const listing = new TrialListing(reading);
  const jobs = new JobTable(own);
  const events = new EventLog(own);
  const background = new BackgroundTasks(directory);
  const failures = new Failures(store, listing);
  const nights = new NightMemory(directory);
  const streams = new Streams(options.limits.streamsMax);
  const metrics = createMetrics({ directory, jobs, listing, streams: () => streams.count });
  const jobRunner = new JobRunner({
    jobs,
    events,
    store,
    listing,
    limits: options.limits,
    definitions,
    onEnded: (job) => {
      metrics.jobEnded(job);
      if (job.trial === null) return;
      failures.changed(job.trial);
      background.changed(job.trial);
    },
  });
  const trialService = new TrialService({
    offers: options.offers ?? [],
    project: options.project ?? {},
    definitions,
    store,
    listing,
    jobs,
    jobRunner,
    events,
    background,
    failures,
    nights,
    limits: options.limits,
  });
  let stopping = false;
  const unready = (): string | null => {
    if (stopping) return 'the service is stopping';
    try {
      listing.line('');
      jobs.count('waiting');
      return null;
    } catch {
      return 'the results folder cannot be read';
    }
  };
  const app = createApp({ options, readOnly, trialService, streams, metrics, unready });

  const server = createServer({ maxHeaderSize: HEADERS_BYTES_MAX, connectionsCheckingInterval: CHECKED_EVERY_MS }, app);
  server.headersTimeout = HEADERS_MS_MAX;
  server.requestTimeout = REQUEST_MS_MAX;
  server.keepAliveTimeout = KEEP_ALIVE_MS;
  server.maxConnections = options.limits.connectionsMax;
  const close = async (): Promise<void> => {
    await background.close();
    nights.close();
    reading.close();
    store.close();
    own.close();
    release();
  };
  try {
    await listen(server, options);
  } catch (error) {
    await close();
    throw error;
  }
  jobRunner.start();
  const stopPruning = options.prune && !readOnly ? startPruning(trialService, options.prune) : null;
  return {
    url: urlOf(options.host, (server.address() as AddressInfo).port),
    readOnly,
    async stop() {
      stopping = true;
      const closed = new Promise<void>((done) => server.close(() => done()));
      streams.end();
      server.closeIdleConnections();
      await Promise.all([jobRunner.stop(), stopPruning?.()]);
      setTimeout(() => server.closeAllConnections(), LAST_ANSWERS_MS).unref();
      await closed;
      await close();
    },
  };
}

/** Requires a token on non-loopback addresses, where anyone could otherwise start, read and delete trials. */
function refuseUnsafe({ host, token }: ServiceOptions): void {
  if (token === null && !isLoopback(host))
    throw new InputError(
      `"${host}" is not a loopback address: set ORDEAL_TOKEN to a token of ${TOKEN_CHARS_MIN} characters or more, or listen on 127.0.0.1`,
    );
  if (token !== null && !/^[\x21-\x7e]{16,500}$/.test(token))
    throw new InputError(
      `the token needs ${TOKEN_CHARS_MIN} to 500 visible ASCII characters: for example \`openssl rand -hex 32\``,
    );
}

function listen(server: Server, { host, port }: ServiceOptions): Promise<void> {
  return new Promise((done, failed) => {
    server.once('error', (error: NodeJS.ErrnoException) => {
      failed(new InputError(`cannot listen on ${host}:${port} (${error.code}): choose another --port or --host`));
    });
    server.listen(port, host, () => done());
  });
}

function urlOf(host: string, port: number): string {
  return `http://${host.includes(':') ? `[${host}]` : host}:${port}`;
}

/**
 * Starts and stops the service of `ordeal serve`: its databases, job queue and HTTP server. On shutdown, running jobs
 * end before the databases close, so that no result is lost.
 */

import { mkdirSync } from 'node:fs';
import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join, resolve } from 'node:path';
import { borrowReserve } from '../history/store/disk-space.ts';
import { DATABASE_FILE, openConnection, openResultsDatabase } from '../history/store/results-database.ts';
import { createDiskFullError, isDiskFullError } from '../history/store/store-error.ts';
import { TrialListing } from '../history/store/trial-listing.ts';
import { InputError } from '../trial/input-error.ts';
import { BUILT_IN_DEFINITIONS } from '../trial/spec/definitions.ts';
import { EventStreams } from './api/events.ts';
import { createApp } from './app.ts';
import { EventLog } from './events/event-log.ts';
import { describeFullDisk, maintainReserve } from './full-disk.ts';
import { createMetrics } from './metrics.ts';
import { NightlyRunCache } from './nightly-runs.ts';
import type { ServiceOptions } from './options.ts';
import { startPruning } from './pruning.ts';
import { FailureBacklog } from './queue/backlog.ts';
import { JobRunner } from './queue/job-runner.ts';
import { JobTable } from './queue/jobs.ts';
import { openServiceDatabase } from './queue/service-database.ts';
import { acquireResultsFolder, type ServedFolder } from './results-folder.ts';
import { describeOpenAccess, requireSafeAccess } from './security/access.ts';
import { TrialService } from './trial-service.ts';
import { BackgroundTasks } from './work/background-thread.ts';

export interface HttpService {
  /** "http://127.0.0.1:7070" */
  readonly url: string;
  /** True if the results folder is not writable. The service then shows a copy taken at startup. */
  readonly readOnly: boolean;
  /** What the operator must know at this moment. Every page shows it too. */
  listWarnings(): string[];
  /** Refuses new work, stops running jobs, and closes the databases. */
  stop(): Promise<void>;
}

/** Timeouts for receiving the headers and the whole request. */
const HEADERS_MS_MAX = 10_000;
const REQUEST_MS_MAX = 120_000;
/** How often those timeouts are checked. */
const TIMEOUT_CHECK_INTERVAL_MS = 5_000;
const KEEP_ALIVE_MS = 5_000;
const HEADERS_BYTES_MAX = 16_384;
/** Grace period for responses in flight at shutdown. */
const DRAIN_TIMEOUT_MS = 2_000;

/**
 * Throws InputError if the service must not listen on the address, and StoreError if the results folder is unusable.
 */
export async function startService(options: ServiceOptions): Promise<HttpService> {
  requireSafeAccess(options);
  const refillReserve = borrowReserve(options.store);
  let folder: ServedFolder | undefined;
  try {
    folder = acquireResultsFolder(resolve(options.store));
    return await serve(folder, options);
  } catch (error) {
    folder?.release();
    refillReserve();
    throw isDiskFullError(error) ? createDiskFullError(options.store) : error;
  }
}

async function serve({ directory, readOnly, release }: ServedFolder, options: ServiceOptions): Promise<HttpService> {
  const serviceDatabase = openServiceDatabase(directory);
  const database = openResultsDatabase(directory, 'read');
  const listingConnection = openConnection(join(directory, DATABASE_FILE), 'read');
  mkdirSync(join(directory, 'reports'), { recursive: true });

  const { definitions = BUILT_IN_DEFINITIONS, config } = options;
  const listing = new TrialListing(listingConnection);
  const jobs = new JobTable(serviceDatabase);
  const events = new EventLog(serviceDatabase);
  const background = new BackgroundTasks(directory);
  const backlog = new FailureBacklog(database, { files: definitions.files, config });
  const nightlyRuns = new NightlyRunCache(directory);
  const streams = new EventStreams(options.limits.streamsMax);
  const metrics = createMetrics({ directory, jobs, listing, streams: () => streams.count });
  const jobRunner = new JobRunner({
    jobs,
    events,
    database,
    listing,
    limits: options.limits,
    definitions,
    config,
    onEnded: (job) => {
      metrics.recordJobEnd(job);
      if (job.trial === null) return;
      background.invalidate(job.trial);
      // A job that was killed has not listed its trial.
      backlog.listAndLabel();
    },
  });
  const trialService = new TrialService({
    offers: options.offers ?? [],
    project: options.project ?? {},
    definitions,
    database,
    listing,
    jobs,
    jobRunner,
    events,
    background,
    backlog,
    nightlyRuns,
    limits: options.limits,
  });
  let isStopping = false;
  const whyNotReady = (): string | null => {
    if (isStopping) return 'the service is stopping';
    try {
      // One cheap query on each database shows that both can be read.
      listing.findTrial('');
      jobs.count('waiting');
      return null;
    } catch {
      return 'the results folder cannot be read';
    }
  };
  const listWarnings = (): string[] =>
    [
      describeOpenAccess(options),
      readOnly ? null : describeFullDisk(directory),
      ...jobRunner.describeUploadsWithoutRoom(),
    ].filter((warning) => warning !== null);
  const app = createApp({ options, readOnly, trialService, streams, metrics, whyNotReady, listWarnings });

  const server = createServer(
    { maxHeaderSize: HEADERS_BYTES_MAX, connectionsCheckingInterval: TIMEOUT_CHECK_INTERVAL_MS },
    app,
  );
  server.headersTimeout = HEADERS_MS_MAX;
  server.requestTimeout = REQUEST_MS_MAX;
  server.keepAliveTimeout = KEEP_ALIVE_MS;
  server.maxConnections = options.limits.connectionsMax;
  const close = async (): Promise<void> => {
    metrics.close();
    await background.close();
    nightlyRuns.close();
    listingConnection.close();
    database.close();
    serviceDatabase.close();
    release();
  };
  try {
    await background.waitUntilReady();
    await listen(server, options);
  } catch (error) {
    await close();
    throw error;
  }
  const stopRefilling = readOnly ? null : maintainReserve(directory);
  jobRunner.start();
  backlog.listAndLabel();
  const stopPruning = options.prune && !readOnly ? startPruning(trialService, options.prune) : null;
  return {
    url: formatUrl(options.host, (server.address() as AddressInfo).port),
    readOnly,
    listWarnings,
    async stop() {
      isStopping = true;
      stopRefilling?.();
      const closed = new Promise<void>((done) => server.close(() => done()));
      streams.end();
      server.closeIdleConnections();
      await Promise.all([backlog.stop(), jobRunner.stop(), stopPruning?.()]);
      setTimeout(() => server.closeAllConnections(), DRAIN_TIMEOUT_MS).unref();
      await closed;
      await close();
    },
  };
}

function listen(server: Server, { host, port }: ServiceOptions): Promise<void> {
  return new Promise((done, reject) => {
    server.once('error', (error: NodeJS.ErrnoException) => {
      reject(new InputError(`cannot listen on ${host}:${port} (${error.code}): choose another --port or --host`));
    });
    server.listen(port, host, () => done());
  });
}

function formatUrl(host: string, port: number): string {
  return `http://${host.includes(':') ? `[${host}]` : host}:${port}`;
}

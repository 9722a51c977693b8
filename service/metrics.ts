/** Prometheus metrics: the queue, the trials, the requests, and the process itself. */

import type { RequestHandler } from 'express';
import { Counter, collectDefaultMetrics, Gauge, Histogram, Registry } from 'prom-client';
import { measureDatabase, measureResultsFolder } from '../history/store/results-folder.ts';
import type { TrialListing } from '../history/store/trial-listing.ts';
import { JOB_STATES, type Job, type JobTable } from './queue/jobs.ts';

/** Measuring the folder visits every file, so no request does it. */
const MEASURE_INTERVAL_MS = 3_600_000;

export interface Metrics {
  readonly registry: Registry;
  readonly observe: RequestHandler;
  recordJobEnd(job: Job): void;
  close(): void;
}

export function createMetrics(parts: {
  readonly directory: string;
  readonly jobs: JobTable;
  readonly listing: TrialListing;
  readonly streams: () => number;
}): Metrics {
  const registry = new Registry();
  collectDefaultMetrics({ register: registry, prefix: 'ordeal_' });
  const registers = [registry];
  new Gauge({
    name: 'ordeal_queue_jobs',
    help: 'Jobs in the queue by state.',
    labelNames: ['state'],
    registers,
    collect() {
      for (const state of JOB_STATES) this.set({ state }, parts.jobs.count(state));
    },
  });
  let countedVersion: number | null = null;
  new Gauge({
    name: 'ordeal_trials',
    help: 'Trials in the results folder by outcome.',
    labelNames: ['outcome'],
    registers,
    collect() {
      const version = parts.listing.readDataVersion();
      if (version === countedVersion) return;
      this.reset();
      for (const [outcome, count] of parts.listing.countByOutcome()) this.set({ outcome }, count);
      countedVersion = version;
    },
  });
  const storeBytes = new Gauge({
    name: 'ordeal_store_bytes',
    help: 'Size of the results folder: its database and, measured hourly, its reports and the node files of ended trials.',
    labelNames: ['part'],
    registers,
    async collect() {
      this.set({ part: 'database' }, await measureDatabase(parts.directory));
    },
  });
  const measureFolder = async (): Promise<void> => {
    try {
      const running = parts.listing.page({ state: 'running' }, Number.POSITIVE_INFINITY).trials.map(({ id }) => id);
      for (const [part, bytes] of Object.entries(await measureResultsFolder(parts.directory, running)))
        storeBytes.set({ part }, bytes);
    } catch {
      // The last sizes stay. /ready reports a database that cannot be read.
    }
  };
  void measureFolder();
  const measuring = setInterval(measureFolder, MEASURE_INTERVAL_MS).unref();
  new Gauge({
    name: 'ordeal_event_streams',
    help: 'Open event streams.',
    registers,
    collect() {
      this.set(parts.streams());
    },
  });
  const endedJobs = new Counter({
    name: 'ordeal_jobs_ended_total',
    help: 'Jobs that have ended since the service started.',
    labelNames: ['kind', 'state', 'outcome'],
    registers,
  });
  const jobSeconds = new Histogram({
    name: 'ordeal_job_seconds',
    help: 'How long jobs ran.',
    labelNames: ['kind'],
    buckets: [1, 3, 10, 30, 60, 120, 300, 600, 1800],
    registers,
  });
  const requests = new Histogram({
    name: 'ordeal_http_request_seconds',
    help: 'Time to answer requests; includes the full duration of event streams.',
    labelNames: ['method', 'route', 'status'],
    buckets: [0.001, 0.003, 0.01, 0.03, 0.1, 0.3, 1, 3, 10],
    registers,
  });
  return {
    registry,
    close: () => clearInterval(measuring),
    observe(request, response, next) {
      const startedAtMs = performance.now();
      response.once('finish', () => {
        // Label by route pattern, not URL: URLs are unbounded, and each label value creates a time series.
        const route = request.route === undefined ? 'none' : `${request.baseUrl}${String(request.route.path)}`;
        const seconds = (performance.now() - startedAtMs) / 1000;
        requests.observe({ method: request.method, route, status: response.statusCode }, seconds);
      });
      next();
    },
    recordJobEnd({ task, state, outcome, beganAt, endedAt }) {
      endedJobs.inc({ kind: task.kind, state, outcome: outcome ?? 'none' });
      if (beganAt !== null && endedAt !== null) jobSeconds.observe({ kind: task.kind }, (endedAt - beganAt) / 1000);
    },
  };
}

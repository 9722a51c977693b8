/** Updates a running trial's counters, roles and chart from server-sent events. */

import { type RateChart, rateChart } from './charts.ts';

interface Progress {
  readonly phase: string;
  readonly elapsedMs: number;
  readonly ok: number;
  readonly fail: number;
  readonly info: number;
  readonly leader: string | null;
  readonly faults: readonly string[];
  readonly roles: { readonly [node: string]: string };
}

const AGAIN_AFTER_MS = 2000;
const STATES_OF_ITS_OWN = new Set(['leader', 'candidate', 'pre-candidate', 'follower', 'paused', 'killed', 'exited']);

export function watch(panel: HTMLElement): void {
  const job = Number(panel.dataset.job);
  const place = (name: string): HTMLElement | null => panel.querySelector(`[data-live="${name}"]`);
  const say = (name: string, text: string): void => {
    const element = place(name);
    if (element !== null) element.textContent = text;
  };
  const canvas = place('chart');
  const chart = canvas instanceof HTMLCanvasElement ? rateChart(canvas) : null;
  let last: Progress | null = null;
  /** Id of the last event received; a new stream resumes after it. */
  let heard = panel.dataset.after ?? '0';

  const connect = (): void => {
    const source = new EventSource(`/api/v1/events?job=${job}&after=${heard}`);
    const on = (kind: string, handle: (data: string) => void): void =>
      source.addEventListener(kind, (event) => {
        const { lastEventId, data } = event as MessageEvent<string>;
        heard = lastEventId || heard;
        handle(data);
      });
    on('progress', (data) => {
      const progress = JSON.parse(data) as Progress;
      show(progress, last, say, place('roles'), chart);
      last = progress;
    });
    on('violation', (data) => {
      const { elapsedMs, text } = JSON.parse(data) as { elapsedMs: number; text: string };
      say('violation', text);
      chart?.markViolation(elapsedMs / 1000);
    });
    on('began', () => say('state', 'running'));
    on('trial', (data) => {
      const { trial } = JSON.parse(data) as { trial: string };
      if (location.pathname.startsWith('/trials/')) return;
      // Close the stream first. Otherwise an `ended` event could reload this page before the browser leaves it.
      source.close();
      location.replace(`/trials/${encodeURIComponent(trial)}`);
    });
    on('ended', () => {
      source.close();
      location.reload();
    });
    source.addEventListener('open', () => say('state', last === null ? 'waiting' : 'running'));
    source.addEventListener('error', () => {
      say('state', 'connection lost, trying again');
      // The browser reconnects after a lost connection, but gives up after a non-stream response such as a proxy's 502.
      if (source.readyState === EventSource.CLOSED) setTimeout(connect, AGAIN_AFTER_MS);
    });
  };
  connect();
}

function show(
  now: Progress,
  before: Progress | null,
  say: (name: string, text: string) => void,
  roles: HTMLElement | null,
  chart: RateChart | null,
): void {
  const done = (progress: Progress): number => progress.ok + progress.fail + progress.info;
  const elapsed = now.elapsedMs - (before?.elapsedMs ?? 0);
  const rate = elapsed <= 0 ? 0 : ((done(now) - (before === null ? 0 : done(before))) * 1000) / elapsed;
  say('state', 'running');
  // The main phase needs no label besides "running".
  say('phase', now.phase === 'ordeal' ? '' : now.phase);
  say('elapsed', `${(now.elapsedMs / 1000).toFixed(1)} s`);
  for (const name of ['ok', 'fail', 'info'] as const) say(name, String(now[name]));
  say('rate', rate.toFixed(0));
  say('leader', now.leader ?? '–');
  say('faults', now.faults.length === 0 ? 'none' : now.faults.join('; '));
  roles?.replaceChildren(
    ...Object.entries(now.roles).map(([node, role]) => {
      const item = document.createElement('li');
      item.className = `role ${STATES_OF_ITS_OWN.has(role) ? role : ''}`;
      const name = document.createElement('b');
      name.textContent = node;
      item.append(name, ` ${role}`);
      return item;
    }),
  );
  chart?.add(now.elapsedMs / 1000, rate, now.faults.length);
}

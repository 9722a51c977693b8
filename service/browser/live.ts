/** Updates a running trial's counters, roles and chart from server-sent events. */

import { createRateChart, type RateChart } from './charts.ts';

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

const RECONNECT_DELAY_MS = 2000;
const STYLED_ROLES = new Set(['leader', 'candidate', 'pre-candidate', 'follower', 'paused', 'killed', 'exited']);

export function watchJob(panel: HTMLElement): void {
  const job = Number(panel.dataset.job);
  const findLiveElement = (name: string): HTMLElement | null => panel.querySelector(`[data-live="${name}"]`);
  const setText = (name: string, text: string): void => {
    const element = findLiveElement(name);
    if (element !== null) element.textContent = text;
  };
  const canvas = findLiveElement('chart');
  const chart = canvas instanceof HTMLCanvasElement ? createRateChart(canvas) : null;
  let previous: Progress | null = null;
  /** Id of the last event received; a new stream resumes after it. */
  let resumeAfterId = panel.dataset.after ?? '0';

  const connect = (): void => {
    const source = new EventSource(`/api/v1/events?job=${job}&after=${resumeAfterId}`);
    const on = (kind: string, handle: (data: string) => void): void =>
      source.addEventListener(kind, (event) => {
        const { lastEventId, data } = event as MessageEvent<string>;
        resumeAfterId = lastEventId || resumeAfterId;
        handle(data);
      });
    on('progress', (data) => {
      const progress = JSON.parse(data) as Progress;
      showProgress(progress, previous, setText, findLiveElement('roles'), chart);
      previous = progress;
    });
    on('violation', (data) => {
      const { elapsedMs, text } = JSON.parse(data) as { elapsedMs: number; text: string };
      setText('violation', text);
      chart?.markViolation(elapsedMs / 1000);
    });
    on('began', () => setText('state', 'running'));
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
    source.addEventListener('open', () => setText('state', previous === null ? 'waiting' : 'running'));
    source.addEventListener('error', () => {
      setText('state', 'connection lost, trying again');
      // The browser reconnects after a lost connection, but gives up after a non-stream response such as a proxy's 502.
      if (source.readyState === EventSource.CLOSED) setTimeout(connect, RECONNECT_DELAY_MS);
    });
  };
  connect();
}

function showProgress(
  current: Progress,
  previous: Progress | null,
  setText: (name: string, text: string) => void,
  roles: HTMLElement | null,
  chart: RateChart | null,
): void {
  const countCompleted = (progress: Progress): number => progress.ok + progress.fail + progress.info;
  const intervalMs = current.elapsedMs - (previous?.elapsedMs ?? 0);
  const rate =
    intervalMs <= 0
      ? 0
      : ((countCompleted(current) - (previous === null ? 0 : countCompleted(previous))) * 1000) / intervalMs;
  setText('state', 'running');
  // The main phase needs no label besides "running".
  setText('phase', current.phase === 'ordeal' ? '' : current.phase);
  setText('elapsed', `${(current.elapsedMs / 1000).toFixed(1)} s`);
  for (const name of ['ok', 'fail', 'info'] as const) setText(name, String(current[name]));
  setText('rate', rate.toFixed(0));
  setText('leader', current.leader ?? '–');
  setText('faults', current.faults.length === 0 ? 'none' : current.faults.join('; '));
  roles?.replaceChildren(
    ...Object.entries(current.roles).map(([node, role]) => {
      const item = document.createElement('li');
      item.className = `role ${STYLED_ROLES.has(role) ? role : ''}`;
      const name = document.createElement('b');
      name.textContent = node;
      item.append(name, ` ${role}`);
      return item;
    }),
  );
  chart?.add(current.elapsedMs / 1000, rate, current.faults.length);
}

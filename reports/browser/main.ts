/**
 * Entry point of a trial report's script: decodes the embedded data and mounts the timeline, table, charts and log. The
 * verdict and its proof are static HTML and need no script.
 */

import { locateBundles } from './bundle-paths.ts';
import { mountCharts } from './charts.ts';
import { createControls } from './controls.ts';
import { wireCopyButtons } from './copy.ts';
import { decodePage } from './decode.ts';
import { DetailsPane } from './details.ts';
import { wireDownloads } from './downloads.ts';
import { createElement, requireElement } from './element.ts';
import { mountWhenOpened, openSection } from './folds.ts';
import { LogView } from './log.ts';
import { buildTimelineModel, type TimelineModel } from './model.ts';
import { mountProofDetails } from './proof-details.ts';
import { installShortcuts } from './shortcuts.ts';
import { mountOperationsTable } from './table.ts';
import { TimelineCanvas } from './timeline/timeline.ts';
import { View } from './timeline/view.ts';

document.documentElement.classList.add('js');
wireCopyButtons();
locateBundles('..');
// The report of a trial without operations has no timeline.
if (document.getElementById('timeline-root') !== null)
  start().catch((error: unknown) => {
    const reason = error instanceof Error ? error.message : String(error);
    requireElement('timeline').closest('details')?.setAttribute('open', '');
    requireElement('timeline-root').replaceChildren(
      createElement(
        'p',
        { role: 'alert' },
        `The timeline could not be drawn: ${reason}. The verdict and its proof are not affected.`,
      ),
    );
  });

async function start(): Promise<void> {
  const model = buildTimelineModel(await decodePage());
  wireDownloads(model.page);
  const view = new View(model);
  let timeline: TimelineCanvas | undefined;
  mountWhenOpened('timeline-root', (container) => {
    timeline = mountTimeline(container, model, view);
  });
  const proofDetails = document.getElementById('proof-details');
  if (proofDetails !== null) mountProofDetails(proofDetails, model, view);
  mountWhenOpened('operations-root', (container) => mountOperationsTable(container, model, view));
  mountWhenOpened('charts-root', (container) => mountCharts(container, model, view));
  mountWhenOpened('log-root', (container) => new LogView(container, model.page));
  const applyFragment = (hash: string): void => {
    openSection(view.applyFragment(hash) ? 'timeline' : hash.slice(1));
  };
  addEventListener('hashchange', ({ newURL }) => {
    // Use the event's URL, because the page may already have overwritten location.hash.
    const { hash } = new URL(newURL);
    applyFragment(hash);
    if (hash === '#timeline' || hash.includes('=')) timeline?.focus();
  });
  applyFragment(location.hash);
  document.documentElement.dataset.ready = String(Math.round(performance.now()));
}

function mountTimeline(root: HTMLElement, model: TimelineModel, view: View): TimelineCanvas {
  const controls = createControls(model, view);
  root.append(createLegend(model), controls.element);
  const timeline = new TimelineCanvas(root, model, view);
  root.append(new DetailsPane(model, view).element);
  controls.help.addEventListener('click', installShortcuts(model, view, controls.search, controls.showStatus));
  return timeline;
}

function createLegend({ page, spans, messages, lanes, sharesLanes }: TimelineModel): HTMLElement {
  const createItem = (kind: string, text: string): HTMLElement => createElement('span', { class: `key ${kind}` }, text);
  const legend = createElement(
    'p',
    { class: 'legend' },
    createItem('ok', 'ok'),
    createItem('fail', 'fail: did not happen'),
    createItem('info', 'info: may have happened'),
  );
  const states = [...spans.values()].flat();
  const roles = ['leader', 'candidate', 'follower'].filter((name) => states.some(({ role }) => role?.endsWith(name)));
  legend.append(...roles.map((role) => createItem(role, role)));
  if (states.some(({ up, paused }) => !up || paused)) legend.append(createItem('down', 'down or paused'));
  if (page.orders.length > 0) legend.append(createItem('step', 'when it can have taken effect'));
  if (messages.some(({ arrivedAt }) => arrivedAt === null))
    legend.append(createElement('span', { class: 'key-text' }, '✕ message lost'));
  if (lanes.some(({ processes }) => processes.length > 1))
    legend.append(
      createElement(
        'span',
        { class: 'key-note' },
        `client 3 → 19: ${sharesLanes ? 'successive clients that share a row' : 'one client, with a new number after an unknown outcome'}`,
      ),
    );
  return legend;
}

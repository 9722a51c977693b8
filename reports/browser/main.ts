/**
 * Entry point of the page's script: unpacks the data and fills the page's containers. The first screen needs no script.
 */

import { chartsOf } from './charts.ts';
import { controlsOf } from './controls.ts';
import { wireCopyButtons } from './copy.ts';
import { decodePage } from './decode.ts';
import { Details } from './details.ts';
import { wireDownloads } from './downloads.ts';
import { element, place } from './element.ts';
import { listenToKeys } from './keys.ts';
import { LogView } from './log.ts';
import { type Model, modelOf } from './model.ts';
import { operationsTable } from './table.ts';
import { Timeline } from './timeline/timeline.ts';
import { View } from './timeline/view.ts';

document.documentElement.classList.add('js');
wireCopyButtons();
// The report of a trial without operations has no timeline.
if (document.getElementById('timeline-root') !== null)
  start().catch((error: unknown) => {
    const why = error instanceof Error ? error.message : String(error);
    place('timeline-root').replaceChildren(
      element(
        'p',
        { role: 'alert' },
        `The timeline could not be drawn: ${why}. The verdict and its proof are not affected.`,
      ),
    );
  });

async function start(): Promise<void> {
  const model = modelOf(await decodePage());
  wireDownloads(model.page);
  const view = new View(model);
  const controls = controlsOf(model, view);
  const root = place('timeline-root');
  root.append(legend(model), controls.element);
  const timeline = new Timeline(root, model, view);
  root.append(new Details(model, view).element);
  const openHelp = listenToKeys(model, view, controls.search, controls.say);
  controls.help.addEventListener('click', openHelp);
  if (model.page.operations.length > 0) operationsTable(place('operations-root'), model, view);
  const charts = document.getElementById('charts-root');
  if (charts !== null) chartsOf(charts, model, view);
  const log = document.getElementById('log-root');
  if (log !== null) new LogView(log, model.page);
  const readAddress = (hash: string): void => {
    if (view.readAddress(hash)) place('timeline').scrollIntoView({ block: 'start' });
  };
  addEventListener('hashchange', ({ newURL }) => {
    // Use the event's URL, because the page may already have overwritten location.hash.
    const { hash } = new URL(newURL);
    readAddress(hash);
    if (hash === '#log') document.getElementById('log-search')?.focus();
    else timeline.focus();
  });
  readAddress(location.hash);
  document.documentElement.dataset.ready = String(Math.round(performance.now()));
}

function legend({ page, spans, messages, lanes, sharesLanes }: Model): HTMLElement {
  const item = (kind: string, text: string): HTMLElement => element('span', { class: `key ${kind}` }, text);
  const made = element(
    'p',
    { class: 'legend' },
    item('ok', 'ok'),
    item('fail', 'fail: did not happen'),
    item('info', 'info: may have happened'),
  );
  const states = [...spans.values()].flat();
  const roles = ['leader', 'candidate', 'follower'].filter((name) => states.some(({ role }) => role?.endsWith(name)));
  made.append(...roles.map((role) => item(role, role)));
  if (states.some(({ up, paused }) => !up || paused)) made.append(item('down', 'down or paused'));
  if (page.orders.length > 0) made.append(item('step', 'when it can have taken effect'));
  if (messages.some(({ arrivedAt }) => arrivedAt === null))
    made.append(element('span', { class: 'key-text' }, '✕ message lost'));
  if (lanes.some(({ tenures }) => tenures.length > 1))
    made.append(
      element(
        'span',
        { class: 'key-note' },
        `client 3 → 19: ${sharesLanes ? 'successive clients that share a row' : 'one client, with a new number after an unknown outcome'}`,
      ),
    );
  return made;
}

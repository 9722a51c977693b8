/** Keyboard shortcuts. One list drives both the handler and the help dialog. */

import { copyText } from './copy.ts';
import { element, place } from './element.ts';
import type { Model } from './model.ts';
import { nextAnomaly, stepFault, stepOperation } from './navigation.ts';
import type { View } from './timeline/view.ts';

interface Command {
  readonly key: string;
  readonly what: string;
  readonly run: () => void;
  /** Whether the command scrolls the timeline into view. */
  readonly shows?: true;
}

/** Scrolls only if the timeline is not already visible. */
function showTimeline(): void {
  const { top, bottom } = place('timeline-root').getBoundingClientRect();
  if (top > innerHeight / 2 || bottom < innerHeight / 3) place('timeline').scrollIntoView({ block: 'start' });
}

/** Returns a function that opens the help. */
export function listenToKeys(
  model: Model,
  view: View,
  search: HTMLInputElement,
  say: (text: string) => void,
): () => void {
  const copyLink = (): void => {
    const link = `${location.href.replace(/#.*$/, '')}${view.address()}`;
    void copyText(link).then((copied) => say(copied ? 'Link to this view copied.' : `Copy this link: ${link}`));
  };
  const help = element('dialog', { class: 'help', 'aria-labelledby': 'help-title' });
  const openHelp = (): void => {
    if (!help.open) help.showModal();
  };
  const commands: readonly Command[] = [
    { key: 'w', what: 'zoom in', run: () => view.zoom(0.6) },
    { key: 's', what: 'zoom out', run: () => view.zoom(1 / 0.6) },
    { key: 'a', what: 'pan left', run: () => view.pan(-0.2) },
    { key: 'd', what: 'pan right', run: () => view.pan(0.2) },
    { key: '0', what: 'the whole trial', run: () => view.window(0, model.end) },
    { key: 'p', what: 'the whole proof', run: () => view.showProof(view.state.anomaly), shows: true },
    { key: 'e', what: 'next anomaly', run: () => nextAnomaly(model, view), shows: true },
    { key: '[', what: 'previous fault', run: () => stepFault(model, view, -1), shows: true },
    { key: ']', what: 'next fault', run: () => stepFault(model, view, 1), shows: true },
    {
      key: ',',
      what: 'previous operation (on the selected key)',
      run: () => stepOperation(model, view, -1),
      shows: true,
    },
    {
      key: '.',
      what: 'next operation (on the selected key)',
      run: () => stepOperation(model, view, 1),
      shows: true,
    },
    { key: '/', what: 'search operations', run: () => search.focus() },
    { key: 'y', what: 'copy a link to this view', run: copyLink },
    { key: 'Escape', what: 'clear the selection', run: () => view.select(null) },
    { key: '?', what: 'this help', run: openHelp },
  ];
  const enabled = element('input', { type: 'checkbox', id: 'keys-on' });
  enabled.checked = true;
  const close = element('button', { type: 'button' }, 'Close');
  close.addEventListener('click', () => help.close());
  const list = element('dl', { class: 'rows' });
  for (const { key, what } of commands)
    list.append(element('div', {}, element('dt', {}, element('kbd', {}, key)), element('dd', {}, what)));
  help.append(
    element('h2', { id: 'help-title' }, 'Keys'),
    list,
    element(
      'p',
      {},
      'With the pointer: drag to move, Ctrl and wheel to zoom, Shift and wheel to move, double click to zoom in, click to select.',
    ),
    element('p', {}, enabled, element('label', { for: 'keys-on' }, ' shortcuts work anywhere on the page')),
    close,
  );
  document.body.append(help);
  document.addEventListener('keydown', (event) => {
    if (event.ctrlKey || event.metaKey || event.altKey || help.open) return;
    const target = event.target instanceof HTMLElement ? event.target : null;
    if (target !== null && (/^(INPUT|SELECT|TEXTAREA)$/.test(target.tagName) || target.isContentEditable)) return;
    if (!enabled.checked && target?.tagName !== 'CANVAS') return;
    const command = commands.find(({ key }) => key === event.key);
    if (command === undefined) return;
    event.preventDefault();
    command.run();
    if (command.shows === true) showTimeline();
  });
  return openHelp;
}

/** Keyboard shortcuts. One list drives both the handler and the help dialog. */

import { copyText } from './copy.ts';
import { createElement, requireElement } from './element.ts';
import type { TimelineModel } from './model.ts';
import { selectAdjacentFault, selectAdjacentOperation, showNextAnomaly } from './navigation.ts';
import type { View } from './timeline/view.ts';

interface Shortcut {
  readonly key: string;
  readonly description: string;
  readonly run: () => void;
  /** Whether the command scrolls the timeline into view. */
  readonly scrollsToTimeline?: true;
}

/** Scrolls only if the timeline is not already visible. */
function showTimeline(): void {
  const { top, bottom } = requireElement('timeline-root').getBoundingClientRect();
  if (top > innerHeight / 2 || bottom < innerHeight / 3) requireElement('timeline').scrollIntoView({ block: 'start' });
}

/** Returns a function that opens the help. */
export function installShortcuts(
  model: TimelineModel,
  view: View,
  search: HTMLInputElement,
  showStatus: (text: string) => void,
): () => void {
  const copyLink = (): void => {
    const link = `${location.href.replace(/#.*$/, '')}${view.toFragment()}`;
    void copyText(link).then((copied) => showStatus(copied ? 'Link to this view copied.' : `Copy this link: ${link}`));
  };
  const help = createElement('dialog', { class: 'help', 'aria-labelledby': 'help-title' });
  const openHelp = (): void => {
    if (!help.open) help.showModal();
  };
  const shortcuts: readonly Shortcut[] = [
    { key: 'w', description: 'zoom in', run: () => view.zoom(0.6) },
    { key: 's', description: 'zoom out', run: () => view.zoom(1 / 0.6) },
    { key: 'a', description: 'pan left', run: () => view.pan(-0.2) },
    { key: 'd', description: 'pan right', run: () => view.pan(0.2) },
    { key: '0', description: 'the whole trial', run: () => view.setWindow(0, model.end) },
    {
      key: 'p',
      description: 'the whole proof',
      run: () => view.showProof(view.state.anomaly),
      scrollsToTimeline: true,
    },
    { key: 'e', description: 'next anomaly', run: () => showNextAnomaly(model, view), scrollsToTimeline: true },
    {
      key: '[',
      description: 'previous fault',
      run: () => selectAdjacentFault(model, view, -1),
      scrollsToTimeline: true,
    },
    { key: ']', description: 'next fault', run: () => selectAdjacentFault(model, view, 1), scrollsToTimeline: true },
    {
      key: ',',
      description: 'previous operation (on the selected key)',
      run: () => selectAdjacentOperation(model, view, -1),
      scrollsToTimeline: true,
    },
    {
      key: '.',
      description: 'next operation (on the selected key)',
      run: () => selectAdjacentOperation(model, view, 1),
      scrollsToTimeline: true,
    },
    { key: '/', description: 'search operations', run: () => search.focus() },
    { key: 'y', description: 'copy a link to this view', run: copyLink },
    { key: 'Escape', description: 'clear the selection', run: () => view.select(null) },
    { key: '?', description: 'this help', run: openHelp },
  ];
  const globalShortcutsBox = createElement('input', { type: 'checkbox', id: 'keys-on' });
  globalShortcutsBox.checked = true;
  const close = createElement('button', { type: 'button' }, 'Close');
  close.addEventListener('click', () => help.close());
  const list = createElement('dl', { class: 'rows' });
  for (const { key, description } of shortcuts)
    list.append(
      createElement(
        'div',
        {},
        createElement('dt', {}, createElement('kbd', {}, key)),
        createElement('dd', {}, description),
      ),
    );
  help.append(
    createElement('h2', { id: 'help-title' }, 'Keys'),
    list,
    createElement(
      'p',
      {},
      'With the pointer: drag to move, Ctrl and wheel to zoom, Shift and wheel to move, double click to zoom in, click to select.',
    ),
    createElement(
      'p',
      {},
      globalShortcutsBox,
      createElement('label', { for: 'keys-on' }, ' shortcuts work anywhere on the page'),
    ),
    close,
  );
  document.body.append(help);
  document.addEventListener('keydown', (event) => {
    if (event.ctrlKey || event.metaKey || event.altKey || help.open) return;
    const target = event.target instanceof HTMLElement ? event.target : null;
    if (target !== null && (/^(INPUT|SELECT|TEXTAREA)$/.test(target.tagName) || target.isContentEditable)) return;
    if (!globalShortcutsBox.checked && target?.tagName !== 'CANVAS') return;
    const shortcut = shortcuts.find(({ key }) => key === event.key);
    if (shortcut === undefined) return;
    event.preventDefault();
    shortcut.run();
    if (shortcut.scrollsToTimeline === true) showTimeline();
  });
  return openHelp;
}

/** Shows an operation's details right below the first picture when the reader clicks it there. */

import { describeOperation } from './describe.ts';
import { createActivity, createFacts } from './details.ts';
import { createElement } from './element.ts';
import type { TimelineModel } from './model.ts';
import type { View } from './timeline/view.ts';

export function mountProofDetails(root: HTMLElement, model: TimelineModel, view: View): void {
  const links = [...document.querySelectorAll('svg.lanes a')];
  for (const link of links) {
    const href = link.getAttribute('href') ?? '';
    const operation = model.byIndex.get(Number(href.slice('#op='.length)));
    if (operation === undefined) continue;
    link.addEventListener('click', (event) => {
      event.preventDefault();
      // A second click closes the details.
      const isOpening = !link.classList.contains('selected');
      for (const other of links) other.classList.toggle('selected', isOpening && other.getAttribute('href') === href);
      root.replaceChildren();
      if (!isOpening) return;
      const details = describeOperation(model, operation);
      view.applyFragment(href);
      const facts = createFacts(details);
      facts.append(createElement('a', { href }, 'Show it in the timeline'));
      root.append(createElement('div', { class: 'details details-body' }, facts, createActivity(model, details)));
      root.scrollIntoView({ block: 'nearest' });
    });
  }
}

/** The folded sections of a report, which the script fills on demand. */

/** Fills a container, if the page has it, once its section is open. Until then it has no size. */
export function mountWhenOpened(id: string, mount: (container: HTMLElement) => void): void {
  const container = document.getElementById(id);
  if (container === null) return;
  const fold = container.closest('details:not([open])');
  if (fold === null) mount(container);
  else fold.addEventListener('toggle', () => mount(container), { once: true });
}

/** Opens the folded section with this id, if there is one, and scrolls to it. */
export function openSection(id: string): void {
  const fold = document.getElementById(id)?.closest('details');
  if (!fold) return;
  fold.open = true;
  // The browser's own event comes later, and an empty section at the end of the page cannot scroll to the top.
  fold.dispatchEvent(new Event('toggle'));
  fold.scrollIntoView({ block: 'start' });
}

/** Lets each form that changes something be sent once, so that a double click starts one job. */

/** Returns false if the form is busy already. The button is not disabled, because it would lose the focus. */
export function lockForm(form: HTMLFormElement): boolean {
  const button = form.querySelector('button');
  if (button === null || button.ariaDisabled === 'true') return false;
  button.ariaDisabled = 'true';
  return true;
}

export function unlockForm(form: HTMLFormElement): void {
  form.querySelector('button')?.removeAttribute('aria-disabled');
}

export function preventDoubleSubmits(): void {
  for (const form of document.forms) {
    if (form.method === 'post')
      form.addEventListener('submit', (event) => {
        if (!lockForm(form)) event.preventDefault();
      });
    // The Back button may restore the page as it was left.
    addEventListener('pagehide', () => unlockForm(form));
  }
}

/** Sets up the copy buttons. They need a fallback, because pages opened from disk may be denied the Clipboard API. */

export function wireCopyButtons(): void {
  for (const button of document.querySelectorAll<HTMLButtonElement>('button[data-copy]')) {
    const label = button.textContent;
    button.addEventListener('click', () => {
      void copyText(button.dataset.copy ?? '').then((copied) => {
        button.textContent = copied ? 'Copied' : 'Press Ctrl+C';
        setTimeout(() => {
          button.textContent = label;
        }, 1600);
      });
    });
  }
}

/** Copies text to the clipboard. Returns false if the browser does not allow it. */
export async function copyText(text: string): Promise<boolean> {
  try {
    await navigator.clipboard.writeText(text);
    return true;
  } catch {
    const area = document.createElement('textarea');
    area.value = text;
    area.className = 'offscreen';
    document.body.append(area);
    area.select();
    const copied = document.execCommand('copy');
    area.remove();
    return copied;
  }
}

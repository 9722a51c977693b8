/**
 * The script of a nightly run's index page. If the page was opened from disk, it makes the bundle
 * path in each `ordeal repro` command absolute, so that the command works in any folder.
 */

import { wireCopyButtons } from '../browser/copy.ts';

document.documentElement.classList.add('js');
wireCopyButtons();

const folder = decodeURIComponent(location.pathname.replace(/[^/]*$/, ''));
// A Windows path begins with a drive, and its shells quote differently.
if (location.protocol === 'file:' && location.host === '' && !/^\/\w:/.test(folder))
  for (const command of document.querySelectorAll('[data-bundle]:not([data-bundle=""])')) {
    const { bundle } = command.dataset;
    const path = folder + bundle;
    const quotedPath = /^[\w./@+-]+$/.test(path) ? path : `'${path.replaceAll("'", "'\\''")}'`;
    const button = command.querySelector('button');
    button.dataset.copy = button.dataset.copy.replace(bundle, () => quotedPath);
    command.querySelector('code').textContent = button.dataset.copy;
  }

/** The script of a night's index. Opened from disk, the page gives each bundle's whole path, so that its commands work in any folder. */

import { wireCopyButtons } from '../browser/copy.ts';

document.documentElement.classList.add('js');
wireCopyButtons();

const folder = decodeURIComponent(location.pathname.replace(/[^/]*$/, ''));
// A Windows path begins with a drive, and its shells quote differently.
if (location.protocol === 'file:' && location.host === '' && !/^\/\w:/.test(folder))
  for (const place of document.querySelectorAll('[data-bundle]:not([data-bundle=""])')) {
    const { bundle } = place.dataset;
    const path = folder + bundle;
    const word = /^[\w./@+-]+$/.test(path) ? path : `'${path.replaceAll("'", "'\\''")}'`;
    const button = place.querySelector('button');
    button.dataset.copy = button.dataset.copy.replace(bundle, () => word);
    place.querySelector('code').textContent = button.dataset.copy;
  }

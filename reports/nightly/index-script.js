/** The script of a nightly run's index page. */

import { locateBundles } from '../browser/bundle-paths.ts';
import { wireCopyButtons } from '../browser/copy.ts';

document.documentElement.classList.add('js');
wireCopyButtons();
locateBundles('.');

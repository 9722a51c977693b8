/** The browser script. Pages need it only for live numbers, charts and uploads. */

import { wireCopyButtons } from '../../reports/browser/copy.ts';
import { drawComparison, drawTrends } from './charts.ts';
import { watchJob } from './live.ts';
import { preventDoubleSubmits } from './submit-once.ts';
import { enableUpload } from './upload.ts';

document.documentElement.classList.add('js');
preventDoubleSubmits();
const live = document.getElementById('live');
if (live !== null) watchJob(live);
drawTrends();
drawComparison();
enableUpload();
wireCopyButtons();

/** Which Chromium this machine has. Asking does not load Playwright. */

import { existsSync } from 'node:fs';

const SYSTEM_PATHS = [
  '/usr/bin/chromium',
  '/usr/bin/chromium-browser',
  '/usr/bin/google-chrome',
  '/usr/bin/google-chrome-stable',
  '/Applications/Google Chrome.app/Contents/MacOS/Google Chrome',
  'C:\\Program Files\\Google\\Chrome\\Application\\chrome.exe',
];

export function installedChromium(): string | undefined {
  return [process.env.CHROME_PATH ?? '', ...SYSTEM_PATHS].find((path) => existsSync(path));
}

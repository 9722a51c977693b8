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

const LIBRARY_FOLDERS = ['/usr/lib/x86_64-linux-gnu', '/usr/lib64', '/usr/lib'];
const hasLibrary = (name: string): boolean => LIBRARY_FOLDERS.some((folder) => existsSync(`${folder}/${name}`));

/** The browser from npm needs glibc, NSS and the system's fonts, which a small container lacks. */
export const packagedChromiumRuns = (): boolean =>
  process.platform === 'linux' &&
  process.arch === 'x64' &&
  existsSync('/lib64/ld-linux-x86-64.so.2') &&
  ['libnss3.so', 'libfontconfig.so.1'].every(hasLibrary);

export function installedChromium(): string | undefined {
  return [process.env.CHROME_PATH ?? '', ...SYSTEM_PATHS].find((path) => existsSync(path));
}

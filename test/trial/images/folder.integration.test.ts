import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readdirSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { describe, expect, it, onTestFinished } from 'vitest';
import { IMAGE_BYTES_MAX, openImageCache } from '../../../trial/images/cache.ts';
import { lacksPtrace } from '../../needs.ts';
import { until } from '../../until.ts';

describe.skipIf(await lacksPtrace())('the folder of the images', () => {
  it('has a limit, and goes when its cache is closed', async () => {
    const { cache, close } = (await openImageCache())!;
    const existed = existsSync(cache.folder);
    close();
    expect(existed).toBe(true);
    expect(cache.bytesMax).toBeLessThanOrEqual(IMAGE_BYTES_MAX);
    await until(() => !existsSync(cache.folder), 'the folder to go');
  });

  it('goes after a SIGKILL of its process', async () => {
    const file = fileURLToPath(new URL('doomed-cache.ts', import.meta.url));
    const doomed = spawn(process.execPath, [file]);
    onTestFinished(() => void doomed.kill('SIGKILL'));
    const folder = String(await once(doomed.stdout, 'data')).trim();
    expect(readdirSync(folder)).toContain('image');
    doomed.kill('SIGKILL');
    await until(() => !existsSync(folder), 'the folder to go');
  });
});

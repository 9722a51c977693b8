import { execFileSync } from 'node:child_process';
import { copyFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { scratchDirectory } from '../../../history/scratch.ts';
import { lacks, lacksPtrace } from '../../../needs.ts';
import { simulatedShells } from './shell-nodes.ts';

it.skipIf((await lacksPtrace()) || lacks('go'))(
  'a server in Go runs other goroutines during each sync, although it has one processor',
  async () => {
    const { world, act, seen, folderOf } = await simulatedShells({ n1: ['exec ./during-sync'] });
    onTestFinished(() => world.stop());
    const source = scratchDirectory();
    copyFileSync(new URL('during-sync.go', import.meta.url), join(source, 'during-sync.go'));
    execFileSync('go', ['build', '-o', folderOf('n1'), 'during-sync.go'], { cwd: source });
    await act((done) => world.crashes.restart('n1', done));
    expect(seen.lines.map(({ text }) => text)).toContain('1 20');
  },
);

import { execFileSync } from 'node:child_process';
import { copyFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { selectOwnFrames } from '../../../../../diagnosis/io/own-frames.ts';
import { loadGoSymbols } from '../../../../../world/simulator/servers/io/go-symbols.ts';
import { scratchDirectory } from '../../../../history/scratch.ts';
import { lacks, lacksPtrace } from '../../../../needs.ts';
import { simulatedShells } from '../shell-nodes.ts';

describe.skipIf((await lacksPtrace()) || lacks('go'))('the stack of an event', () => {
  // With the C linker, Go's code begins after the start of .text.
  it.each(['-s -w', '-s -w -linkmode=external'])(
    "is the one that Go's runtime sees, if linked with %s",
    async (flags) => {
      const { world, act, folderOf } = await simulatedShells({ n1: ['exec ./own-stack'] }, { recordsIo: true });
      onTestFinished(() => world.stop());
      const source = scratchDirectory();
      copyFileSync(new URL('own-stack.go', import.meta.url), join(source, 'own-stack.go'));
      execFileSync('go', ['build', `-ldflags=${flags}`, '-o', folderOf('n1'), 'own-stack.go'], { cwd: source });
      await act((done) => world.crashes.restart('n1', done));
      const write = world.simulated.io()?.events.find((event) => event.kind === 'write');
      const lines = selectOwnFrames(write?.stack ?? []).map(
        (frame) => `${frame.function} ${frame.file}:${frame.line}\n`,
      );
      expect(lines).toHaveLength(4);
      expect(lines.join('')).toBe(write?.bytes);
    },
  );

  it('is unknown if the program is missing, damaged or not written in Go', () => {
    const damaged = join(scratchDirectory(), 'damaged');
    writeFileSync(damaged, Buffer.alloc(200, 0xff));
    expect([`${damaged}-not`, damaged, '/bin/sh'].map(loadGoSymbols)).toEqual([null, null, null]);
  });
});

import { mkdirSync, writeFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { resolveInterpreter } from '../../../../world/simulator/programs/interpreter.ts';
import { scratchDirectory } from '../../../history/scratch.ts';
import { saveProcessState } from '../../../process-state.ts';

it("a version manager's script is replaced by the interpreter that it stands for", () => {
  const folder = scratchDirectory();
  const shims = join(folder, 'shims');
  const real = join(folder, 'python');
  const program = join(folder, 'node.py');
  mkdirSync(shims);
  writeFileSync(join(shims, 'python0.1'), `#!/bin/sh\necho '${real}'\n`, { mode: 0o755 });
  writeFileSync(real, '');
  writeFileSync(program, '#!/usr/bin/env python0.1\n');
  onTestFinished(saveProcessState());
  process.env.PATH = shims + delimiter + process.env.PATH;
  expect(resolveInterpreter(['python0.1', program])).toEqual([real, program]);
  expect(resolveInterpreter([program, '--flag'])).toEqual([real, program, '--flag']);
});

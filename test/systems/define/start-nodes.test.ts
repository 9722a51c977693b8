import { expect, it } from 'vitest';
import { resolvePrograms } from '../../../systems/define/start-nodes.ts';

it("a program's env counts as its environment", () => {
  expect(resolvePrograms({ command: ['./store'], env: { A: 1, B: 1 }, environment: { B: 2 } }, '/project')).toEqual([
    { command: ['/project/store'], environment: { A: '1', B: '2' } },
  ]);
});

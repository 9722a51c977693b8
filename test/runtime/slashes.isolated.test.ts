import { expect, it, vi } from 'vitest';
import { toProjectPath } from '../../trial/project/root.ts';
import { fileStem } from '../../trial/spec/file-name.ts';

vi.mock('node:path', async (original) => ({ default: (await original<typeof import('node:path')>()).win32 }));

it.each([
  ['C:\\shop\\sub\\my-store.js', './sub/my-store.js'],
  ['C:\\other\\my-store.js', 'C:\\other\\my-store.js'],
  ['D:\\shop\\my-store.js', 'D:\\shop\\my-store.js'],
])('a project in C:\\shop spells %s as %s', (file, spelled) => {
  expect(toProjectPath(file, 'C:\\shop')).toBe(spelled);
  expect(fileStem(file)).toBe('my-store');
});

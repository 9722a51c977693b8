import { expect, it } from 'vitest';
import { acceptSpec } from '../../service/accept-spec.ts';
import { BUILT_IN_DEFINITIONS, withSystem } from '../../trial/spec/definitions.ts';

it('a request may name a file that the service was started with, and no other', () => {
  const definitions = withSystem(
    BUILT_IN_DEFINITIONS,
    './mine.js',
    { name: 'mine', command: () => ['mine'], client: () => ({}) },
    '.',
  );
  const accept = (spec: object) => acceptSpec(spec, [], definitions);
  expect(accept({ system: './mine.js' }).system).toBe('./mine.js');
  expect(() => accept({ system: './other.js' })).toThrow(/is a file/);
  expect(() => accept({ definitions: { files: [] } })).toThrow(/unknown name "definitions"/);
  expect(() => accept({ system: './mine.js', options: { program: '/bin/sh' } })).toThrow(/has invalid options/);
});

import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { formatTracerHeader, TRACER_HEADER } from '../../../../scripts/write-tracer-header.ts';

it("the tracer's protocol.h matches the TypeScript tables", () => {
  expect(readFileSync(TRACER_HEADER, 'utf8'), 'run node scripts/write-tracer-header.ts').toBe(formatTracerHeader());
});

/** Checks a real node's disk against its contract (world/host.ts), with a power cut at every point. */

import * as fc from 'fast-check';
import { describe, expect, it, vi } from 'vitest';
import { draws } from '../../../../runtime/draw.ts';
import { NodeDisk } from '../../../../world/processes/hosted/node-disk.ts';
import { CrashingFiles } from './crashing-files.ts';

const system = vi.hoisted(() => ({ default: {} as object }));
vi.mock('node:fs', () => system);

type Step =
  | { readonly do: 'append' | 'replace'; readonly name: string; readonly length: number }
  | { readonly do: 'sync' | 'remove'; readonly name: string };

const name = fc.constantFrom('log-1', 'log-2');
const step: fc.Arbitrary<Step> = fc.oneof(
  fc.record({ do: fc.constantFrom('append', 'replace'), name, length: fc.integer({ min: 1, max: 5 }) }),
  fc.record({ do: fc.constantFrom('sync', 'remove'), name }),
);

/** A file's content after each step, assuming all steps so far are durable; null if it does not exist. */
type Course = (string | null)[];

function coursesOf(steps: readonly Step[]): Map<string, Course> {
  const courses = new Map<string, Course>([
    ['log-1', [null]],
    ['log-2', [null]],
  ]);
  const appended = new Map<string, string>();
  for (const [at, step] of steps.entries())
    for (const [name, course] of courses) {
      const before = course.at(-1) as string | null;
      const waiting = appended.get(name) ?? '';
      if (step.name !== name) course.push(before);
      else if (step.do === 'append') {
        appended.set(name, waiting + text(at, step.length));
        course.push(before);
      } else {
        appended.delete(name);
        const synced = waiting === '' ? before : (before ?? '') + waiting;
        course.push(step.do === 'remove' ? null : step.do === 'replace' ? text(at, step.length) : synced);
      }
    }
  return courses;
}

/** Unique to this step. */
const text = (at: number, length: number): string => String.fromCharCode(97 + at).repeat(length);

/** Whether a crash after step `acknowledged` may leave this: a later state, or one on the way to it. */
function isAllowed(left: string | null, course: Course, acknowledged: number): boolean {
  return course.slice(acknowledged).some((state, at, later) => {
    const next = later[at + 1];
    if (left === state) return true;
    return left !== null && next?.startsWith(left) && left.startsWith(state ?? '');
  });
}

function restartAndRead(files: CrashingFiles): Record<string, string> {
  files.callsLeft = Number.POSITIVE_INFINITY;
  const disk = new NodeDisk('/data', { disk: 'healthy' }, () => {});
  disk.syncExistingFiles();
  return Object.fromEntries(disk.list().map((name) => [name, String(disk.read(name))]));
}

describe("a node's disk in a power cut", () => {
  it('keeps everything it reported as durable or read after a kill, and a prefix of the rest', async () => {
    let cuts = 0;
    const property = fc.property(
      fc.array(step, { minLength: 1, maxLength: 12 }),
      fc.integer({ min: 0, max: 60 }),
      fc.integer({ min: 0, max: 1000 }),
      fc.boolean(),
      async (steps, callsLeft, seed, isKilledFirst) => {
        const files = new CrashingFiles();
        Object.assign(system.default, files);
        const disk = new NodeDisk('/data', { disk: 'healthy' }, (error) => expect(error).toBeNull());
        files.callsLeft = callsLeft;
        let acknowledged = 0;
        for (const [at, step] of steps.entries()) {
          const done = (): void => {
            acknowledged = at + 1;
          };
          if (step.do === 'append') disk.append(step.name, Buffer.from(text(at, step.length)));
          else if (step.do === 'replace') disk.replace(step.name, Buffer.from(text(at, step.length)), done);
          else if (step.do === 'sync') disk.sync(step.name, done);
          else disk.remove(step.name);
          await new Promise((resolve) => setImmediate(resolve));
        }
        // Each step takes a few turns of the event loop at most.
        for (let turn = 0; turn < steps.length * 8; turn++) await new Promise((resolve) => setImmediate(resolve));
        if (files.callsLeft < 0) cuts++;
        disk.stop();
        const readAfterKill = isKilledFirst && restartAndRead(files);
        let drawn = 0;
        const draw = draws(seed, 'crash');
        files.crash((below) => draw(drawn++) % below);
        if (readAfterKill) expect(restartAndRead(files)).toEqual(readAfterKill);
        const after = new NodeDisk('/data', { disk: 'healthy' }, () => {});
        for (const [name, course] of coursesOf(steps)) {
          const bytes = after.read(name);
          const left = bytes === null ? null : Buffer.from(bytes).toString();
          const context = `${name} holds ${left} after ${acknowledged} acknowledged steps; states: ${course.join(' > ')}`;
          expect(isAllowed(left, course, acknowledged), context).toBe(true);
        }
      },
    );
    await fc.assert(property, { numRuns: 500 });
    expect(cuts).toBeGreaterThan(100);
  });
});

import { describe, expect, it } from 'vitest';
import { classifyExit, type Excuse, findExcuse } from '../../../world/lifecycle/exit-rule.ts';
import { ProgramOutput } from '../../../world/lifecycle/program-output.ts';

const classify = (end: number | string, output = '') =>
  classifyExit(typeof end === 'number' ? { code: end, signal: null } : { code: null, signal: end }, output.split('\n'));

const pythonTrace = (outermost: string): string =>
  `Traceback (most recent call last):\n  File "a.py", line 9, in ${outermost}\n    close()\nOSError: no`;
const NODE_TRACE = 'Error: no\n    at close (/a.js:2:3)';
const JAVA_TRACE = 'java.lang.IllegalStateException: no\n\tat a.Store.close(Store.java:2)';
const GO_FRAMES = 'goroutine 1 [running]:\nmain.close()\n\t/a/main.go:2 +0x1';

const UNCAUGHT = [
  ['Python', 1, pythonTrace('<module>')],
  ['Node', 1, `${NODE_TRACE}\n\nNode.js v24.1.0`],
  ['Java', 1, `Exception in thread "main" ${JAVA_TRACE}`],
  ['Ruby', 1, "a.rb:2:in 'close': no (RuntimeError)\n\tfrom a.rb:9:in '<main>'"],
  ['Go', 2, `panic: no\n\n${GO_FRAMES}`],
  ['Rust', 101, "thread 'main' panicked at src/main.rs:2:3:\nno\nnote: run with `RUST_BACKTRACE=1`"],
] as const;

describe('an exit', () => {
  it.each(UNCAUGHT)('by an uncaught error of %s is an abort, also if SIGTERM hides its code', (_, code, output) => {
    expect([code, 'SIGTERM', 143].map((end) => classify(end, output))).toEqual(['abort', 'abort', 'abort']);
  });

  it.each(UNCAUGHT)('with a code of its own is orderly, although a thread of %s has failed', (_, __, output) => {
    expect([0, 3].map((code) => classify(code, output))).toEqual(['orderly', 'orderly']);
  });

  it.each([pythonTrace('close'), NODE_TRACE, JAVA_TRACE, GO_FRAMES])('after a handled error is orderly: %j', (text) => {
    for (const end of [1, 2, 'SIGTERM']) expect(classify(end, text)).toBe('orderly');
  });

  it.each([
    ['SIGABRT', 'abort'],
    [134, 'abort'],
    ['SIGBUS', 'abort'],
    ['SIGSEGV', 'segfault'],
    [139, 'segfault'],
    ['SIGTERM', 'orderly'],
    [143, 'orderly'],
    [255, 'orderly'],
  ])('by %s is classified as %s', (end, kind) => {
    expect(classify(end)).toBe(kind);
  });

  it('is a segmentation fault if a runtime has caught one', () => {
    expect(classify(2, `panic: no\n[signal SIGSEGV: segmentation violation code=0x1]\n${GO_FRAMES}`)).toBe('segfault');
    expect(classify('SIGABRT', '#  SIGSEGV (0xb) at pc=0x7f, pid=1')).toBe('segfault');
  });

  it('is orderly if the stack was printed before the node was asked to end', () => {
    const output = new ProgramOutput();
    for (const line of pythonTrace('<module>').split('\n')) output.add(line);
    const before = classify(1, output.linesSinceMark.join('\n'));
    output.mark();
    expect({ before, after: classify(1, output.linesSinceMark.join('\n')) }).toEqual({
      before: 'abort',
      after: 'orderly',
    });
  });
});

it.each<[Excuse, string[]]>([
  ['closing', ['orderly']],
  ['removal', ['orderly']],
  ['disk-error', ['orderly', 'abort']],
  ['damage', ['orderly', 'abort']],
  ['dependency', ['orderly', 'abort']],
])('%s excuses only %j', (excuse, kinds) => {
  expect((['orderly', 'abort', 'segfault'] as const).filter((kind) => findExcuse(kind, [excuse]))).toEqual(kinds);
});

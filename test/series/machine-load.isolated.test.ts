import { afterEach, describe, expect, it, vi } from 'vitest';
import { AdmissionControl, type LoadSample, watchLoad } from '../../series/machine-load.ts';

const machine = vi.hoisted(() => ({ files: {} as Record<string, string> }));
vi.mock('node:fs', () => ({
  readFileSync: (file: string) => machine.files[file.replace(/\/+/g, '/')] ?? expect.fail('no such file'),
}));
vi.mock('node:os', async (real) => ({ ...(await real<object>()), freemem: () => 16e9, totalmem: () => 32e9 }));
afterEach(() => void vi.restoreAllMocks().useRealTimers().unstubAllGlobals().unstubAllEnvs());

/** Node says that 60 MB are available. */
function sampleOf(platform: string, files: Record<string, string>): LoadSample {
  machine.files = files;
  vi.useFakeTimers().stubGlobal('process', { ...process, platform, availableMemory: () => 60e6 });
  const samples: LoadSample[] = [];
  const stop = watchLoad((sample) => samples.push(sample));
  vi.advanceTimersToNextTimer();
  stop();
  return { ...(samples[0] as LoadSample), busy: 0 };
}

function limitAfter(sample: LoadSample): number {
  const admission = new AdmissionControl(8);
  for (let step = 0; step < 200; step++) admission.update(sample, admission.limit);
  return admission.limit;
}

it.each([
  { ms: 260, ignores: undefined, isOverloaded: false },
  { ms: 900, ignores: undefined, isOverloaded: true },
  { ms: 900, ignores: '0', isOverloaded: true },
  { ms: 900, ignores: '1', isOverloaded: false },
])('a sample after $ms ms, with ORDEAL_IGNORE_OVERLOAD=$ignores, is an overload: $isOverloaded', (given) => {
  vi.useFakeTimers().stubEnv('ORDEAL_IGNORE_OVERLOAD', given.ignores);
  vi.spyOn(performance, 'now').mockReturnValueOnce(0).mockReturnValueOnce(given.ms);
  const take = vi.fn();
  const stop = watchLoad(take);
  vi.advanceTimersToNextTimer();
  stop();
  expect(take.mock.calls).toMatchObject([[{ ms: given.ms, isOverloaded: given.isOverloaded }]]);
});

it('quiet moments admit no more trials than the machine carries on average', () => {
  const admission = new AdmissionControl(12);
  const limits = Array.from({ length: 400 }, (_, step) => {
    // Each trial takes a fifth of the machine on average, but all of them are idle for two seconds in eight.
    const busy = step % 32 < 8 ? 0 : Math.min(1, (admission.limit * 0.2) / 0.75);
    admission.update({ ms: 250, busy, freeBytes: 8e9, isOverloaded: false }, admission.limit);
    return admission.limit;
  });
  expect(Math.max(...limits.slice(40))).toBeLessThanOrEqual(6);
  expect(Math.max(...limits.slice(40))).toBeGreaterThanOrEqual(4);
});

describe('a low figure for free memory', () => {
  const cache = 'anon 5\ninactive_file 600000000\nactive_file 900000000\n';

  it('holds trials back if memory is really short, but is no overload', () => {
    const sample = sampleOf('linux', { '/sys/fs/cgroup/memory.stat': 'anon 4000000000\ninactive_file 4096\n' });
    expect(sample.isOverloaded).toBe(false);
    expect(limitAfter(sample)).toBe(1);
  });

  it.each([
    ['a container', 'linux', '0::/\n', '/sys/fs/cgroup/memory.stat'],
    ['a service with a limit', 'linux', '0::/ci/job\n', '/sys/fs/cgroup/ci/job/memory.stat'],
    ['a container with cgroup v1', 'linux', '4:memory:/docker/1\n0::/\n', '/sys/fs/cgroup/memory/memory.stat'],
    ['macOS', 'darwin', '', ''],
  ])('holds nothing back where it comes from the page cache: %s', (_, platform, groups, stat) => {
    expect(limitAfter(sampleOf(platform, { '/proc/self/cgroup': groups, [stat]: cache }))).toBe(8);
  });
});

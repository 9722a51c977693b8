/** Commands, flags, names and routes that users' scripts rely on. */

import { describe, expect, it, onTestFinished } from 'vitest';
import { OFFERED_MODELS } from '../checker/models/registry.ts';
import { buildProgram, listCommands } from '../cli/main.ts';
import { parseSpec } from '../trial/spec/spec.ts';
import { createScratchFolder, runService, stopAndRemove } from './service/running.ts';

const COMMANDS: { readonly [command: string]: string } = {
  run:
    '--world --system --nodes --spares --workload --clients --rate --keys --ops-per-key --faults --time --op-timeout --reads --seed ' +
    '--bug --spec --spec-of --store --json --quiet',
  hunt: '--seeds --budget --seed --time --bug --keep-going --no-shrink --threads --store --json --quiet',
  shrink: '--budget --core --store --json --quiet',
  repro: '--tries --without --store --json --quiet',
  nightly: '--config --budget --out --store --seed-of --shard --bug --dry-run --json --quiet',
  serve: '--store --host --port --allow-host --public-badge --threads',
  merge: '--out --store --shards --json',
  init: '--out --force',
  check: '--model --initial --format --nil-reads --tuples --no-tuples --budget --memory --out --json',
  report: '--format --store',
  show: '--store --limit --operations --json',
  export: '--format --bundle --store',
  import: '--store --json',
  'corpus add': '--name --note --corpus --store',
  'corpus run': '--corpus',
  bugs: '--json',
  doctor: '--store --json',
};

/** Each with its query parameters. */
const ROUTES: { readonly [route: string]: string } = {
  'get /trials': 'outcome state world workload bug name from to limit before',
  'post /trials': '',
  'get /trials/{trial}': '',
  'delete /trials/{trial}': '',
  'post /trials/{trial}/cancel': '',
  'post /trials/{trial}/judge': '',
  'post /trials/{trial}/again': '',
  'get /trials/{trial}/verdict': '',
  'get /trials/{trial}/operations': 'key f process from to limit after',
  'get /trials/{trial}/report': '',
  'get /trials/{trial}/bundle': '',
  'get /queue': 'ended',
  'get /queue/{job}': 'wait',
  'delete /queue/{job}': '',
  'post /queue/{job}/again': '',
  'post /checks': 'name model format initial nilReads tuples',
  'post /bundles': 'name',
  'get /events': 'job trial after',
  'get /compare': 'a b',
  'get /failures': '',
  'get /trends': '',
  'get /standing': '',
  'get /badge.svg': '',
};

const FAULTS = 'partition kill pause clock slow lossy disk membership transfer compact wipe flip chase'.split(' ');
const JUDGED_BY =
  'cas-register register kv multi-register set counter queue stack priority-queue mutex semaphore'.split(' ');

describe('the public interface', () => {
  it.each(Object.entries(COMMANDS))('ordeal %s has its flags', async (command, flags) => {
    const commands = new Map(listCommands(await buildProgram(command.split(' '), () => {}), 'ordeal'));
    const offered = new Set(commands.get(`ordeal ${command}`)?.options.map(({ long }) => long));
    expect(flags.split(' ').filter((flag) => !offered.has(flag))).toEqual([]);
  });

  it('the API has its routes and their parameters', async () => {
    const service = await runService(createScratchFolder());
    onTestFinished(() => stopAndRemove(service));
    const { json } = await service.api<OpenApi>('GET', '/openapi.json');
    const missing = Object.entries(ROUTES).flatMap(([route, parameters]) => {
      const [method, path] = route.split(' ') as [string, string];
      const operation = json.paths[`/api/v1${path}`]?.[method];
      if (operation === undefined) return [route];
      const offered = (operation.parameters ?? []).map(({ name }) => name);
      return parameters.split(' ').filter((name) => name !== '' && !offered.includes(name));
    });
    expect(missing).toEqual([]);
  });

  it('specs accept its names', () => {
    const taken = { system: 'raft', bugs: ['no-dedupe'], faults: FAULTS };
    for (const world of ['processes', 'simulator'])
      for (const workload of ['register', 'kv'])
        for (const reads of ['read-index', 'lease'])
          expect(parseSpec({ seed: 1, world, workload, reads, ...taken })).toMatchObject({ world, workload, reads });
  });

  it('histories are judged by its models', () => {
    expect(OFFERED_MODELS.map(({ name }) => name)).toEqual(expect.arrayContaining(JUDGED_BY));
  });
});

interface OpenApi {
  readonly paths: {
    readonly [path: string]: {
      readonly [method: string]: { readonly parameters?: readonly { readonly name: string }[] };
    };
  };
}

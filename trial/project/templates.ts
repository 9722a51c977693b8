/** The files that `ordeal init` writes: a configuration for the project's system, and a workflow. */

import { stringify } from 'yaml';
import { MACHINE_FAULTS } from '../../nemesis/lists.ts';
import { blocksLinks, crashesOnly, findBuiltInFault } from '../../nemesis/lookup.ts';
import { escapeToOneLine } from '../../runtime/escape-invisible.ts';
import { CLIENTS } from '../../world/roles.ts';
import { selfTestOf } from '../spec/choices.ts';
import { systemOf } from '../spec/definitions.ts';
import { chooseDefaultFaults, explainExcludedFaults } from '../spec/possible-faults.ts';
import type { CompleteSpec } from '../spec/schema.ts';
import { parseSpec } from '../spec/spec.ts';
import { listRoleFaultNames } from '../spec/system-faults.ts';
import { listDefaultFaultSets, listDefaultWorkloads, listExtraMatrices } from './default-trials.ts';
import { setKey } from './edit-config.ts';
import { type NetworkMode, rejectUnusableNamespaces } from './network.ts';
import { specFieldsOf, type TestTarget, withoutUndefined } from './project.ts';

export const SCHEMA_FILE = 'ordeal.schema.json';
export const WORKFLOW_FILE = '.github/workflows/ordeal.yml';

/** Spells out the defaults for a target whose files are loaded. Throws InputError if it cannot run. */
export function formatConfigTemplate(target: TestTarget = {}, network?: NetworkMode, build?: string): string {
  const [workload] = listDefaultWorkloads(target);
  const spec = parseSpec({ seed: 0, ...specFieldsOf({ ...target, workload, network }) });
  rejectUnusableNamespaces(spec, network);
  const faultSets = listDefaultFaultSets(spec);
  const targetFields = withoutUndefined({
    ...target,
    definitions: undefined,
    system: target.node === undefined ? target.system : undefined,
    workload: workload === 'register' ? target.workload : workload,
    network,
  });
  const canaries = selfTestOf(target.system).canaries?.map((canary) => `  - ${formatFlowYaml(canary)}`);
  const extraMatrices = listExtraMatrices(target).map((matrix) => `  - ${formatFlowYaml(matrix)}\n`);
  const { runsPrograms, runsServers, worlds } = systemOf(spec);
  const worldsNote =
    runsPrograms || (runsServers && worlds.simulator !== undefined)
      ? '# It runs in the simulator if possible, and then on processes. To use only one, set its "world".\n'
      : '';
  return `# yaml-language-server: $schema=./${SCHEMA_FILE}
# What every command tests, unless a flag says otherwise: system (or node), set, workload, model. Files are relative to this one.
${Object.keys(targetFields).length === 0 ? '# system: ./my-store.js\n' : stringify(targetFields)}
${formatBuildKey(build)}
# The rest configures \`ordeal nightly\`.

# Wall time of the whole nightly run; with shards, the total across all shards.
budget: 30m

# Trials: every combination of workloads, faults and nodes runs in turn, with seeds derived from the date, until the
# budget is used up. Each matrix needs a unique name.
matrices:
  - name: usual
    world: processes
    faults:
${faultSets.map((set) => `      - [${set.join(', ')}]`).join('\n')}
${formatExtraFaults(spec).join('')}${formatRoleHint(spec)}    clients: ${spec.clients}
${formatWorkloadLines(target, spec)}
${systemOf(spec).roles === undefined ? `    # nodes: [${spec.nodes}]\n` : ''}    # time: ${spec.timeMs / 1000}s    # without it, a trial lasts as long as the system's failovers need
${extraMatrices.join('')}
# Trials that must fail, to show that the checkers work. If one passes, the run is reported as broken.
${canaries === undefined ? '# canaries:\n#   - { set: { OPTION: UNSAFE-VALUE }, faults: [partition] }' : `canaries:\n${canaries.join('\n')}`}

# Hunting with random trials: at least this share of the budget.
${worldsNote}hunt:
  ${systemOf(spec).selfTest === undefined ? `# share: ${worlds.simulator === undefined ? 0.25 : 0.75}` : '# share: 0.6'}
  finds: 3

# How many past nightly runs to compare with, and for how many of them to keep passing trials.
memory:
  nights: 14
  keepTrials: 14
`;
}

/** A nightly run asks a user's client for its methods, and the workloads that fit may need another rate. */
function formatWorkloadLines(target: TestTarget, spec: CompleteSpec): string {
  const { operations, runsPrograms } = systemOf(spec);
  const isOpen = operations === undefined && !runsPrograms && (target.workload ?? target.model) === undefined;
  const rate = `rate: ${spec.ratePerSecond}`;
  const workloads = `# workloads: [${listDefaultWorkloads(target).join(', ')}]`;
  return isOpen
    ? `    # ${rate}\n    ${workloads}    # without it, those that fit the client, as in a hunt`
    : `    ${rate}\n    ${workloads}`;
}

function formatBuildKey(build: string | undefined): string {
  const line = build === undefined ? '# build: make\n' : stringify({ build }, { lineWidth: 0 });
  return `# A shell command that builds the store. It runs once before the trials of each command.\n${line}`;
}

/** Adds the key `build` to the text of a configuration that lacks it. */
export const addBuildKey = (text: string, build: string): string =>
  setKey(text, ['build'], build, `\n${formatBuildKey(build)}`);

/** Lines for the faults of a program's machine and the system's own, with a comment for each that is not possible. */
function formatExtraFaults(spec: CompleteSpec): string[] {
  const { worlds, ownFaults = {}, faults } = systemOf(spec);
  const machineFaults = worlds.processes?.has('power') && faults === undefined ? MACHINE_FAULTS : [];
  const exclusionReasons = explainExcludedFaults(spec);
  const alreadyListed = listDefaultFaultSets(spec).flat();
  return [...chooseDefaultFaults(spec).unavailableHere.keys(), ...machineFaults, ...Object.keys(ownFaults)]
    .filter((name) => !alreadyListed.includes(name))
    .map((name) =>
      exclusionReasons.has(name)
        ? `      # [${name}] ${escapeToOneLine(exclusionReasons.get(name) ?? '')}\n`
        : `      - [${name}]\n`,
    );
}

function formatRoleHint(spec: CompleteSpec): string {
  const system = systemOf(spec);
  const examples = [
    listRoleFaultNames(system, findBuiltInFault(crashesOnly).name)[0],
    listRoleFaultNames(system, findBuiltInFault(blocksLinks).name).findLast((name) => !name.includes(CLIENTS)),
  ];
  return system.roles === undefined
    ? ''
    : `      # These take the roles in turn. To aim at one: [${examples.join(', ')}]\n`;
}

function formatFlowYaml(value: unknown): string {
  return stringify(value, { collectionStyle: 'flow', lineWidth: 0 }).trim();
}

/** A command as the value of a step's `run`. */
function formatRunValue(command: string): string {
  return stringify(command, { lineWidth: 0 }).trim().replaceAll('\n', '\n          ');
}

/** A workspace may install Ordeal in any folder from the project's up to the top of the repository. */
function formatExecOrdeal(folder: string): string {
  if (folder === '') return 'exec ./node_modules/.bin/ordeal';
  const levels = folder.split('/').length + 1;
  const binFolders = Array.from({ length: levels }, (_, up) => `$PWD/${'../'.repeat(up)}node_modules/.bin`);
  return `PATH="${binFolders.join(':')}:$PATH" exec ordeal`;
}

/** `folder` leads from the top of the repository to the project. */
export function formatWorkflowTemplate(install: readonly string[], folder = ''): string {
  const pathOf = (name: string): string => (folder === '' ? name : `${folder}/${name}`);
  const database = formatFlowYaml(pathOf('ordeal-data/ordeal.sqlite*'));
  const result = pathOf('ordeal-nightly/result.json').replaceAll("'", "''");
  const hasResult = formatFlowYaml(`always() && hashFiles('${result}') != ''`);
  return `name: Ordeal
on:
  schedule:
    - cron: '17 2 * * *'
  workflow_dispatch:
    inputs:
      budget:
        description: wall time, for example 30m; empty is the budget in ordeal.yaml
        default: ''
      seed_of:
        description: repeat the plan of this date (2026-11-20); empty is today
        default: ''
      start_afresh:
        description: forget earlier nightly runs and their open failures
        type: boolean
        default: false
permissions:
  actions: read
  contents: read
concurrency:
  group: ordeal-nightly
  cancel-in-progress: false
jobs:
  nightly:
    # A fixed version, because a new Ubuntu brings other servers and other AppArmor rules.
    runs-on: ubuntu-24.04
    # Ordeal enforces its own budget; this timeout is only a safety net.
    timeout-minutes: 350
${folder === '' ? '' : `    defaults:\n      run:\n        working-directory: ${formatFlowYaml(folder)}\n`}    steps:
      - uses: actions/checkout@v7
        # A red run lists the commits since the last pass.
        with: { fetch-depth: 0, filter: 'blob:none' }
      - uses: actions/setup-node@v7
        with:
          node-version: 26
          package-manager-cache: false
      # Ordeal is one of the project's devDependencies. Add anything else that your system needs to start.
      # The nightly run itself builds the store, with the command under "build" in ordeal.yaml.
${install.map((command) => `      - run: ${formatRunValue(command)}`).join('\n')}
      # The database holds the open failures. If a run has saved one and it cannot be restored, Ordeal refuses to run.
      - name: Restore open failures
        id: restore
        if: \${{ !inputs.start_afresh || github.run_attempt != 1 }}
        env:
          GH_TOKEN: \${{ github.token }}
        run: |
          # Finds the last save on this branch. A re-run can make it that of an old run.
          api="repos/$GITHUB_REPOSITORY/actions"
          runs=$(gh api -X GET "$api/workflows/$(basename "\${GITHUB_WORKFLOW_REF%@*}")/runs" -f branch="$GITHUB_REF_NAME" -f per_page=100 \\
            --jq '.workflow_runs | sort_by(.updated_at) | reverse[] | select(.head_repository.id == .repository.id) | "\\(.updated_at)/\\(.id)"')
          last=''
          for run in $runs; do
            if [[ $last > $run ]]; then break; fi
            saves=$(gh api --paginate "$api/runs/\${run#*/}/jobs?filter=all&per_page=100" \\
              --jq '.jobs[] | select(any(.steps[]?; .name == "Save open failures" and (.conclusion | IN("success", "failure")))) | "\\(.completed_at) \\(.run_id) \\(.run_attempt)"')
            # A re-run lists again the jobs that it did not repeat, so the first attempt wins a tie.
            last=$(printf '%s\\n' "$last" "$saves" | sort -k1,1r -k3,3n | sed -n 1p)
          done
          if [[ -z $last ]]; then exit 0; fi
          read -r _ run attempt <<< "$last"
          echo "LAST_SAVE=$run-$attempt" >> "$GITHUB_ENV"
          if gh run download "$run" --repo "$GITHUB_REPOSITORY" --name "ordeal-data-$attempt" --dir ordeal-data; then
            echo "downloaded=true" >> "$GITHUB_OUTPUT"
          else
            rm -f ordeal-data/ordeal.sqlite*
          fi
      # The cache has a spare copy, because "Re-run all jobs" deletes a run's artifacts.
      - if: steps.restore.outcome == 'success' && !steps.restore.outputs.downloaded
        uses: actions/cache/restore@v6
        with:
          path: ${database}
          key: ordeal-data-\${{ env.LAST_SAVE }}
      - name: Nightly run
        env:
          BUDGET: \${{ inputs.budget }}
          SEED_OF: \${{ inputs.seed_of }}
        # exec replaces the shell, so that Ordeal receives the signal when the run is cancelled.
        run: ${formatExecOrdeal(folder)} nightly \${BUDGET:+--budget "$BUDGET"} \${SEED_OF:+--seed-of "$SEED_OF"} \${LAST_SAVE:+--require-earlier} --out ordeal-nightly --store ordeal-data
      # Later runs look for this step by its name. A run without a result saves nothing.
      - name: Save open failures
        if: ${hasResult}
        uses: actions/upload-artifact@v7
        with:
          name: ordeal-data-\${{ github.run_attempt }}
          path: ${database}
          retention-days: 30
      - if: ${hasResult}
        uses: actions/cache/save@v6
        with:
          path: ${database}
          key: ordeal-data-\${{ github.run_id }}-\${{ github.run_attempt }}
      - if: always()
        uses: actions/upload-artifact@v7
        with:
          name: ordeal-nightly-\${{ github.run_attempt }}
          path: ${formatFlowYaml(pathOf('ordeal-nightly'))}
          include-hidden-files: true
          retention-days: 30
`;
}

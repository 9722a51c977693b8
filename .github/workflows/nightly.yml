# Independent jobs, so that the name of a red one says what to suspect: the cluster, Ordeal's verdicts, or a tested part.
name: nightly
on:
  schedule:
    - cron: '43 1 * * *'
  workflow_dispatch:
    inputs:
      budget:
        description: wall time of the cluster's run and of the self-test, at most 5h; empty is the usual time
        default: ''
      seed_of:
        description: repeat the cluster's plan of this date (2026-11-20); empty is today
        default: ''
      start_afresh:
        description: forget earlier nightly runs and their open failures
        type: boolean
        default: false
permissions:
  actions: read
  contents: read
concurrency:
  group: nightly
  cancel-in-progress: false
env:
  BUDGET: ${{ inputs.budget }}
  SEED_OF: ${{ inputs.seed_of }}
jobs:
  cluster:
    runs-on: ubuntu-24.04
    # Each job keeps its own budget; this timeout is only a safety net.
    timeout-minutes: 350
    steps:
      - uses: actions/checkout@v7
        # A red run lists the commits since the last pass.
        with: { fetch-depth: 0, filter: 'blob:none' }
      - uses: actions/setup-node@v7
        with:
          node-version: 26
          cache: npm
      - run: npm ci
      # The database holds the open failures. If a run has saved one and it cannot be restored, Ordeal refuses to run.
      - name: Restore open failures
        id: restore
        if: ${{ !inputs.start_afresh || github.run_attempt != 1 }}
        env:
          GH_TOKEN: ${{ github.token }}
        run: |
          # Finds the last save on this branch. A re-run can make it that of an old run.
          api="repos/$GITHUB_REPOSITORY/actions"
          runs=$(gh api -X GET "$api/workflows/$(basename "${GITHUB_WORKFLOW_REF%@*}")/runs" -f branch="$GITHUB_REF_NAME" -f per_page=100 \
            --jq '.workflow_runs | sort_by(.updated_at) | reverse[] | select(.head_repository.id == .repository.id) | "\(.updated_at)/\(.id)"')
          last=''
          for run in $runs; do
            if [[ $last > $run ]]; then break; fi
            saves=$(gh api --paginate "$api/runs/${run#*/}/jobs?filter=all&per_page=100" \
              --jq '.jobs[] | select(any(.steps[]?; .name == "Save open failures" and (.conclusion | IN("success", "failure")))) | "\(.completed_at) \(.run_id) \(.run_attempt)"')
            # A re-run lists again the jobs that it did not repeat, so the first attempt wins a tie.
            last=$(printf '%s\n' "$last" "$saves" | sort -k1,1r -k3,3n | sed -n 1p)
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
          path: ordeal-data/ordeal.sqlite*
          key: ordeal-data-${{ env.LAST_SAVE }}
      - name: Nightly run
        # exec replaces the shell, so that Ordeal receives the signal when the run is cancelled.
        run: >-
          exec node bin/ordeal.mjs nightly --config .github/ordeal.yaml --out ordeal-nightly --store ordeal-data
          ${BUDGET:+--budget "$BUDGET"} ${SEED_OF:+--seed-of "$SEED_OF"} ${LAST_SAVE:+--require-earlier}
      # Later runs look for this step by its name. A run without a result saves nothing.
      - name: Save open failures
        if: always() && hashFiles('ordeal-nightly/result.json') != ''
        uses: actions/upload-artifact@v7
        with:
          name: ordeal-data-${{ github.run_attempt }}
          path: ordeal-data/ordeal.sqlite*
          retention-days: 30
      - if: always() && hashFiles('ordeal-nightly/result.json') != ''
        uses: actions/cache/save@v6
        with:
          path: ordeal-data/ordeal.sqlite*
          key: ordeal-data-${{ github.run_id }}-${{ github.run_attempt }}
      - if: always()
        uses: actions/upload-artifact@v7
        with:
          name: ordeal-nightly-${{ github.run_attempt }}
          path: ordeal-nightly
          retention-days: 30
  self-test:
    runs-on: ubuntu-24.04
    timeout-minutes: 350
    strategy:
      fail-fast: false
      matrix:
        draws: [cases, lives]
    env:
      LIVES: ${{ matrix.draws == 'lives' && 'yes' || '' }}
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 26
          cache: npm
      - run: npm ci
      - name: Self-test
        # Without pipefail, the step would have the exit code of tee.
        run: |
          set -o pipefail
          node bench/self-test.ts ${LIVES:+--lives} --budget "${BUDGET:-30m}" 2>&1 | tee self-test.log
      # A case or life that failed leaves its project and reports. tar keeps their links to this checkout as links.
      - if: failure()
        run: find /tmp -maxdepth 1 -name 'ordeal-self-test-*' -printf '%f\n' | tar -czf self-test.tar.gz -C /tmp -T -
      - if: always()
        uses: actions/upload-artifact@v7
        with:
          name: self-test-${{ matrix.draws }}-${{ github.run_attempt }}
          path: self-test.*
          retention-days: 30
  # The suite, with each seeded series at its full length.
  full-series:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    strategy:
      fail-fast: false
      matrix:
        tier: [quick, integration, sanitizers]
    env:
      ORDEAL_TEST_FULL: '1'
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 26
          cache: npm
      - name: Allow user namespaces, whose tests would otherwise fail as skipped
        run: sudo sysctl kernel.apparmor_restrict_unprivileged_userns=0
      - run: bash .ci/run ${{ matrix.tier }}

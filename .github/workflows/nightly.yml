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
permissions:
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
      - uses: actions/setup-node@v7
        with:
          node-version: 26
          cache: npm
      - run: npm ci
      # The store tells new failures from those of earlier runs.
      - uses: actions/cache/restore@v6
        with:
          path: ordeal-data/ordeal.sqlite*
          key: ordeal-data-${{ github.run_id }}-${{ github.run_attempt }}
          restore-keys: ordeal-data-
      - name: Nightly run
        # exec replaces the shell, so that Ordeal receives the signal when the run is cancelled.
        run: >-
          exec node bin/ordeal.mjs nightly --config .github/ordeal.yaml --out ordeal-nightly --store ordeal-data
          ${BUDGET:+--budget "$BUDGET"} ${SEED_OF:+--seed-of "$SEED_OF"}
      - if: always()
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

# One nightly run on four machines. Ordeal is one of the project's devDependencies, as in the workflow that `ordeal init` writes.
name: Ordeal, sharded
on:
  schedule: [{ cron: '17 2 * * *' }]
  workflow_dispatch:
permissions: { contents: read }
jobs:
  date:
    runs-on: ubuntu-24.04
    outputs: { today: '${{ steps.date.outputs.today }}' }
    steps:
      - id: date
        run: echo "today=$(date -u +%F)" >> "$GITHUB_OUTPUT"   # one date for all, also around midnight
  shard:
    needs: date
    runs-on: ubuntu-24.04
    strategy:
      fail-fast: false
      matrix: { shard: [1, 2, 3, 4] }
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with: { node-version: 26, cache: npm }
      - run: npm ci
      - uses: actions/cache/restore@v6   # the failures to replay
        with:
          path: ordeal-data/ordeal.sqlite*
          key: ordeal-data-${{ github.run_id }}-${{ github.run_attempt }}
          restore-keys: ordeal-data-
      - env: { SHARD: '${{ matrix.shard }}', DATE: '${{ needs.date.outputs.today }}' }
        run: exec ./node_modules/.bin/ordeal nightly --budget 2h --shard "$SHARD/4" --seed-of "$DATE" --out "shards/$SHARD"
      - if: always()
        uses: actions/upload-artifact@v7
        with: { name: 'shard-${{ matrix.shard }}', path: shards, overwrite: true }   # run again, it replaces its first result
  merge:
    needs: shard
    if: always()
    runs-on: ubuntu-24.04
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with: { node-version: 26, cache: npm }
      - run: npm ci
      - uses: actions/download-artifact@v8
        with: { pattern: shard-*, path: shards, merge-multiple: true }   # each artifact brings its own subfolder
      - uses: actions/cache/restore@v6
        with:
          path: ordeal-data/ordeal.sqlite*
          key: ordeal-data-${{ github.run_id }}-${{ github.run_attempt }}
          restore-keys: ordeal-data-
      - run: npx --no ordeal merge shards/* --shards 4 --out ordeal-nightly --store ordeal-data
      - if: always()
        uses: actions/cache/save@v6
        with: { path: ordeal-data/ordeal.sqlite*, key: 'ordeal-data-${{ github.run_id }}-${{ github.run_attempt }}' }
      - if: always()
        uses: actions/upload-artifact@v7
        with: { name: 'ordeal-nightly-${{ github.run_attempt }}', path: ordeal-nightly }

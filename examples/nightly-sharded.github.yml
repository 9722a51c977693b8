# One nightly run on four machines. Ordeal is one of the project's devDependencies, as in the workflow that `ordeal init` writes.
name: Ordeal, sharded
on:
  schedule: [{ cron: '17 2 * * *' }]
  workflow_dispatch:
    inputs:
      start_afresh:
        description: forget earlier nightly runs and their open failures
        type: boolean
        default: false
permissions: { actions: read, contents: read }
concurrency: { group: ordeal-nightly, cancel-in-progress: false }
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
      # The database holds the open failures. If a run has saved one and it cannot be restored, Ordeal refuses to run.
      - &restore
        name: Restore open failures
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
      - &restore-spare
        if: steps.restore.outcome == 'success' && !steps.restore.outputs.downloaded
        uses: actions/cache/restore@v6
        with:
          path: ordeal-data/ordeal.sqlite*
          key: ordeal-data-${{ env.LAST_SAVE }}
      - env: { SHARD: '${{ matrix.shard }}', DATE: '${{ needs.date.outputs.today }}' }
        run: exec ./node_modules/.bin/ordeal nightly --budget 2h --shard "$SHARD/4" --seed-of "$DATE" ${LAST_SAVE:+--require-earlier} --out "shards/$SHARD"
      - if: always()
        uses: actions/upload-artifact@v7
        with: { name: 'shard-${{ matrix.shard }}', path: shards, overwrite: true }   # run again, it replaces its first result
  merge:
    needs: shard
    if: always()
    runs-on: ubuntu-24.04
    steps:
      - uses: actions/checkout@v7
        # A red run lists the commits since the last pass.
        with: { fetch-depth: 0, filter: 'blob:none' }
      - uses: actions/setup-node@v7
        with: { node-version: 26, cache: npm }
      - run: npm ci
      - uses: actions/download-artifact@v8
        with: { pattern: shard-*, path: shards, merge-multiple: true }   # each artifact brings its own subfolder
      - *restore
      - *restore-spare
      - run: npx --no ordeal merge shards/* --shards 4 ${LAST_SAVE:+--require-earlier} --out ordeal-nightly --store ordeal-data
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
        with: { name: 'ordeal-nightly-${{ github.run_attempt }}', path: ordeal-nightly }

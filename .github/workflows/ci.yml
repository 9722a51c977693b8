name: ci
on:
  push:
  pull_request:
permissions:
  contents: read
jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    strategy:
      fail-fast: false
      matrix:
        tier: [quick, integration --shard=1/2, integration --shard=2/2, sanitizers, serial]
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 26
          cache: npm
      - name: Allow user namespaces, whose tests would otherwise fail as skipped
        run: sudo sysctl kernel.apparmor_restrict_unprivileged_userns=0
      - run: bash .ci/run ${{ matrix.tier }}
  platform:
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 60
    strategy:
      fail-fast: false
      matrix:
        runner: [macos-15, ubuntu-24.04-arm, windows-2025]
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 26
          cache: npm
      # As in a fresh clone, this installs the dependencies too.
      - run: npm start
      - name: Short check
        if: ${{ !cancelled() }}
        run: node test/platforms/check.mjs
      - name: Install servers to simulate
        if: ${{ !cancelled() && runner.os == 'Linux' }}
        run: scripts/install-servers.sh etcd redis-server
      # The whole suite needs POSIX signals and shells.
      - if: ${{ !cancelled() && runner.os != 'Windows' }}
        run: npm run test:all
      - if: failure()
        uses: actions/upload-artifact@v7
        with:
          name: ordeal-data-${{ matrix.runner }}-${{ github.run_attempt }}
          path: ordeal-data
          retention-days: 7

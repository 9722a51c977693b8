name: ci
on:
  push:
  pull_request:
permissions:
  contents: read
jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    strategy:
      fail-fast: false
      matrix:
        node: [20, 24]
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: ${{ matrix.node }}
          cache: npm
      - run: bash .ci/run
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
          node-version: 24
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
        run: npm test
      - if: failure()
        uses: actions/upload-artifact@v7
        with:
          name: ordeal-data-${{ matrix.runner }}-${{ github.run_attempt }}
          path: ordeal-data
          retention-days: 7

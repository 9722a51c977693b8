# Tests and packs a tagged version, and attaches the packed file to its release. See CONTRIBUTING.md.
name: release
on:
  push:
    tags: ['v*']
permissions:
  contents: read
jobs:
  pack:
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - name: Check the tag
        run: |
          version=$(node --print "require('./package.json').version")
          heading=$(awk '/^## / { print; exit }' CHANGELOG.md)
          if [ "$GITHUB_REF_NAME" != "v$version" ] || [ "$heading" != "## $version" ]; then
            echo "::error::The tag is $GITHUB_REF_NAME, package.json has $version, and the changelog has '$heading'"
            exit 1
          fi
      - run: npm ci
      - run: npm pack
      - run: scripts/try-package.sh "$PWD/ordeal-${GITHUB_REF_NAME#v}.tgz"
      - uses: actions/upload-artifact@v7
        with:
          name: package
          path: ordeal-*.tgz
          if-no-files-found: error
          overwrite: true
  test:
    needs: pack
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    strategy:
      matrix:
        tier: [quick, integration --shard=1/2, integration --shard=2/2, sanitizers, serial]
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - name: Allow user namespaces, whose tests would otherwise fail as skipped
        run: sudo sysctl kernel.apparmor_restrict_unprivileged_userns=0
      - run: bash .ci/run ${{ matrix.tier }}
  # Only this job may write, and it runs no code of the repository or its dependencies.
  attach:
    needs: [pack, test]
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@v8
        with:
          name: package
      - name: Attach the packed file
        env:
          GH_TOKEN: ${{ github.token }}
          GH_REPO: ${{ github.repository }}
        run: |
          tag=$GITHUB_REF_NAME
          if gh release view "$tag" >/dev/null 2>&1; then
            gh release upload "$tag" "ordeal-${tag#v}.tgz"
          else
            gh release create "$tag" "ordeal-${tag#v}.tgz" --verify-tag --title "Ordeal ${tag#v}" \
              --notes "See the [changelog]($GITHUB_SERVER_URL/$GH_REPO/blob/$tag/CHANGELOG.md)."
          fi

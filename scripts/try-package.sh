#!/usr/bin/env bash
# Installs Ordeal into a new project, and tries it there as a user would. It needs Linux and a C compiler.
# The arguments go to `npm install`: the absolute path of a packed file, or a git URL.
set -euo pipefail
: "${1:?name a packed file by its absolute path, or a git URL}"
clone=$(cd "$(dirname "$0")/.." && pwd)
version=$(cd "$clone" && node --print "require('./package.json').version")
project=$(mktemp -d)
trap 'echo "FAILED: the project is kept in $project" >&2' ERR
cd "$project"
echo '{ "private": true, "type": "module" }' >package.json
ordeal=node_modules/.bin/ordeal

set -x
npm install --save-dev --no-audit --no-fund "$@"
test "$($ordeal --version)" = "$version"
node --input-type=module --eval "import { trial } from 'ordeal'; import { check } from 'ordeal/checker';"
node "$clone/test/platforms/check.mjs" node_modules/ordeal
$ordeal run --seed 1 --quiet
printf '%s\n' 'put colour red' 'kill leader' 'get colour' | $ordeal cluster --nodes 3
cp node_modules/ordeal/examples/{my-store.js,store.mjs} .
simulated=(run --system ./my-store.js --world simulator --seed 1 --time 10s --quiet)
$ordeal "${simulated[@]}" --faults kill
# With its mistake on, the store must be caught.
status=0
$ordeal "${simulated[@]}" --faults partition --set reads=copy || status=$?
test $status = 1
set +x

rm -rf "$project"
echo "Ordeal $version works when installed from $*"

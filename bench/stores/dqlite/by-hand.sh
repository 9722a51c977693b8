#!/usr/bin/env bash
# Shows without Ordeal that a node of dqlite cannot start after a kill while it truncates its log.
# Needs `dqlite-demo`, curl, and strace with the right to attach to a process.
folder=$(mktemp -d)
pids=()
trap '{ kill -9 "${pids[@]}"; wait; } 2>/dev/null; rm -rf "$folder"' EXIT

start() {
  dqlite-demo --dir "$folder" --api "127.0.0.1:3800$1" --db "127.0.0.1:3900$1" "${@:2}" >"$folder/n$1.log" 2>&1 &
  pids[$1]=$!
}
put() { curl --silent --noproxy '*' --max-time 2 -X PUT -d "$2" "http://127.0.0.1:3800$1/x"; }
# The demo exits if the database is locked when it starts.
put_until_done() {
  for _ in {1..60}; do
    kill -0 "${pids[$1]}" 2>/dev/null || start "$1"
    [[ $(put "$1" "$2") == done ]] && return
    sleep 1
  done
  echo "n$1 takes no write"
  exit 2
}

start 1
put_until_done 1 first
for node in 2 3; do
  start $node --join 127.0.0.1:39001
  put_until_done $node "joined-$node"
done
sleep 3

echo 'n1 appends an entry that no other node gets'
{ kill -9 "${pids[2]}" "${pids[3]}"; wait "${pids[2]}" "${pids[3]}"; } 2>/dev/null
put 1 uncommitted
kill -STOP "${pids[1]}"

echo 'n2 and n3 elect a leader, and write'
start 2
start 3
put_until_done 2 committed

echo 'n1 returns, and is killed just before it removes a file'
timeout 30 strace -f -qq -p "${pids[1]}" -e trace=unlink,unlinkat -e signal=none -e inject=unlink,unlinkat:signal=KILL &
tracer=$!
sleep 1
kill -CONT "${pids[1]}"
wait $tracer 2>/dev/null
ls "$folder/127.0.0.1:39001" | grep '^0'

start 1
sleep 3
grep Error "$folder/n1.log"

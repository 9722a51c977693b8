#!/usr/bin/env bash
# Installs the Debian packages of the servers and compilers that tests need, if possible: all of them, or those named as in test/needs.ts.
set -u
# Test files run at the same time. The later one waits here, and then finds its package installed.
if command -v flock >/dev/null; then exec 9<"$0" && flock 9; fi
asked=" $* "
packages=()
# Arguments: the name, its package, and a glob for a file of it if the name is not a program.
need() {
  [[ $asked == "  " || $asked == *" $1 "* ]] || return 0
  if [ $# = 3 ]; then compgen -G "$3"; else PATH=$PATH:/usr/sbin command -v "$1"; fi >/dev/null || packages+=("$2")
}
need etcd etcd-server
need etcdctl etcd-client
need zookeeper zookeeper /usr/share/java/zookeeper.jar
need kazoo python3-kazoo /usr/lib/python3/dist-packages/kazoo
need redis-server redis-server
need postgres postgresql '/usr/lib/postgresql/*/bin/initdb'
need mariadbd mariadb-server
need nats-server nats-server
need patroni patroni
need patroni python3-etcd /usr/lib/python3/dist-packages/etcd
need cc gcc
need cc libc6-dev /usr/include/stdio.h
need c++ g++
need go golang-go
need javac default-jdk-headless
need perl perl
need python3 python3
need ruby ruby
need fusermount3 fuse3
need ip iproute2
need jemalloc libjemalloc2 '/usr/lib/*-linux-gnu/libjemalloc.so.2'
need lsof lsof
need nft nftables

as_root=()
[ "$(id -u)" = 0 ] || as_root=(sudo -n)

# Newer packages confine mariadbd to its own data folder. The tests keep theirs in the temporary folder.
allow_mariadb() {
  local profile=/etc/apparmor.d/mariadbd additions=/etc/apparmor.d/local/mariadbd temporary=${TMPDIR:-/tmp}
  local rule="\"${temporary%/}/ordeal*/{,**}\" rwk,"
  if [ ! -f "$profile" ] || grep -qsxF "$rule" "$additions"; then return; fi
  echo "adding $rule to $additions …" >&2
  {
    printf '\n%s\n' "$rule" | "${as_root[@]}" tee -a "$additions" && "${as_root[@]}" apparmor_parser -r "$profile"
  } >/dev/null 2>&1 || echo "that failed, so AppArmor may keep MariaDB from starting" >&2
}

if [ ${#packages[@]} -eq 0 ]; then
  allow_mariadb
  exit 0
fi
if ! command -v apt-get >/dev/null || ! "${as_root[@]}" true 2>/dev/null; then
  echo "not installed, because that needs apt-get and root: ${packages[*]}" >&2
  exit 0
fi
echo "installing ${packages[*]} …" >&2
# Debian's packages start their servers at once, unless this file forbids it.
policy=/usr/sbin/policy-rc.d
if [ ! -e "$policy" ]; then
  trap '"${as_root[@]}" rm -f "$policy"' EXIT
  printf '#!/bin/sh\nexit 101\n' | "${as_root[@]}" tee "$policy" >/dev/null
  "${as_root[@]}" chmod 755 "$policy"
fi
# No program that a package starts may inherit the lock.
install() { "${as_root[@]}" env DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends "$@" 2>&1 9<&-; }
"${as_root[@]}" apt-get update -qq >/dev/null 2>&1
# One package that this release lacks must not keep the others out.
install "${packages[@]}" >/dev/null || for package in "${packages[@]}"; do
  said=$(install "$package") || echo "could not install $package: ${said##*$'\n'}" >&2
done
allow_mariadb

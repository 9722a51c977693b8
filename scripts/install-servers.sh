#!/usr/bin/env bash
# Installs the Debian packages of the servers and compilers that tests need: all, or those named as in test/needs.ts.
# It uses sudo, starts no server, and lets MariaDB use the temporary folder if AppArmor confines it. No test calls it.
set -u
status=0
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
need nginx nginx
need patroni patroni
need patroni python3-etcd /usr/lib/python3/dist-packages/etcd
need cc gcc
need cc libc6-dev /usr/include/stdio.h
need c++ g++
need musl-gcc musl-tools
need rustc rustc
need gdb gdb
need go golang-go
need javac default-jdk-headless
need perl perl
need python3 python3
need ruby ruby
need git git
need jq jq
need openssl openssl
need fusermount3 fuse3
need ip iproute2
need jemalloc libjemalloc2 '/usr/lib/*-linux-gnu/libjemalloc.so.2'
need lsof lsof
need nft nftables
need firefox-esr firefox-esr
command -v google-chrome >/dev/null || need chromium chromium

as_root=()
if [ "$(id -u)" != 0 ]; then
  # Without a terminal, nobody could type a password.
  if [ -t 0 ]; then as_root=(sudo); else as_root=(sudo -n); fi
fi

fail() {
  echo "$1" >&2
  status=1
}

# Newer packages confine mariadbd to its own data folder. The tests keep theirs in the temporary folder.
allow_mariadb() {
  local profile=/etc/apparmor.d/mariadbd additions=/etc/apparmor.d/local/mariadbd temporary=${TMPDIR:-/tmp}
  local rule="\"${temporary%/}/ordeal*/{,**}\" rwk,"
  if [ ! -f "$profile" ] || grep -qsxF "$rule" "$additions"; then return; fi
  echo "adding $rule to $additions …" >&2
  {
    printf '\n%s\n' "$rule" | "${as_root[@]}" tee -a "$additions" && "${as_root[@]}" apparmor_parser -r "$profile"
  } >/dev/null 2>&1 || fail "that failed, so AppArmor may keep MariaDB from starting"
}

if [ ${#packages[@]} -eq 0 ]; then
  allow_mariadb
  exit "$status"
fi
if ! command -v apt-get >/dev/null || ! "${as_root[@]}" true 2>/dev/null; then
  echo "not installed, because that needs apt-get and root: ${packages[*]}" >&2
  exit 1
fi
echo "installing ${packages[*]} …" >&2
# Debian's packages start their servers at once, unless this file forbids it.
policy=/usr/sbin/policy-rc.d
if [ ! -e "$policy" ]; then
  trap '"${as_root[@]}" rm -f "$policy"' EXIT
  printf '#!/bin/sh\nexit 101\n' | "${as_root[@]}" tee "$policy" >/dev/null
  "${as_root[@]}" chmod 755 "$policy"
fi
install() { "${as_root[@]}" env DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends "$@" 2>&1; }
"${as_root[@]}" apt-get update -qq >/dev/null 2>&1
# One package that this release lacks must not keep the others out.
install "${packages[@]}" >/dev/null || for package in "${packages[@]}"; do
  said=$(install "$package") || fail "could not install $package: ${said##*$'\n'}"
done
# The new servers would also start at the next boot. Those that were installed before stay as they are.
for package in "${packages[@]}"; do
  case $package in
    etcd-server | mariadb-server) service=${package%-server} ;;
    nats-server | nginx | patroni | postgresql | redis-server | zookeeper) service=$package ;;
    *) continue ;;
  esac
  if systemctl is-enabled --quiet "$service" 2>/dev/null; then
    "${as_root[@]}" systemctl disable --quiet "$service" || fail "$service will start at the next boot"
  fi
done
allow_mariadb
exit "$status"

#!/usr/bin/env bash
# Installs the Debian packages of the servers and compilers that tests need, if possible. Tests of a missing server are skipped.
set -u
packages=()
# Arguments: a program (or a glob for its path) and the package that provides it.
need() {
  command -v "$1" >/dev/null || compgen -G "$1" >/dev/null || packages+=("$2")
}
need etcd etcd-server
need redis-server redis-server
need '/usr/lib/postgresql/*/bin/initdb' postgresql
need mariadbd mariadb-server
need /usr/sbin/nats-server nats-server
need fusermount3 fuse3
need python3 python3
need go golang-go
need ruby ruby
need javac default-jdk-headless
need cc gcc
need /usr/include/stdio.h libc6-dev
need /usr/sbin/nft nftables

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
  echo "not installed, so not tested: ${packages[*]}" >&2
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
{
  "${as_root[@]}" apt-get update -qq &&
    "${as_root[@]}" env DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends "${packages[@]}"
} >/dev/null 2>&1 || echo "could not be installed, so not tested: ${packages[*]}" >&2
allow_mariadb

# Starts PostgreSQL in the current folder: sh postgres.sh HOST PORT
set -e
# PostgreSQL refuses to run as root. A namespace of its own also takes its shared memory along when it is killed.
if [ -z "$INSIDE" ] && unshare --map-user=1 --map-group=1 --ipc true 2>/dev/null; then
  INSIDE=1 exec unshare --map-user=1 --map-group=1 --ipc sh "$0" "$@"
fi
for programs in /usr/lib/postgresql/*/bin; do PATH=$programs:$PATH; done
[ -d data ] || initdb --no-sync --locale=C --auth=trust --username=shop data >/dev/null
echo 'host all all samenet trust' >trusted.conf
exec postgres -D data -h "$1" -p "$2" -k '' -c hba_file=trusted.conf -c shared_buffers=16MB -c dynamic_shared_memory_type=mmap

"""Prints the machine's boot id, and its uptime in seconds from every source."""
import ctypes, json, os, threading, time

libc = ctypes.CDLL(None)
boot_id = open('/proc/sys/kernel/random/boot_id')
started_at = time.time()
# Both wait for an absolute time. Meanwhile, the other machines open their boot ids.
time.sleep(0.05)
threading.Event().wait(0.05)
waited = time.time() - started_at
sysinfo = (ctypes.c_long * 16)()
libc.sysinfo(sysinfo)
boot_time = int(open('/proc/stat').read().split('btime')[1].split()[0])
start_of = lambda pid: int(open(f'/proc/{pid}/stat').read().split()[21]) / 100
print(json.dumps({
    'id': boot_id.read(),
    'startedAtMs': int(1000 * started_at),
    'waited': waited,
    'uptime': time.monotonic(),
    'otherUptimes': {
        'CLOCK_BOOTTIME': time.clock_gettime(time.CLOCK_BOOTTIME),
        '/proc/uptime': float(open('/proc/uptime').read().split()[0]),
        'btime': time.time() - boot_time,
        'sysinfo': sysinfo[0],
        'times': os.times().elapsed,
        'start of the first process': start_of(os.getppid()),
        'start of its child': start_of('self'),
    },
}))

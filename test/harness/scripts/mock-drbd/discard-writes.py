"""Usage: discard-writes.py NAME

Runs in the site. Shuts down each filesystem that the host has mounted from a shared device, without flushing it.
"""
import fcntl
import os
import struct
import sys

EXT4_IOC_SHUTDOWN = 0x8004587D
NO_LOG_FLUSH = 2

with open(f'/sys/fs/cgroup/{sys.argv[1]}/payload/init.scope/cgroup.procs') as processes:
    init = f'/proc/{processes.readline().strip()}'
with open(f'{init}/mounts') as mounts:
    for line in mounts:
        source, target = line.split()[:2]
        if source.startswith('/dev/drbd'):
            device = os.stat(f'/run/site/share/drbd/{source.removeprefix("/dev/drbd")}/device').st_rdev
            directory = os.open(f'{init}/root{target}', os.O_RDONLY)
            if os.fstat(directory).st_dev != device:
                sys.exit(f'{target} is not on the shared device')
            fcntl.ioctl(directory, EXT4_IOC_SHUTDOWN, struct.pack('I', NO_LOG_FLUSH))

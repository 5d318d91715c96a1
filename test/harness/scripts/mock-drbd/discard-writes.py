"""Usage: discard-writes.py NAME

Runs in the site. If the host has mounted the shared device, shuts that filesystem down without flushing it.
"""
import fcntl
import os
import struct
import sys

EXT4_IOC_SHUTDOWN = 0x8004587D
NO_LOG_FLUSH = 2

device = os.stat('/run/site/share/drbd/0/device').st_rdev
with open(f'/sys/fs/cgroup/{sys.argv[1]}/payload/init.scope/cgroup.procs') as processes:
    init = f'/proc/{processes.readline().strip()}'
with open(f'{init}/mounts') as mounts:
    for line in mounts:
        source, target = line.split()[:2]
        if source == '/dev/drbd0':
            directory = os.open(f'{init}/root{target}', os.O_RDONLY)
            if os.fstat(directory).st_dev != device:
                sys.exit(f'{target} is not on the shared device')
            fcntl.ioctl(directory, EXT4_IOC_SHUTDOWN, struct.pack('I', NO_LOG_FLUSH))
            break

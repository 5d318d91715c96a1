#!/usr/bin/python3 -IS
"""OCF agent for a stand-in guest, which writes numbered blocks to DRBD and migrates as under ocf:holdfast:vm.

The guest's memory consists of its boot ID and the number of its next block. It acknowledges each block in the
share, where a power loss cannot erase it. While the file hold-PHASE exists, a migration waits in that phase.
"""
import itertools
import mmap
import os
import select
import signal
import subprocess
import sys
import time

DEVICE = '/dev/drbd0'
STATE = '/run/lab-guest'
YIELD_MARKER = '/run/holdfast-volumes/guest.yield'
BLOCK_BYTES = 512
INTERVAL_S = 0.2
KEEPALIVE_S = 20
SUCCESS, FAILED, UNIMPLEMENTED, NOT_RUNNING, MIGRATION_CANCELED = 0, 1, 3, 7, 75


def read(path):
    try:
        with open(path) as file:
            return file.read()
    except (FileNotFoundError, ProcessLookupError):
        return ''


def write(path, text=''):
    with open(path, 'w') as file:
        file.write(text)


def remove(path):
    if os.path.exists(path):
        os.remove(path)


def report(line):
    with open(f'/srv/share/guest-{os.uname().nodename}', 'a') as file:
        file.write(f'<{line}>\n')


def fail(code, reason):
    print(f'ocf-exit-reason:{reason}', file=sys.stderr)
    return code


def is_running():
    return __file__ in read(f'/proc/{read("pid") or 0}/cmdline')


def has_two_primaries():
    return 'cs:Connected ro:Primary/Primary ds:UpToDate/UpToDate' in read('/proc/drbd')


def hold(phase, should_wait=lambda: True):
    if os.path.exists(f'hold-{phase}'):
        report(f'held {phase}')
    while os.path.exists(f'hold-{phase}') and should_wait():
        time.sleep(INTERVAL_S)


def open_disk():
    return os.open(DEVICE, os.O_RDWR | os.O_DIRECT | os.O_DSYNC)


def run_guest(disk, boot, first):
    remove('pause')
    remove('memory')
    pid = os.fork()
    if pid:
        write('pid', str(pid))
        return
    os.setsid()
    for stream in range(3):
        os.dup2(os.open(os.devnull, os.O_RDWR), stream)
    block = mmap.mmap(-1, BLOCK_BYTES)
    for number in itertools.count(first):
        if os.path.exists('pause'):
            write('memory', f'{boot} {number}\n')
            while os.path.exists('pause'):
                time.sleep(INTERVAL_S)
            remove('memory')
        line = f'block {number} {boot} {os.uname().nodename}'
        block[:] = f'<{line}>\n'.encode().ljust(BLOCK_BYTES, b'\0')
        os.pwrite(disk, block, number * BLOCK_BYTES)
        report(line)
        time.sleep(INTERVAL_S)


def destroy_guest():
    if is_running():
        os.kill(int(read('pid')), signal.SIGKILL)
    while is_running():
        time.sleep(INTERVAL_S)
    remove('pid')


def first_free_block(disk):
    chunk = mmap.mmap(-1, 2**20)
    for offset in itertools.count(0, len(chunk)):
        os.preadv(disk, [chunk], offset)
        index = chunk[::BLOCK_BYTES].find(0)
        if index >= 0:
            return offset // BLOCK_BYTES + index


def start():
    if not is_running():
        disk = open_disk()
        run_guest(disk, os.urandom(4).hex(), first_free_block(disk))
    return SUCCESS


def stop():
    hold('completed')
    destroy_guest()
    return SUCCESS


def receive():
    """Runs on the target. Like an incoming QEMU, it has the disk open, and exits if the source goes away."""
    disk = open_disk()
    write('pid', str(os.getpid()))
    print('ready', flush=True)
    while select.select([0], [], [], KEEPALIVE_S)[0] and (message := os.read(0, 65536)):
        if message.strip():
            boot, number = message.decode().split()
            run_guest(disk, boot, int(number))
            return SUCCESS
    return FAILED


def copy_memory(target):
    """Returns the memory of the paused guest, or None if the migration must be canceled."""
    def keep_alive():
        try:
            target.stdin.write(b'\n')
        except BrokenPipeError:
            return False
        return has_two_primaries()

    if target.stdout.readline() != b'ready\n':
        return None
    hold('copying', keep_alive)
    while keep_alive():
        if memory := read('memory'):
            return memory
        write('pause')
        time.sleep(INTERVAL_S)
    remove('pause')
    return None


def migrate_to():
    if not has_two_primaries():
        return fail(MIGRATION_CANCELED, 'DRBD does not have two connected primaries')
    command = ['ssh', '-o', 'BatchMode=yes', os.environ['OCF_RESKEY_CRM_meta_migrate_target'], __file__, 'receive']
    target = subprocess.Popen(command, bufsize=0, stdin=subprocess.PIPE, stdout=subprocess.PIPE)
    memory = copy_memory(target)
    if memory is None:
        target.kill()
        return fail(MIGRATION_CANCELED, 'the connection to the target was lost')
    target.communicate(memory.encode())
    destroy_guest()
    if target.returncode != 0:
        return fail(FAILED, 'the target did not confirm the switchover')
    hold('switched')
    os.makedirs(os.path.dirname(YIELD_MARKER), exist_ok=True)
    write(YIELD_MARKER)
    return SUCCESS


def migrate_from():
    remove(YIELD_MARKER)
    return SUCCESS if is_running() else fail(FAILED, 'the guest has not arrived')


def meta_data():
    actions = ''.join(f'<action name="{name}" timeout="20s"/>' for name in ACTIONS)
    print(f'<resource-agent name="lab-guest"><version>1.1</version><parameters/><actions>{actions}</actions></resource-agent>')
    return SUCCESS


ACTIONS = {
    'start': start,
    'stop': stop,
    'monitor': lambda: SUCCESS if is_running() else NOT_RUNNING,
    'migrate_to': migrate_to,
    'migrate_from': migrate_from,
    'validate-all': lambda: SUCCESS,
    'meta-data': meta_data,
}

os.makedirs(STATE, exist_ok=True)
os.chdir(STATE)
sys.exit({**ACTIONS, 'receive': receive}.get(sys.argv[1], lambda: UNIMPLEMENTED)())

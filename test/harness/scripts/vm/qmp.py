"""Usage: qmp.py SOCKET [COMMAND [JSON_ARGUMENTS]]

Sends one command to QEMU's monitor. Without a command, prints the name of each event until QEMU exits.
"""
import json
import socket
import sys


def execute(monitor, command, arguments='{}'):
    print(json.dumps({'execute': command, 'arguments': json.loads(arguments)}), file=monitor, flush=True)
    for message in map(json.loads, monitor):
        if 'error' in message:
            sys.exit(f"{command}: {message['error']['desc']}")
        if 'return' in message:
            return
    sys.exit(f'{command}: QEMU closed the connection')


def main(path, *command):
    connection = socket.socket(socket.AF_UNIX)
    connection.connect(path)
    monitor = connection.makefile('rw')
    monitor.readline()
    execute(monitor, 'qmp_capabilities')
    if command:
        execute(monitor, *command)
        return
    for message in map(json.loads, monitor):
        print(message['timestamp']['seconds'], message['event'], flush=True)


main(*sys.argv[1:])

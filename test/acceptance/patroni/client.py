"""Usage: client.py NAME=HOST:PORT ...

Commits a number to each server every 20 ms, through libpq. For each
acknowledged commit, prints the name, the monotonic time in milliseconds and
the number. Ends when its standard input is closed.
"""
import collections
import errno
import itertools
import os
import select
import socket
import sys
import threading
import time

import psycopg2

PAUSE_S = 0.02
# A probe stays open until this many newer ones have been sent.
PROBES_MAX = 10
OPTIONS = ("user=postgres password=secret sslmode=disable gssencmode=disable "
           "connect_timeout=2 tcp_user_timeout=2000 "
           "keepalives_idle=1 keepalives_interval=1")
INSERT = ("create table if not exists numbers (n int); "
          "insert into numbers values (%s)")

numbers = itertools.count()


def commit_until_error(name, connection):
    """Stays connected to a standby, which may be promoted."""
    connection.autocommit = True
    for number in numbers:
        try:
            connection.cursor().execute(INSERT, [number])
            line = f"{name} {time.monotonic() * 1000} {number}\n"
            os.write(1, line.encode())
        except psycopg2.errors.ReadOnlySqlTransaction:
            pass
        time.sleep(PAUSE_S)


def wait_until_listening(host, port):
    """Sends a new probe after each pause, without waiting for the last one.

    libpq cannot give up on a silent address in less than 2 s, and the kernel
    repeats a lost SYN only after 1 s.
    """
    probes = collections.deque()
    try:
        while True:
            probe = socket.socket()
            probes.append(probe)
            probe.setblocking(False)
            if probe.connect_ex((host, port)) not in (0, errno.EINPROGRESS):
                raise OSError("the address is unreachable")
            _, ended, _ = select.select([], probes, [], PAUSE_S)
            for each in ended:
                if each.getsockopt(socket.SOL_SOCKET, socket.SO_ERROR) == 0:
                    return
            if ended:
                raise OSError("the connection has failed")
            if len(probes) > PROBES_MAX:
                probes.popleft().close()
    finally:
        for each in probes:
            each.close()


def commit_forever(name, host, port):
    while True:
        try:
            wait_until_listening(host, int(port))
            connection = psycopg2.connect(OPTIONS, host=host, port=port)
            commit_until_error(name, connection)
        except (OSError, psycopg2.Error):
            time.sleep(PAUSE_S)


for target in sys.argv[1:]:
    arguments = target.replace("=", ":").split(":")
    threading.Thread(target=commit_forever, args=arguments).start()
sys.stdin.read()
os._exit(0)

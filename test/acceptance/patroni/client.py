"""Usage: client.py NAME=HOST:PORT ...

Commits a number to each server every 50 ms, through libpq. For each
acknowledged commit, prints the name, the monotonic time in milliseconds and
the number. Ends when its standard input is closed.
"""
import itertools
import os
import socket
import sys
import threading
import time

import psycopg2

PAUSE_S = 0.05
# libpq cannot give up on a silent address in less than 2 s.
PROBE_TIMEOUT_S = 0.2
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


def commit_forever(name, host, port):
    while True:
        try:
            socket.create_connection((host, port), PROBE_TIMEOUT_S).close()
            connection = psycopg2.connect(OPTIONS, host=host, port=port)
            commit_until_error(name, connection)
        except (OSError, psycopg2.Error):
            time.sleep(PAUSE_S)


for target in sys.argv[1:]:
    arguments = target.replace("=", ":").split(":")
    threading.Thread(target=commit_forever, args=arguments).start()
sys.stdin.read()
os._exit(0)

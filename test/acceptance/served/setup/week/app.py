#!/usr/bin/python3
"""Usage: app.py NAME PORT mariadb|DIRECTORY [UPSTREAM_HOST UPSTREAM_PORT]

The application of shop.py, with its orders in MariaDB or in files. With an upstream server, it connects to that for
each request. These files change its behavior:

  /etc/served/NAME/erroring   It responds with 500.
  /etc/served/NAME/deadlock   It neither responds nor exits on SIGTERM.
  /etc/served/NAME/slow-stop  On SIGTERM, it stops responding but does not exit.
  DIRECTORY/migration         It waits for the file's number of seconds before it listens, and then deletes the file.
"""
import os
import signal
import socket
import sys
import time
from pathlib import Path

import shop

# Longer than the client's interval, so that every restart costs an order.
START_SECONDS = 1
name, port, place, *upstream = sys.argv[1:]
faults = Path("/etc/served", name)


class Files:
    def insert(self, number):
        os.close(os.open(f"{place}/{number}", os.O_CREAT | os.O_WRONLY))
        return 1

    def find(self, number):
        return int(os.path.exists(f"{place}/{number}"))


def wait_while(fault):
    while (faults / fault).exists():
        time.sleep(0.5)


def respond(method, path):
    wait_while("deadlock")
    try:
        if upstream:
            socket.create_connection(upstream, timeout=2).close()
    except OSError:
        return 503
    return shop.status_of(shop.STORES.get(place, Files), method, path, faults)


def stop(*_):
    wait_while("deadlock")
    wait_while("slow-stop")
    os._exit(0)


signal.signal(signal.SIGTERM, stop)
signal.signal(signal.SIGHUP, lambda *_: print("reloaded", flush=True))
time.sleep(START_SECONDS)
migration = Path(place, "migration")
if migration.exists():
    time.sleep(int(migration.read_text()))
    migration.unlink()
server = shop.Server(int(port), respond)
if "NOTIFY_SOCKET" in os.environ:
    socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM).sendto(b"READY=1", os.environ["NOTIFY_SOCKET"])
server.serve_forever()

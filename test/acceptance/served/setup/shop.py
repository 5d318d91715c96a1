#!/usr/bin/python3
"""Usage: shop.py postgres|mariadb|memory [PORT]

A web application that keeps its orders in the local database server, or in memory.
"""
import os
import sys
from ctypes import CDLL, c_ulong, c_void_p
from functools import partial
from socketserver import StreamRequestHandler, ThreadingTCPServer


class Database:
    """A connection. `count` returns the number of rows of a statement, or None after an error."""

    def insert(self, number):
        # Wide rows make the table grow, so that a full disk soon has an effect.
        return self.count(f"insert into orders values ({number}, repeat('x', 1500)) returning 1")

    def find(self, number):
        return self.count(f"select 1 from orders where n = {number}")


class Postgres(Database):
    TUPLES_OK = 2

    def __init__(self):
        self.lib = CDLL("libpq.so.5")
        self.lib.PQconnectdb.restype = self.lib.PQexec.restype = c_void_p
        self.connection = c_void_p(self.lib.PQconnectdb(b"dbname=postgres"))

    def count(self, sql):
        result = c_void_p(self.lib.PQexec(self.connection, sql.encode()))
        rows = self.lib.PQntuples(result) if self.lib.PQresultStatus(result) == self.TUPLES_OK else None
        self.lib.PQclear(result)
        return rows

    def __del__(self):
        self.lib.PQfinish(self.connection)


class MariaDb(Database):
    def __init__(self):
        self.lib = lib = CDLL("libmariadb.so.3")
        lib.mysql_init.restype = lib.mysql_real_connect.restype = lib.mysql_store_result.restype = c_void_p
        self.connection = c_void_p(lib.mysql_init(None))
        self.is_open = lib.mysql_real_connect(self.connection, None, b"mysql", None, b"shop", 0, None, c_ulong(0))

    def count(self, sql):
        if not self.is_open or self.lib.mysql_query(self.connection, sql.encode()) != 0:
            return None
        result = c_void_p(self.lib.mysql_store_result(self.connection))
        rows = self.lib.mysql_num_rows(result) if result else None
        self.lib.mysql_free_result(result)
        return rows

    def __del__(self):
        self.lib.mysql_close(self.connection)


class Memory:
    orders = set()

    def insert(self, number):
        self.orders.add(number)
        return 1

    def find(self, number):
        return int(number in self.orders)


STORES = {"postgres": Postgres, "mariadb": MariaDb, "memory": Memory}
# One connection is kept, because opening it costs more CPU time than the rest of a request.
idle = []


def status_of(open_store, method, path, faults="/etc/served"):
    if os.path.exists(f"{faults}/erroring"):
        return 500
    try:
        store = idle.pop()
    except IndexError:
        store = open_store()
    number = 0 if path == "/health" else int(path.rpartition("/")[2])
    rows = store.insert(number) if method == "PUT" or number == 0 else store.find(number)
    if rows is None:
        return 500
    idle[:] = [store]
    return 200 if rows > 0 else 404


class Handler(StreamRequestHandler):
    def handle(self):
        words = self.rfile.readline().decode().split()
        while self.rfile.readline().strip():
            pass
        if words:
            self.wfile.write(b"HTTP/1.0 %d -\r\nContent-Length: 0\r\n\r\n" % self.server.respond(*words[:2]))


class Server(ThreadingTCPServer):
    allow_reuse_address = daemon_threads = True
    request_queue_size = 128

    def __init__(self, port, respond):
        super().__init__(("", port), Handler)
        self.respond = respond


if __name__ == "__main__":
    Server(int(sys.argv[2]) if sys.argv[2:] else 8080, partial(status_of, STORES[sys.argv[1]])).serve_forever()

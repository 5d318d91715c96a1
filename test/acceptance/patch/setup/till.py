#!/usr/bin/python3
"""Stores an order in /srv/till on `PUT /N`, and lists all orders on `GET /`."""
import os
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

ORDERS = open("/srv/till/orders", "a+b", buffering=0)


class Till(BaseHTTPRequestHandler):
    def do_PUT(self):
        ORDERS.write(f"\n{self.path[1:]}\n".encode())
        os.fsync(ORDERS.fileno())
        self.respond(b"")

    def do_GET(self):
        self.respond(os.pread(ORDERS.fileno(), 1 << 20, 0))

    def respond(self, body):
        self.send_response(200)
        self.send_header("Content-Length", len(body))
        self.end_headers()
        self.wfile.write(body)

    def log_message(self, *_):
        pass


ThreadingHTTPServer(("", 8090), Till).serve_forever()

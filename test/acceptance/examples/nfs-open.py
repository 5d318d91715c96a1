"""Usage: nfs-open.py ADDRESS PATH open|reclaim

Opens a file as an NFSv4.0 client, or reclaims it after a restart.
Prints the status, which is 0 on success. libnfs cannot reclaim.
"""
import socket
import struct
import sys

LOOKUP, OPEN, OPEN_CONFIRM, PUTROOTFH, SETCLIENTID, CONFIRM = (
    15, 18, 20, 24, 35, 36)
address, path, action = sys.argv[1:]
server = socket.create_connection((address, 2049), 20).makefile("rwb")


def xdr(*values):
    def encode(value):
        if isinstance(value, str):
            return xdr(len(value), value.encode(), bytes(-len(value) % 4))
        return struct.pack(">I", value) if isinstance(value, int) else value
    return b"".join(map(encode, values))


def compound(*operations):
    """Returns the result of the last operation; the others must have none."""
    as_root = xdr(1, 20, bytes(20), 0, 0)
    call = xdr(1, 0, 2, 100003, 4, 1, as_root, "", 0, len(operations),
               *operations)
    server.write(xdr(1 << 31 | len(call), call))
    server.flush()
    reply = server.read(int.from_bytes(server.read(4), "big") & ~(1 << 31))
    status = int.from_bytes(reply[24:28], "big")
    if status != 0:
        print(status)
        sys.exit(1)
    return reply[36 + 8 * len(operations):]


client = compound(xdr(SETCLIENTID, bytes(8), "till", 0, "", "", 0))
compound(xdr(CONFIRM, client))
names = path.split("/")[1:]
walk = [xdr(PUTROOTFH)] + [xdr(LOOKUP, name) for name in names]
for_reading = xdr(OPEN, 0, 1, 0, client[:8], "owner", 0)
if action == "reclaim":
    compound(*walk, xdr(for_reading, 1, 0))
else:
    state = compound(*walk[:-1], xdr(for_reading, 0, names[-1]))[:16]
    compound(*walk, xdr(OPEN_CONFIRM, state, 1))
print(0)

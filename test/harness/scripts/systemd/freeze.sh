#!/bin/bash
# Usage: freeze.sh MOUNT_POINT HOST_CGROUP
#
# Freezes a file system until the host's init process exits. A process that waits for a frozen file system cannot be
# killed, so the thaw is left to a process outside the site, which also survives the test.
set -eu
. "${0%/*}/cgroup.sh"
pid=$(init_of "$2/payload/init.scope")
exec 3<"$1"
fsfreeze --freeze /dev/fd/3
# An init process releases its memory before it waits for the other processes of its namespace.
setsid --fork sh -c "while readlink /proc/$pid/exe; do sleep 0.2; done; fsfreeze --unfreeze /dev/fd/3" </dev/null &>/dev/null

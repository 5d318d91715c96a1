#!/bin/sh
# Usage: fetch-pacemaker-cases.sh DIRECTORY
#
# Checks out Pacemaker's scheduler cases, without its source code, for HOLDFAST_PACEMAKER_CASES.
set -eu
directory=${1:?usage: fetch-pacemaker-cases.sh DIRECTORY}
# Pacemaker 3.0.3, which has every case of test/scheduler/floor.json.
commit=7052efa194
umask 022
# A server does not resolve an abbreviated commit, so the list of commits is fetched, without their files.
git clone --quiet --filter=tree:0 --no-checkout https://github.com/ClusterLabs/pacemaker.git "$directory"
git -C "$directory" sparse-checkout set --no-cone /cts/scheduler/
git -C "$directory" checkout --quiet --detach "$commit"
git -C "$directory" log -1 --format="Pacemaker's cases are from commit %H"

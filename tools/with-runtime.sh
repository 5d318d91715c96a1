#!/bin/sh
# Usage: with-runtime.sh SCRIPT [ARGUMENT …]
#
# Builds the checkout, and runs a script on the Node.js of holdfast-runtime, which its child processes inherit.
set -eu
build=$(dirname "$0")/build
# The first installation empties node_modules, where the runtime is cached.
node "$build/setup.mjs"
runtime=$(node "$build/runtime-path.mjs")
# Third-party cases are used if they are next to the checkout (see docs/internals/testing.md).
if [ -d "$build/../../../shared/cases" ]; then
  shared=$(realpath "$build/../../../shared")
  export HOLDFAST_PACEMAKER_CASES="${HOLDFAST_PACEMAKER_CASES:-$shared/cases/scheduler}"
  export HOLDFAST_CRMSH_CASES="${HOLDFAST_CRMSH_CASES:-$shared/cases/crmsh}"
  export HOLDFAST_CRMSH_RECORDINGS="${HOLDFAST_CRMSH_RECORDINGS:-$shared/cases/crmsh}"
  for guide in "$shared"/seeds/004_*; do export HOLDFAST_DRBD_GUIDE="${HOLDFAST_DRBD_GUIDE:-$guide}"; done
fi
PATH=$runtime:$PATH
exec node "$@"

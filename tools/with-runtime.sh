#!/bin/sh
# Usage: with-runtime.sh SCRIPT [ARGUMENT …]
#
# Builds the checkout, and runs a script on the Node.js of holdfast-runtime, which its child processes inherit.
set -eu
build=$(dirname "$0")/build
# The first installation empties node_modules, where the runtime is cached.
node "$build/setup.mjs"
runtime=$(node "$build/runtime-path.mjs")
PATH=$runtime:$PATH
exec node "$@"

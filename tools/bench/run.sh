#!/bin/sh
# Implements `npm run bench`. Runs a benchmark on the Node.js of holdfast-runtime, which its child processes inherit.
set -eu
directory=$(dirname "$0")
case " $* " in
  '  ' | *' --help '* | *' -h '*) ;;
  *)
    # The first installation empties node_modules, where the runtime is cached.
    node "$directory/../build/setup.mjs" --quiet
    runtime=$(node "$directory/../build/runtime-path.mjs")
    PATH=$runtime:$PATH
    # Node.js parses these certificates at every start, which would be measured too. Only the downloads need them.
    unset NODE_EXTRA_CA_CERTS
    echo "Node.js $(node --version) (holdfast-runtime); $(nproc) cores; load average $(cut -d ' ' -f 1-3 /proc/loadavg)" >&2
    ;;
esac
exec node "$directory/../run.mjs" bench "$@"

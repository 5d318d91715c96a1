# Sourced by service.sh and filesystem.sh, which run as process 1 of their own PID, mount and network namespaces.
# Usage: SCRIPT AGENT SCENARIO. The exit code is 0 if the agent handles the scenario, and 1 if it does not.
[ $$ = 1 ] || { echo 'run this in a PID namespace of its own' >&2; exit 2; }
AGENT=$1 SCENARIO=$2
mount -t tmpfs tmpfs /run || exit 2
D=/run/guards
mkdir -m 1777 $D $D/state
cd /

is_debian() { case $AGENT in */heartbeat/*) true ;; *) false ;; esac; }

# call ACTION NAME=VALUE…: returns the agent's exit code, and keeps its output in $D/output.
call() {
  action=$1; shift
  for pair; do shift; set -- "$@" "OCF_RESKEY_$pair"; done
  env OCF_ROOT=/usr/lib/ocf HA_RSCTMP=$D/state HA_LOGFACILITY=none OCF_RESOURCE_INSTANCE="${RESOURCE:-r}" \
    OCF_RESKEY_CRM_meta_timeout=10000 "$@" timeout 30 "$AGENT" "$action" >$D/output 2>&1 </dev/null
  code=$?
  echo "$action: $code $(tail -n 2 $D/output)"
  return $code
}

# Waits for up to 10 s until the command succeeds.
await() {
  for _ in $(seq 200); do "$@" && return; sleep 0.05; done
  return 1
}

is_alive() { [ -e "/proc/$1" ] && ! grep -qs '^State:.Z' "/proc/$1/status"; }
is_gone() { ! is_alive "$1"; }
is_running() { pgrep -fx "$1" >/dev/null; }

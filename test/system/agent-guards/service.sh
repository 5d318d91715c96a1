#!/bin/sh
# Scenarios for ocf:holdfast:service and ocf:heartbeat:anything. See common.sh.
. "$(dirname "$0")/common.sh"
PROGRAM=$D/program ARGUMENTS= EXTRA=

agent() {
  if is_debian; then
    call "$1" binfile=$PROGRAM "cmdline_options=$ARGUMENTS" pidfile="$D/state/${RESOURCE:-r}.pid" stop_timeout=1 logfile=$D/log $EXTRA
  else
    call "$1" "command=$PROGRAM $ARGUMENTS" pidfile="$D/state/${RESOURCE:-r}.pid" stop_timeout=1s $EXTRA
  fi
}
script() { printf '#!/bin/sh\n%s\n' "$1" >$PROGRAM; chmod 755 $PROGRAM; }
plain() { PROGRAM=/usr/bin/sleep ARGUMENTS=700; }
has_worker() { is_running '(/usr/bin/)?sleep 700'; }
workers() { pgrep -fx '(/usr/bin/)?sleep 700'; }
is_found() { agent monitor; [ $? != 7 ]; }
stops_all() { agent start; await has_worker && agent stop && ! has_worker; }

# Scenarios
plain_program() { plain; stops_all; }
ignores_sigterm() { script 'trap "" TERM; exec sleep 700'; stops_all; }
script_without_exec() { script 'sleep 700; echo ended'; stops_all; }
daemonizes() { script 'setsid sleep 700 &'; stops_all; }
daemon_without_environment() { script '(env -i setsid sleep 700 &) &'; stops_all; }
child_ignores_sigterm() { script '(trap "" TERM; exec sleep 700) & wait'; stops_all; }
forks_during_stop() { script 'trap "setsid sleep 700 & exit" TERM; sleep 700 & wait'; stops_all && sleep 0.3 && ! has_worker; }
main_process_killed() {
  script "echo \$\$ >$D/main; sleep 700 & wait"
  agent start && await has_worker && kill -KILL "$(cat $D/main)" && await is_gone "$(cat $D/main)" || return
  agent monitor
  [ $? = 1 ]
}
started_by_hand() { plain; $PROGRAM $ARGUMENTS & await has_worker && is_found && agent stop && ! has_worker; }
pid_file_deleted() { plain; agent start && rm $D/state/r.pid && is_found && agent stop && ! has_worker; }
program_writes_pid_file() { script "sleep 0.3; echo \$\$ >$D/state/r.pid; exec sleep 700"; agent start && await has_worker && is_found && agent stop && ! has_worker; }
stale_pid_file() {
  plain
  tail -f /dev/null & bystander=$!
  echo $bystander >$D/state/r.pid
  ! is_found && agent stop && is_alive $bystander
}
two_resources_one_command() { plain; RESOURCE=other agent start && agent start && agent stop && [ "$(workers | wc -l)" = 1 ]; }
user_groups_and_home() {
  { cat /etc/group; echo guards:x:64123:daemon; } >$D/group
  mount --bind $D/group /etc/group
  # su needs a user with a shell.
  sed '/^daemon:/s,[^:]*$,/bin/sh,' /etc/passwd >$D/passwd
  mount --bind $D/passwd /etc/passwd
  script "echo \$(id -G) \$HOME >$D/who; exec sleep 700"
  EXTRA=user=daemon
  agent start && await has_worker && grep -q '64123 /usr/sbin' $D/who
}
reason_for_exit() {
  script 'echo port in use >&2; exit 3'
  ! agent start || ! agent monitor || return
  grep -q 'exit code 3.*port in use' $D/output
}
output_is_kept() { script 'echo greeting; exec sleep 700'; agent start && await has_worker && await grep -rqx greeting $D; }
stop_with_invalid_parameter() { plain; agent start && EXTRA='stop_signal=none user=no/body' && agent stop && ! has_worker; }

# A cgroup outlives the namespaces.
trap 'is_debian || for RESOURCE in r other; do agent stop >/dev/null; done' EXIT
"$SCENARIO" || exit 1

# Functions for the cgroups of a site. Its cgroup has one child for the lab, and one for each host.

# Kills the processes of a cgroup and of its descendants, and removes them all.
remove_cgroup() {
  while [ -d "$1" ]; do
    echo 1 >"$1/cgroup.kill"
    find "$1" -depth -type d -exec rmdir {} + 2>/dev/null || sleep 0.05
  done
}

# Prints the process in a cgroup that is PID 1 of its namespace.
init_of() {
  local pid
  [ -e "$1/cgroup.procs" ] || return 1
  while read -r pid; do
    if grep -qsP '^NSpid:.*\t1$' "/proc/$pid/status"; then echo "$pid" && return; fi
  done <"$1/cgroup.procs"
  return 1
}

#!/bin/bash
# Usage: isolate.sh COMMAND…
#
# Runs the kubelet or containerd on a host that shares its kernel with this machine. Both would create cgroups, and the
# kubelet would write global sysctls. Here all cgroups are read-only, and files show the sysctls that the kubelet wants.
# Mounts outside /proc and /sys still propagate to and from the host.
set -euo pipefail
[ "$(systemd-detect-virt --container)" = systemd-nspawn ] && [ ! -w /proc/sys/kernel/panic ] ||
  { echo 'isolate.sh runs only on a test host, where /proc/sys is read-only' >&2; exit 2; }
[ "$1" = --unshared ] || exec unshare --mount --propagation unchanged bash "$0" --unshared "$@"
shift
mount --make-rprivate /proc
mount --make-rprivate /sys

for setting in vm/overcommit_memory=1 vm/panic_on_oom=0 kernel/panic=10 kernel/panic_on_oops=1 \
  kernel/keys/root_maxkeys=1000000 kernel/keys/root_maxbytes=25000000; do
  file=$(mktemp -p /run)
  echo "${setting#*=}" >"$file"
  mount --bind -o ro "$file" "/proc/sys/${setting%=*}"
done
[ -e /dev/kmsg ] || ln -sf null /dev/kmsg

# The host's own cgroup2 hierarchy has no controllers, without which the kubelet does not start.
umount --lazy /sys/fs/cgroup
mount -t tmpfs cgroups /sys/fs/cgroup
for controller in $(cut -d : -f 2 /proc/self/cgroup | grep -v name=); do
  mkdir "/sys/fs/cgroup/$controller"
  mount -t cgroup -o "$controller" cgroup "/sys/fs/cgroup/$controller"
  mount -o remount,bind,ro "/sys/fs/cgroup/$controller"
done
exec "$@"

#!/bin/sh
# Prints the runs of fence_record under the installed Pacemaker. Requires root: sh record.sh >runs.txt
set -eu
[ $$ = 1 ] || exec env -i PATH=/usr/sbin:/usr/bin LANG=C.UTF-8 \
  unshare --net --mount --uts --ipc --pid --fork --kill-child --mount-proc sh "$0"
# Pacemaker resets a machine after a fatal error, so it must not reach the reset mechanisms of the real host.
[ ! -e /proc/sysrq-trigger ] || mount --bind /dev/null /proc/sysrq-trigger
mount --bind /proc/sys /proc/sys
mount -o remount,bind,ro /proc/sys
for place in /run /dev/shm /var/lib /var/log /etc/corosync; do mount -t tmpfs tmpfs $place; done
kinds='plug port nodeid'
for kind in $kinds; do install -D "$(dirname "$0")/fence_record" "/run/sbin/fence_$kind"; done
mount -t overlay agents -o lowerdir=/run/sbin:/usr/sbin /usr/sbin
hostname haone
ip link set lo up
install -d /var/lib/corosync
install -d -o hacluster -g haclient /var/log/pacemaker /var/lib/pacemaker /var/lib/pacemaker/cib \
  /var/lib/pacemaker/pengine /var/lib/pacemaker/cores
printf '%s\n' 'totem {' 'version: 2' 'cluster_name: record' 'transport: udpu' '}' \
  'system {' 'sched_rr: no' 'move_to_root_cgroup: no' '}' 'quorum {' 'provider: corosync_votequorum' '}' 'nodelist {' \
  'node {' 'name: haone' 'nodeid: 1' 'ring0_addr: 127.0.0.1' 'quorum_votes: 2' '}' \
  'node {' 'name: hatwo' 'nodeid: 2' 'ring0_addr: 127.0.0.2' '}' '}' >/etc/corosync/corosync.conf
export RECORD=/run/record
install -m 666 /dev/null $RECORD
await() { timeout 90 sh -c "until $1; do sleep 0.5; done" >/dev/null 2>&1; }
corosync -f >&2 &
await 'corosync-cmapctl -g totem.cluster_name'
PCMK_logfacility=none pacemakerd -f >&2 &
await 'crm_attribute -n startup-fencing -v false'
for kind in $kinds; do
  cibadmin -C -o resources -X "<primitive id='$kind' class='stonith' type='fence_$kind'>
    <instance_attributes id='$kind-0'><nvpair id='$kind-1' name='ip' value='127.0.0.1'/>
    <nvpair id='$kind-2' name='pcmk_host_map' value='hatwo:3'/></instance_attributes></primitive>"
  await "crm_resource -W -r $kind | grep haone"
  stonith_admin --register-level hatwo --index 1 --device "$kind" >&2
  stonith_admin --list-targets "$kind" >&2
  for action in reboot fence unfence; do stonith_admin --$action hatwo >&2; done
  stonith_admin --deregister-level hatwo --index 1 >&2
done
echo "# $(pacemakerd --version | head -n 1): agent|arguments|input|environment"
sort -u $RECORD

# Tests that packages which depend on Pacemaker neither start it nor take Holdfast's commands.
fail() { echo "$*" >&2; exit 1; }
is_ours() { [[ "$(readlink -f "/usr/sbin/$1")" == /usr/lib/holdfast/* ]]; }
is_installed() { [ "$(dpkg-query -W -f '${db:Status-Status}' "$1" 2>/dev/null)" = installed ]; }
until_status() { for _ in {1..240}; do crm_mon -1 2>&1 | grep -q "$1" && return; sleep 0.25; done; fail "crm_mon never showed: $1"; }
clients='resource-agents-paf pcs booth'

apt-get update -q
apt-get install -q -y holdfast
is_installed pacemaker-resource-agents || fail "Pacemaker's agents were not installed"
for name in pacemaker corosync; do ! is_installed $name || fail "the package installed $name"; done

/usr/lib/holdfast/may-start corosync.service || fail 'Corosync is blocked on a host that Holdfast does not manage'
crm cluster init --node one --address 127.0.0.1 --fence none
crm configure property hot-standby-only=false
crm configure primitive d ocf:pacemaker:Dummy op monitor interval=1s
until_status 'd\s.*Started one'
before="$(cat /etc/holdfast/corosync.conf)"

apt-get install -q -y --no-install-recommends $clients pacemaker-cli-utils
for name in pacemaker corosync; do is_installed $name || fail "$name is not installed, so this test proves nothing"; done
[ "$(cat /etc/holdfast/corosync.conf)" = "$before" ] || fail 'corosync.conf was changed'
for name in crm crm_mon crm_attribute cibadmin corosync-cmapctl; do is_ours $name || fail "$name was taken"; done
until_status 'd\s.*Started one'
for unit in corosync.service pacemaker.service; do
  systemctl show -P ExecCondition $unit | grep /usr/lib/holdfast/may-start || fail "$unit has no start condition"
  systemctl start $unit || true
  ! systemctl is-active $unit || fail "$unit has started"
  ! /usr/lib/holdfast/may-start $unit || fail "$unit may start"
done
/usr/lib/holdfast/may-start holdfast.service || fail 'Holdfast blocks itself'
crm --force cluster stop
! /usr/lib/holdfast/may-start corosync.service || fail 'Corosync may start at the next boot'

mv /etc/corosync/corosync.conf /tmp/link
cp /etc/corosync/corosync.conf.distrib /etc/corosync/corosync.conf
/usr/lib/holdfast/may-start corosync.service || fail 'another cluster on this host is blocked'
mv /tmp/link /etc/corosync/corosync.conf

crm cluster init --undo 2>&1 | grep 'shell is holdfast-crm' || fail 'init --undo does not report the commands'
[ -x /usr/sbin/crm_mon ] && ! is_ours crm_mon || fail 'init --undo does not give the commands back'
holdfast-crm cluster init --node one --address 127.0.0.1 --fence none
holdfast-crm --force cluster stop
/usr/lib/holdfast/commands divert

apt-get purge -q -y holdfast
grep -q 'cluster_name: debian' /etc/corosync/corosync.conf || fail "Corosync's file was not given back"
for name in crm_mon corosync-cmapctl; do [ -x /usr/sbin/$name ] && ! is_ours $name || fail "$name was not given back"; done
[ ! -e /usr/lib/systemd/system/corosync.service.d/holdfast.conf ] || fail 'the start condition was left'

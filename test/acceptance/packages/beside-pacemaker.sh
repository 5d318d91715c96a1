# Tests that the commands of Pacemaker and crmsh are preserved, can be taken over, and can be restored.
fail() { echo "$*" >&2; exit 1; }
is_ours() { [[ "$(readlink -f "/usr/sbin/$1")" == /usr/lib/holdfast/* ]]; }

apt-get update -q
apt-get install -q -y --no-install-recommends crmsh pacemaker-cli-utils
apt-get install -q -y holdfast
for name in crm crm_mon; do ! is_ours $name || fail "the package took $name"; done
is_ours holdfast-crm || fail 'there is no holdfast-crm'
/usr/lib/holdfast/commands divert
for name in crm crm_mon cibadmin; do is_ours $name || fail "$name was not taken over"; done
crm --version
apt-get install -q -y --reinstall crmsh
is_ours crm || fail 'a new crmsh took crm back'
/usr/lib/holdfast/commands restore
for name in crm crm_mon cibadmin; do ! is_ours $name || fail "$name was not given back"; done
dpkg --verify crmsh pacemaker-cli-utils | grep -v ' c ' && fail 'their packages are not whole again'
apt-get remove -q -y crmsh pacemaker-cli-utils
for name in crm crm_mon; do is_ours $name || fail "nobody has $name"; done
apt-get purge -q -y holdfast
left="$(find /usr/sbin /usr/share /usr/lib/systemd -lname '*holdfast*')"
[ -z "$left" ] || fail "links were left: $left"
[ -z "$(dpkg-divert --list | grep holdfast)" ] || fail 'diversions were left'

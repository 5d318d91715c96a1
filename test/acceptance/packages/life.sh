# Installs, runs, upgrades, removes and purges the packages in /srv/holdfast, together with Debian's own packages.
fail() { echo "$*" >&2; exit 1; }
until_status() { for _ in {1..80}; do crm status 2>&1 | grep -q "$1" && return; sleep 0.25; done; fail "crm status never showed: $1"; }
# The pattern must not match grep's own command line. Processes may exit during the search.
sleeper() { echo 9999 | grep -lsxzF -f - /proc/[0-9]*/cmdline || true; }

apt-get update -q
apt-get install -q -y holdfast=0.1.1-1
dpkg -s holdfast-runtime >/dev/null || fail 'the Node of Debian 12 is too old, and no other was installed'

install -d /etc/holdfast
cat >/etc/holdfast/corosync.conf <<END
totem {
  version: 2
  cluster_name: packages
  transport: udpu
}
nodelist {
  node {
    ring0_addr: 127.0.0.1
    name: one
    nodeid: 1
  }
}
quorum {
  provider: corosync_votequorum
}
END
systemctl start holdfast
until_status 'Online: \[ one \]'
crm configure property stonith-enabled=false
crm configure primitive sleeper ocf:holdfast:service params command="/bin/sleep 9999" op monitor interval=1s
until_status 'sleeper.*Started one'
service="$(sleeper)"

! apt-get remove -q -y holdfast || fail 'a package was removed under its daemon'
! dpkg --remove --force-depends holdfast-runtime || fail 'Node was removed under its daemon'

# A daemon that is started while an upgrade is in progress must not run from files that will change.
dpkg --unpack /srv/holdfast/holdfast_0.1.2-1_all.deb
[ "$(crm --version)" = 0.1.1 ] || fail 'what was only unpacked is started'
apt-get install -q -y holdfast=0.1.2-1
[ "$(crm --version)" = 0.1.2 ] || fail 'the upgrade did not reach the shell'
sleep 3
[ "$(sleeper)" = "$service" ] || fail 'the upgrade restarted a resource'
crm status | grep -q 'version 0.1.1' || fail 'the daemon is not the one from before the upgrade'
! crm status | grep -qi 'failed' || fail "$(crm status)"
ls -d /usr/lib/holdfast/0.1.1-* || fail 'the upgrade took the files of a daemon that runs'

crm cluster stop
systemctl stop holdfast
[ "$(systemctl show -P Result holdfast)" = success ] || fail "$(systemctl status holdfast)"
! ls -d /usr/lib/holdfast/0.1.1-* 2>/dev/null || fail 'the files of the old version were left'

apt-get remove -q -y holdfast
[ -e /var/lib/holdfast/cib.xml ] || fail 'a removal took the state'
! ls -d /usr/sbin/crm* /usr/lib/holdfast/[0-9]* 2>/dev/null || fail 'a removal left commands'
apt-get install -q -y holdfast
crm --version
apt-get purge -q -y holdfast holdfast-runtime
left="$(find / -xdev -path /srv/holdfast -prune -o -path /proc -prune -o -name '*holdfast*' -print | grep -v -e /var/lib/apt/ -e /etc/apt/ -e /var/cache/ || true)"
[ -z "$left" ] || fail "a purge left $left"

# Installs, runs, upgrades, downgrades and removes the packages with the package manager in $manager.
case $manager in
  dnf) install='dnf -y --releasever 8 install' remove='dnf -y --releasever 8 remove' ;;
  zypper) install='zypper -n install --allow-unsigned-rpm --oldpackage' remove='zypper -n remove' ;;
esac
processes() { systemctl show -P MainPID holdfast && pgrep -xf '/bin/sleep 9999'; }
# The host's Debian tools must not hide a use of them.
rm /usr/bin/dpkg* /usr/sbin/add{user,group}

strictly $install "$old" "$runtime"
rpm --verify holdfast holdfast-runtime
! systemctl is-enabled holdfast && ! systemctl is-active holdfast || fail 'the package started the daemon'
[ "$(id -gn hacluster) $(id -gn holdfast-web)" = 'haclient holdfast-web' ] || fail 'the users are missing'
echo 'HOLDFASTD_OPTIONS=--quiet' >/etc/sysconfig/holdfast
crm cluster init --node one --address 127.0.0.1 --fence none
crm configure property hot-standby-only=false
crm configure primitive sleeper ocf:holdfast:service params command="/bin/sleep 9999" op monitor interval=1s
until_status 'sleeper.*Started one'
pgrep -f 'holdfastd.* --quiet' || fail '/etc/sysconfig/holdfast has no effect'
systemctl start holdfast-arbiter
before=$(processes)

! $remove holdfast holdfast-runtime || fail 'the removal under a running daemon reported success'
rpm -q holdfast holdfast-runtime || fail 'a package was removed under its daemon'

for step in "0.1.2 $new" "0.1.1 $old" "0.1.2 $new"; do
  strictly $install "${step#* }"
  [ "$(crm --version)" = "${step% *}" ] || fail "the shell is not of version ${step% *}"
  diff -r -x cache /usr/lib/holdfast/{package,current/} || fail 'the files of two versions were mixed'
done
strictly rpm --reinstall "$new" "$runtime"
sleep 3
[ "$(processes)" = "$before" ] || fail 'an upgrade restarted the daemon or a resource'
systemctl is-enabled holdfast && systemctl is-active holdfast-arbiter || fail 'an upgrade ran the steps of a removal'
crm_mon -1 | grep 'sleeper.*Started one'
crm status | grep 'version 0.1.1'
! crm status | grep -i failed || fail 'an operation failed'
grep quiet /etc/sysconfig/holdfast || fail 'an upgrade replaced the settings'

systemctl stop holdfast
! ls -d /usr/lib/holdfast/0.1.1-* 2>/dev/null || fail 'the files of the old version were left'
strictly $remove holdfast holdfast-runtime
! systemctl is-active holdfast-arbiter || fail 'the arbitrator is still running'
left=$(find /usr /etc/systemd /etc/corosync -name '*holdfast*' -o -lname '*holdfast*')
[ -z "$left" ] || fail "a removal left $left"
grep quiet /etc/sysconfig/holdfast.rpmsave

strictly $install "$new" "$runtime"
systemctl start holdfast
until_status 'sleeper.*Started one'

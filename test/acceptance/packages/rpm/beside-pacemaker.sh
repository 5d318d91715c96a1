# Tests that the files of other packages are preserved, taken over and restored, although rpm has no diversions.
commands=(/usr/sbin/{crm,crm_mon,cibadmin,corosync-cmapctl} /usr/lib{,exec}/pacemaker/pacemaker-fenced)
install_others() {
  stand_in corosync "$1" '' /usr/sbin/corosync-cmapctl
  stand_in pacemaker-cli "$1" '' /usr/sbin/{crm_mon,cibadmin}
  stand_in pacemaker "$1" '' /usr/lib{,exec}/pacemaker/pacemaker-fenced /usr/lib/systemd/system/pacemaker.service
  stand_in crmsh "$1" '' /usr/sbin/crm /usr/share/man/man8/crm.8.gz /usr/share/bash-completion/completions/crm
}
others=(corosync pacemaker-cli pacemaker crmsh)
all_ours() { for path in "${commands[@]}"; do is_ours "$path" || fail "$1: $path is not Holdfast's"; done; }
nothing_diverted() { ! find /usr -name '*.distrib' ! -name 'sh.*' | grep . || fail 'diverted files were left'; }

install_others 1
strictly rpm -i "$old" "$runtime"
rpm --verify "${others[@]}" || fail 'the installation changed other packages'
/usr/lib/holdfast/commands divert
all_ours 'after a diversion'
install_others 2
all_ours 'after an upgrade of the other packages'
strictly rpm -U "$new"
all_ours 'after an upgrade of Holdfast'
/usr/lib/holdfast/commands restore | grep 'shell is holdfast-crm'
rpm --verify "${others[@]}" || fail 'the upgraded files were not restored'

/usr/lib/holdfast/commands divert
unit=/usr/lib/systemd/system/pacemaker.service migrated=/var/lib/holdfast/from-pacemaker.json
mkdir /etc/systemd/system/pacemaker.service.d
printf '[Unit]\nRequires=corosync-qdevice.service\n' >/etc/systemd/system/pacemaker.service.d/old.conf
touch $migrated
strictly rpm -e "${others[@]}"
all_ours 'after the removal of the other packages'
nothing_diverted
! systemctl show -P Requires holdfast | grep corosync || fail "Pacemaker's drop-in applies to Holdfast"
rm -r /etc/systemd/system/pacemaker.service.d
/usr/lib/holdfast/commands link
[ "$(readlink $unit)" = holdfast.service ] || fail 'the alias is missing'
rm $migrated

crm cluster init --node one --address 127.0.0.1 --fence none
install_others 3
all_ours 'after the installation of the other packages on a node'
rpm --verify holdfast || fail 'another package wrote through a link'
! /usr/lib/holdfast/may-start pacemaker.service || fail 'Pacemaker may start'
systemctl stop holdfast
strictly rpm -e holdfast
rpm --verify "${others[@]}" || fail 'the removal did not restore the files'
nothing_diverted

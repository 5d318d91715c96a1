#!/bin/bash
# Usage: disk.sh LAYERS KERNEL_DIRECTORY DIRECTORY
#
# Writes DIRECTORY/root.ext4, which has the files of the LAYERS and everything that a host with its own kernel needs.
set -euo pipefail
[ $$ = 1 ] || exec unshare --mount --net --pid --fork --kill-child bash "$0" "$@"
umask 022
here=$(dirname "$(readlink -f "$0")")
root=$3/work/root
put() { install -D -m 644 <(cat) "$root$1"; }

mount --mkdir -t tmpfs tmpfs "$3/work"
mkdir "$3"/work/{layer,root,work}
mount -t overlay -o "lowerdir=$1,upperdir=$3/work/layer,workdir=$3/work/work,index=off" overlay "$root"
mkdir -p "$root/usr/lib/modules"
cp -a "$2"/lib/modules/. "$root/usr/lib/modules"
install -D -t "$root/usr/local/lib/test-host" "$here/init.sh" "$here/../systemd/first-boot.sh"
put /etc/fstab <<<'/dev/root / ext4 errors=remount-ro 0 0'
put /etc/udev/rules.d/60-test-host.rules <<'END'
KERNEL=="ubdb", SYMLINK+="disk/by-id/test-disk"
KERNEL=="ubdc", SYMLINK+="disk/by-id/second-disk"
KERNEL=="ubde", SYMLINK+="disk/by-id/shared-disk"
END

# Starting and stopping root's user manager would add seconds to each SSH login.
put /etc/systemd/logind.conf.d/test-host.conf <<<$'[Login]\nUserStopDelaySec=infinity'
rm -rf "$root"/etc/systemd/user/*.wants

put /usr/local/lib/test-host/sshd_config <<'END'
HostKey /run/test-host/key
AuthorizedKeysFile /run/test-host/key.pub
StrictModes no
MaxSessions 1000
LogLevel ERROR
SetEnv LANG=C.UTF-8 TERM=xterm DEBIAN_FRONTEND=noninteractive PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin
END
put /etc/systemd/system/test-host.socket <<'END'
[Unit]
DefaultDependencies=no
[Socket]
NetworkNamespacePath=/run/netns/test-host
ListenStream=0.0.0.0:22
Accept=yes
[Install]
WantedBy=sockets.target
END
put /etc/systemd/system/test-host@.service <<'END'
[Unit]
DefaultDependencies=no
[Service]
ExecStartPre=mkdir -p /run/sshd
ExecStart=-/usr/sbin/sshd -i -f /usr/local/lib/test-host/sshd_config
StandardInput=socket
StandardError=journal
KillMode=process
END
systemctl --quiet --root="$root" enable test-host.socket
systemctl --quiet --root="$root" mask {getty@tty1,getty-static,modprobe@{drm,efi_pstore}}.service
# Debian ships about 100 profiles for desktop programs, which would be compiled at the first boot.
grep -ls 'flags=(unconfined)' "$root"/etc/apparmor.d/* | grep -v -e /runc -e /crun | xargs -r rm || true
mkfs.ext4 -q -E lazy_itable_init=0,lazy_journal_init=0 -d "$root" "$3/root.ext4" 6G

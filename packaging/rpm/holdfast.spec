Name: holdfast
Version: @VERSION@
Release: 1
Summary: High-availability cluster manager
License: Apache-2.0
Group: Productivity/Clustering/HA
Packager: @MAINTAINER@
BuildArch: noarch
AutoReqProv: no
# Red Hat's nodejs has the epoch 1, so any version of it would satisfy a requirement without an epoch.
Requires: (holdfast-runtime >= 26 or nodejs >= 1:26)
Conflicts: holdfast-runtime < 26
# One package serves Red Hat and SUSE. Their minimal installations lack programs that every Debian system has.
Requires: /usr/bin/perl perl(Cwd) perl(Errno) perl(Fcntl) perl(POSIX) perl(Socket)
Requires: coreutils diffutils findutils gawk grep gzip sed tar util-linux
Requires: (procps-ng or procps)
Requires(post,posttrans): /usr/sbin/groupadd /usr/sbin/useradd
Requires(pre): coreutils grep sed
Requires(post,preun): coreutils grep
Recommends: (iproute or iproute2)
Recommends: logrotate python3
Suggests: (fence-agents-all or fence-agents)
Suggests: resource-agents

%description
Membership, fencing, resource placement and a shell that is compatible with
crmsh, in one daemon on each host. It reads the configuration of Corosync and
Pacemaker and runs their agents.

%install
cp -a "%{staged}/." "%{buildroot}"

%pre
@REFUSE_SKIP@

%post
# During an upgrade, the files of both versions are still present at this point.
[ "$1" != 1 ] || /usr/lib/holdfast/lifecycle configure

%posttrans
/usr/lib/holdfast/lifecycle configure

%preun
# After a downgrade, this is the script of a release that permits no guarded unit to start. Remove in 0.8.0.
grep -q remove-guards /usr/lib/holdfast/lifecycle || /usr/lib/holdfast/remove-guards
[ "$1" = 0 ] || exit 0
/usr/lib/holdfast/lifecycle remove || exit
systemctl --quiet --no-reload disable holdfast.service holdfast-arbiter.service holdfast-web.service \
  holdfast-rehearsal.timer holdfast-volume-verify.timer || true

%postun
[ "$1" != 0 ] || [ ! -d /run/systemd/system ] || systemctl daemon-reload || true

%triggerin -- corosync, crmsh, pacemaker, pacemaker-cli
/usr/lib/holdfast/lifecycle refresh || true

%triggerpostun -- corosync, crmsh, pacemaker, pacemaker-cli
/usr/lib/holdfast/lifecycle refresh || true

%files
@FILES@

%changelog
@CHANGELOG@

/** The shell scripts that a patch runs on a host. */
export const PATCH_UNIT = 'holdfast-patch.service';

/** Like `apt upgrade`, this installs new dependencies, such as a kernel, and removes nothing. */
export const UPGRADE = `if [ -e /etc/debian_version ]; then
  apt-get update --error-on=any && apt-get upgrade --with-new-pkgs
elif command -v zypper >/dev/null; then
  # 103 means that zypper has updated itself first, and 102 that a reboot is needed.
  zypper --non-interactive refresh && zypper --non-interactive update
  code=$?
  [ $code -ne 103 ] || { zypper --non-interactive update; code=$?; }
  [ $code -eq 102 ] || exit $code
else
  dnf --assumeyes --refresh upgrade
fi`;

/** The command may be what fixes a package, so it runs even if this fails. */
const REPAIR = `if [ -e /etc/debian_version ]; then
  dpkg --configure -a
  apt-get install --fix-broken --no-remove
fi`;

const MOUNT_POINTS = '/usr/lib/holdfast/mount-points';

export const APT_SETTINGS = `APT::Get::Assume-Yes "true";
DPkg::Lock::Timeout "600";
DPkg::Options { "--force-confdef"; "--force-confold"; };
DPkg::Use-Pty "false";
`;

/**
 * Returns the script of the unit, which runs in the directory of the patch. The exit code is written only after the
 * command's changes are on disk, so a power loss cannot leave a success with incomplete files. The script runs only
 * once, even if a package restarts the unit. The command is in a file, because every user can read a command line.
 */
export function unitScript(needsRepair: boolean): string {
  return `mkdir begun || exit
directory=$PWD
exec >>output.log 2>&1
export PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin HOME=/root
export DEBIAN_FRONTEND=noninteractive APT_LISTCHANGES_FRONTEND=none UCF_FORCE_CONFFOLD=1
export APT_CONFIG="$directory/apt.conf" DPKG_FORCE=security-mac,downgrade,confdef,confold
cd /
[ ! -x ${MOUNT_POINTS} ] || ${MOUNT_POINTS} open patch
${needsRepair ? REPAIR : ''}
sh "$directory/command.sh"
code=$?
[ ! -x ${MOUNT_POINTS} ] || ${MOUNT_POINTS} close patch
sync -f / /boot /etc /usr /var 2>/dev/null
echo $code >"$directory/exit"
sync "$directory/exit" "$directory"
`;
}

/** Prints `unit` and `lock` if the patch's command or any package manager may be running. */
export const FIND_ACTIVITY = `case "$(systemctl show --property ActiveState --value ${PATCH_UNIT})" in
  inactive | failed) ;;
  *) echo unit ;;
esac
lslocks --noheadings --notruncate --output PATH |
  grep -qE '^/var/lib/dpkg/lock|^/var/(lib/apt/lists|cache/apt/archives)/lock|/rpm/[.]rpm[.]lock' && echo lock
for file in /run/zypp.pid /var/lib/dnf/rpmdb_lock.pid; do
  pid=$(cat $file 2>/dev/null)
  [ -z "$pid" ] || [ ! -d "/proc/$pid" ] || echo lock
done`;

/** Prints something if the host needs a reboot, for example because a kernel has been installed since it booted. */
export const FIND_REBOOT_REASON = `ls /run/reboot-required /run/reboot-needed 2>/dev/null
find /boot /lib/modules/ -maxdepth 2 -type f -name 'vmlinuz*' -newerct "@$(sed -n 's/^btime //p' /proc/stat)" 2>/dev/null
if command -v needs-restarting >/dev/null; then
  needs-restarting --reboothint >/dev/null 2>&1 || echo hint
fi`;

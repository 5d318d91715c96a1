/** Finds everything on a node that uses a block device. */
import type { ProbeOutput } from '../../change/nodes.ts';

/**
 * QEMU, databases and loop devices open a disk without claiming it. They are found by device number, because they may
 * know the disk by another name. A user of a partition, or of the disk that contains this partition, counts as well.
 * `--cached` keeps `stat` from waiting for an unreachable file server. If a loop device was set up in a mount namespace
 * that no longer exists, the path of its backing device lacks `/dev`.
 */
const FIND_OPENERS = `sys=$(readlink -f "/sys/class/block/\${device##*/}")
whole=$sys; [ ! -e "$sys/partition" ] || whole=\${sys%/*}
numbers=$(cat "$sys/dev" "$whole/dev" "$sys"/*/dev 2>/dev/null |
  while IFS=: read -r major minor; do printf '^block special file %x:%x \\n' "$major" "$minor"; done)
cached=--cached=always; stat $cached / >/dev/null 2>&1 || cached=
find /proc/[0-9]*/fd -lname '/*' -exec stat -L $cached -c '%F %t:%T %n' {} + 2>/dev/null |
  grep -e "\${numbers:-^$}" | cut -d / -f 3 | sort -un |
  while read -r pid; do name=$(cat "/proc/$pid/comm" 2>/dev/null) && echo "opener=$name (PID $pid)"; done
for file in /sys/block/loop*/loop/backing_file; do
  stat -L $cached -c '%F %t:%T ' -- "$(cat "$file")" "/dev$(cat "$file")" | grep -q -e "\${numbers:-^$}" && echo "$file" | cut -d / -f 4
done 2>/dev/null | emit loop`;

/** A path that has no map at the moment is claimed at the next boot, before DRBD can attach it. */
const FIND_MULTIPATH = `if udevadm info --query=property "$whole" 2>/dev/null | grep -qx DM_MULTIPATH_DEVICE_PATH=1 ||
  timeout 30 multipath -c "/dev/\${whole##*/}" >/dev/null 2>&1; then echo multipath=yes; fi`;

/** These programs open every disk, only to identify or monitor it. */
const OBSERVERS =
  /^(?:systemd-udevd|\(udev-worker\)|blkid|scsi_id|ata_id|multipathd|smartd|udisksd) /;

/** An exclusive open also detects users that are invisible here, such as a mount in another namespace. */
export const FIND_USERS = `device=$(readlink -f -- "$1")
echo "device=$device"
for link in /dev/disk/*/* /dev/mapper/*; do [ ! "$link" -ef "$device" ] || echo "link=$link"; done
lsblk --noheadings --raw --paths --output NAME,TYPE,MOUNTPOINT "$device" | emit block
ls "/sys/class/block/\${device##*/}/holders" 2>/dev/null | emit holder
[ "$(blockdev --getro "$device")" = 0 ] || echo readonly=yes
for part in "$device" $(lsblk --noheadings --raw --paths --output NAME "$device"); do
  [ "$(head -c 8 "$part" 2>/dev/null | tr -d '\\0')" != SBD_SBD_ ] || echo sbd=yes
done
if has perl; then perl -MFcntl -e 'sysopen(DISK, $ARGV[0], O_RDONLY | O_EXCL) or print "busy=yes\\n"' "$device"; fi
${FIND_OPENERS}
${FIND_MULTIPATH}`;

export function readUses({ first, all }: ProbeOutput): readonly string[] {
  const device = first('device');
  const blocks = all('block').flatMap((line) => {
    const [name = '', type = '', target = ''] = line.split(' ').map(decodeEscapes);
    const subject = name === device ? '' : `contains ${name}, which `;
    if (target === '[SWAP]') return [`${subject}is active swap space`];
    if (target !== '') return [`${subject}is mounted on ${target}`];
    // lsblk lists a logical volume under its name in /dev/mapper.
    const isSelf = name === device || all('link').includes(name);
    return isSelf || type === 'part' ? [] : [`is held by ${name} (${type})`];
  });
  const known = [
    ...(blocks.length > 0 ? blocks : all('holder').map((name) => `is held by ${name}`)),
    ...all('loop').map((name) => `is used by the loop device /dev/${name}`),
    ...all('opener')
      .filter((name) => !OBSERVERS.test(name))
      .map((name) => `is open in ${name}`),
    ...all('multipath').map(
      () => 'is claimed by multipath (see multipath -ll, and the blacklist in /etc/multipath.conf)',
    ),
  ];
  const isBusy = first('busy') !== '' && known.length === 0;
  return [
    ...known,
    ...(isBusy ? ['is in use by the kernel or by another program'] : []),
    ...(first('readonly') === '' ? [] : ['is read-only']),
    ...(first('sbd') === '' ? [] : ['is an SBD fencing disk']),
  ];
}

/** Decodes the `\x20` escapes of util-linux, except for control characters. */
export function decodeEscapes(text: string): string {
  return text.replace(/\\x([2-7][\da-f])/g, (_, hex: string) =>
    String.fromCharCode(Number.parseInt(hex, 16)),
  );
}

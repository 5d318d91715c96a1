/** Stops real filesystems that are frozen, keep getting new users, or are listed under another name. */
import { missing } from '@holdfast/base/test/needs.js';
import t from 'tap';
import { runIsolated } from './isolated.ts';

const skip = missing({ root: true, loopDevices: true, packages: ['btrfs-progs', 'xfsprogs'] });

const DISKS = `truncate -s 320M one two; A=$(losetup -f --show one); B=$(losetup -f --show two); mkdir data top
  trap 'btrfs device scan --forget $A $B >&2; losetup -d $A $B' EXIT
  export OCF_RESKEY_device=$A OCF_RESKEY_users_timeout=1s`;
const TMPFS = 'export OCF_RESKEY_device=tmpfs OCF_RESKEY_fstype=tmpfs';
const KINDS = {
  ext4: 'mkfs.ext4 -q $A',
  XFS: 'mkfs.xfs -q $A',
  Btrfs: 'mkfs.btrfs -q $A >&2',
  'a bind mount':
    'mkfs.ext4 -q $A; mount $A top; export OCF_RESKEY_device=$PWD/top OCF_RESKEY_options=bind',
};

function scenario(name: string, script: string, expected: string): void {
  void t.test(name, { skip, timeout: 300_000 }, (t) => {
    t.equal(runIsolated(t, `${DISKS}\n${script}`), expected);
    t.end();
  });
}

for (const [kind, prepare] of Object.entries(KINDS)) {
  scenario(
    `${kind} is unmounted lazily under a user`,
    `${prepare}; agent start; mkdir data/jobs; cd top; sleep 600 & bystander=$!
    cd ../data/jobs; sleep 600 & cd ../..; umount --lazy data
    agent monitor; agent stop; kill $bystander && echo users=$(readlink /proc/[0-9]*/cwd | grep -c jobs)`,
    'start=0 monitor=1 stop=0 users=0',
  );
  scenario(
    `${kind} is frozen under a writer`,
    `${prepare}; agent start; fsfreeze -f data; touch data/file &
    until grep -q '(touch) D' /proc/$!/stat; do sleep 0.1; done
    agent stop; mounts; fsfreeze -u data`,
    'start=0 stop=0 mounts=0',
  );
  scenario(
    `${kind} keeps getting new users`,
    `${prepare}; agent start; mkdir data/jobs; (cd top; exec sleep 600) & bystander=$!
    perl -e '$SIG{CHLD} = "IGNORE"; while (1) { fork or do { chdir "data/jobs" and sleep 20; exit }; select undef, undef, undef, 0.01 }' &
    agent stop; mounts; kill $! $bystander && echo users=$(readlink /proc/[0-9]*/cwd | grep -c jobs)`,
    'start=0 stop=0 mounts=0 users=0',
  );
}

scenario(
  'a Btrfs mirror is adopted by its second disk',
  `mkfs.btrfs -q -d raid1 $A $B >&2; mount $B data; export OCF_RESKEY_device=$B
  agent monitor; agent stop; mounts`,
  'monitor=0 stop=0 mounts=0',
);
scenario(
  'a Btrfs disk is replaced, and mounted twice',
  `${KINDS.Btrfs}; agent start; btrfs replace start -Bf $A $B data >&2; mount $B top
  agent stop; mounts; mounts top`,
  'start=0 stop=0 mounts=0 mounts=0',
);
scenario(
  'a subvolume is renamed, and another one stays mounted',
  `${KINDS.Btrfs}; mount $A top; btrfs -q subvolume create top/live; export OCF_RESKEY_options=subvol=live
  agent start; mv top/live top/old; btrfs -q subvolume snapshot top/old top/live
  agent monitor; agent stop; mounts; mounts top`,
  'start=0 monitor=0 stop=0 mounts=0 mounts=1',
);
scenario(
  'a tmpfs is moved',
  `${TMPFS}; agent start; mkdir top/data; mount --move data top/data; agent stop; mounts top/data`,
  'start=0 stop=0 mounts=0',
);
scenario(
  'a link to the mount point is changed',
  `${TMPFS} OCF_RESKEY_directory=$PWD/link; ln -s data link; agent start; ln -sfn top link; agent stop; mounts`,
  'start=0 stop=0 mounts=0',
);
scenario(
  'another tmpfs reuses the mount ID',
  `${TMPFS}; agent start; umount data; mount -t tmpfs tmpfs top; agent stop; mounts top`,
  'start=0 stop=0 mounts=1',
);
scenario(
  'the record is from another boot',
  `${KINDS.ext4}; agent start; sed -i 's/"origin":"/&0/' run/*.mount; export OCF_RESKEY_device=$B
  agent stop; mounts`,
  'start=0 stop=0 mounts=1',
);

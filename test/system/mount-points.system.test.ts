/** Runs the real dpkg and apt with the package's hooks, in a throwaway overlay of this machine's root filesystem. */
import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { missing } from '@holdfast/base/test/needs.js';
import t, { type Test } from 'tap';

const PACKAGING = join(import.meta.dirname, '../../../packaging');

const ENTER = String.raw`set -e
mount -t tmpfs tmpfs "$1"; cd "$1"; mkdir upper work root
mount -t overlay -o lowerdir=/,upperdir=upper,workdir=work overlay root
mount --rbind /dev root/dev; mount -t proc proc root/proc
for path in run srv tmp var/lib/apt/lists; do mount -t tmpfs tmpfs root/$path; done
install -D -m 755 "$2/common/mount-points" root/usr/lib/holdfast/mount-points
cp "$2/debian/dpkg.cfg" root/etc/dpkg/dpkg.cfg.d/holdfast
cp "$2/debian/apt.conf" root/etc/apt/apt.conf.d/80holdfast
exec chroot root sh -e -c "$3"`;

/** `package SCRIPT` builds a package with that postinst. `state` prints whether the directory is writable, and its files. */
const PREPARE = String.raw`data='/srv/my shop-data'
guard="/etc/systemd/system/$(systemd-escape --path --suffix=mount "$data").d"
mkdir -p "$data" "$guard" /tmp/shop/DEBIAN; : >"$guard/zzz-guard-holdfast.conf"; chattr +i "$data"
printf 'Package: shop\nVersion: 1\nArchitecture: all\nMaintainer: shop\nDescription: shop\n' >/tmp/shop/DEBIAN/control
package() {
  printf '#!/bin/sh -e\ncd "%s"\n%s\n' "$data" "$1" >/tmp/shop/DEBIAN/postinst; chmod 755 /tmp/shop/DEBIAN/postinst
  dpkg-deb --build /tmp/shop /tmp/shop.deb >/dev/null
}
mount_points() { /usr/lib/holdfast/mount-points "$@" >&2; }
state() {
  if mkdir "$data/test" 2>/dev/null; then rmdir "$data/test"; printf writable; else printf protected; fi
  echo ":" $(ls -A "$data")
}
kept() { echo kept: $(find /var/lib/holdfast-mount-points/written -type f -printf '%f\n' 2>/dev/null | sort); }
`;

function linesOf(t: Test, script: string): readonly string[] {
  const namespaces = ['--mount', '--pid', '--net', '--fork'];
  const { stdout, stderr, status } = spawnSync(
    'unshare',
    [...namespaces, 'sh', '-c', ENTER, 'sh', t.testdir(), PACKAGING, PREPARE + script],
    { encoding: 'utf8', env: { PATH: '/usr/sbin:/usr/bin:/sbin:/bin' } },
  );
  t.equal(status, 0, 'the script succeeds', { stderr });
  return stdout.trimEnd().split('\n');
}

const skip = missing({ root: true, packages: ['systemd'] });

void t.test('a package can write to a protected mount point', { skip }, (t) => {
  const lines = linesOf(
    t,
    `package 'touch by-apt .hidden'; apt-get install -y /tmp/shop.deb >&2; state; kept
    package 'touch by-dpkg'; dpkg -i /tmp/shop.deb >&2; state; kept
    package 'touch failed; false'; ! apt-get install -y --reinstall /tmp/shop.deb >&2; state; kept`,
  );
  t.same(lines, [
    ...['protected:', 'kept: .hidden by-apt'],
    ...['protected:', 'kept: .hidden by-apt by-dpkg'],
    ...['protected:', 'kept: .hidden by-apt by-dpkg failed'],
  ]);
  t.end();
});

void t.test('a volume that is mounted meanwhile is left alone', { skip }, (t) => {
  const lines = linesOf(
    t,
    `mount_points open; touch "$data/new"; mount -t tmpfs tmpfs "$data"; touch "$data/orders"
    mount_points close; state; umount "$data"; state; kept`,
  );
  t.same(lines, ['writable: orders', 'protected:', 'kept: new']);
  t.end();
});

void t.test(
  'the directory is protected again after the last reason, or a reboot',
  { skip },
  (t) => {
    const lines = linesOf(
      t,
      `mount_points open; mount_points open dpkg; mount_points close dpkg; mount_points close boot; state
    rm -r /run/*; mount_points close boot; state`,
    );
    t.same(lines, ['writable:', 'protected:']);
    t.end();
  },
);

void t.test("an administrator's files and choices stay", { skip }, (t) => {
  const lines = linesOf(
    t,
    `chattr -i "$data"; mount_points open; touch "$data/old"; mount_points close; state
    chattr +i "$data"; mount_points open; touch "$data/new"; mount_points close; state
    chattr -i "$data"; rm "$data"/*; chattr +i "$data"
    mount_points open; rm -r "$guard"; touch "$data/restored"; mount_points close; state; kept`,
  );
  t.same(lines, ['writable: old', 'protected: new old', 'writable: restored', 'kept:']);
  t.end();
});

/** Checks the module directories of Debian and RHEL with the real depmod and modinfo. */
import { execFileSync, spawnSync } from 'node:child_process';
import { missing } from '@holdfast/base/test/needs.js';
import { checkNextKernelForDrbd, type DrbdHost } from '@holdfast/drbd';
import t from 'tap';

const skip = missing({ packages: ['kmod', 'gcc'] });
const env = { PATH: '/usr/sbin:/usr/bin:/sbin:/bin' };
const host: DrbdHost = {
  run: ([program = '', ...args]) => {
    const { status, stdout, stderr } = spawnSync(program, args, { env, encoding: 'utf8' });
    return Promise.resolve({ code: status ?? undefined, stdout, stderr });
  },
};

/** `module DIRECTORY VERSION` creates a compressed module that has only a version. */
const PRELUDE = String.raw`set -e; cd "$0/lib/modules"
module() {
  mkdir -p "$1"; printf '.section .modinfo\n.asciz "version=%s"\n' "$2" | as -o "$1/drbd.ko"; xz -0 "$1/drbd.ko"
}`;

void t.test('the module of the next kernel is found as modprobe finds it', { skip }, async (t) => {
  const root = t.testdir({
    proc: { drbd: 'version: 9.2.12 (api:2)\n' },
    boot: {},
    lib: { modules: {} },
  });
  const after = (script: string): Promise<string | undefined> => {
    const index = 'for kernel in *; do depmod -b "$0" "$kernel"; done';
    execFileSync('sh', ['-c', [PRELUDE, script, index].join('\n'), root], { env, stdio: 'pipe' });
    return checkNextKernelForDrbd(host, root);
  };
  t.equal(await after('module 6.1.0-9/kernel 8.4.11'), undefined, 'a directory without an image');
  t.match(await after('touch "$0/boot/vmlinuz-6.1.0-9"'), /6.1.0-9, has DRBD 8.4.11/);
  t.equal(await after('module 6.1.0-9/updates/dkms 9.2.13'), undefined, 'DKMS');
  t.match(
    await after('mkdir -p 6.1.0-10/weak-updates; touch 6.1.0-10/vmlinuz'),
    /6.1.0-10, has no DRBD module/,
  );
  t.equal(
    await after('ln -s "$PWD"/6.1.0-9/updates/dkms/* 6.1.0-10/weak-updates'),
    undefined,
    'a weak update',
  );
  execFileSync('rm', ['-r', `${root}/lib/modules/6.1.0-9`]);
  t.match(await checkNextKernelForDrbd(host, root), /has no DRBD module/, 'a dangling weak update');
});

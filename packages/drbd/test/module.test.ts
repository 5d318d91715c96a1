/** Tests the errors and warnings about a kernel module that is missing or has the wrong version. */
import {
  checkNextKernelForDrbd,
  describeDrbdModuleProblem,
  readDrbdResources,
} from '@holdfast/drbd';
import t from 'tap';
import { recordedHost } from './recordings.js';

void t.test('a syntax error that the module causes names both versions', async (t) => {
  t.match(await readDrbdResources(recordedHost('n2', '06-kernel-fell-back-to-8.4'), 'shop'), {
    fault:
      /^the kernel module is DRBD 8\.4\.11, but the configuration is for DRBD 9;.*shop.res:2.*but got 'fencing'/,
  });
  t.match(await readDrbdResources(recordedHost('n2', '07-file-for-8.4-under-9'), 'old'), {
    fault: /^the kernel module is DRBD 9\.2\.12, but the configuration is for DRBD 8\.4;/,
  });
});

void t.test('a missing module is named, and a typing error is not blamed on the module', (t) => {
  const describe = describeDrbdModuleProblem;
  t.match(describe("but got 'node-id'", undefined), /no DRBD module, but .* DRBD 9/);
  t.match(describe('modprobe: FATAL: Module drbd not found', undefined), /no DRBD module/);
  t.match(describe("could not insert 'drbd': Key was rejected", '9.2.12'), /Secure Boot/);
  t.equal(describe("but got 'fenzing'", '8.4.11'), undefined);
  t.equal(describe("but got 'node-id'", '9.2.12'), undefined);
  t.end();
});

void t.test('the newest kernel is chosen by its numbers', async (t) => {
  for (const kernels of [
    ['6.1.0-28-amd64', '6.1.0-9-amd64'],
    ['6.12.43+deb13-amd64', '6.1.0-40-amd64', '6.12.9+bpo-amd64'],
    ['5.14.0-427.13.1.el9_4.x86_64', '5.14.0-427.el9.x86_64', '5.14.0-427.13.1.el9_4.x86_64+debug'],
  ] as const) {
    const list = ['version: 9.2.12', ...kernels].join('\nkernel: ');
    const warning = await checkNextKernelForDrbd({
      run: ([program]) =>
        Promise.resolve({ code: 0, stdout: program === 'sh' ? list : '8.4.11\n', stderr: '' }),
    });
    t.match(warning, `${kernels[0]}, has DRBD 8.4.11, but DRBD 9.2.12 is in use`);
  }
});

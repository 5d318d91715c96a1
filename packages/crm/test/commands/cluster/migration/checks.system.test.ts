/** Tests that `--from-pacemaker`, including its dry run, rejects a host on which Holdfast would not work. */
import { existsSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { milliseconds } from '@holdfast/base';
import { createSbdDisk } from '@holdfast/sbd';
import t, { type Test } from 'tap';
import { type Host, PACEMAKER_CIB, pacemakerHost, put } from '../../../support/pacemaker-host.js';

const DRY_RUN = ['cluster', 'init', '--from-pacemaker', '--dry-run'];
const SWITCH = ['--force', 'cluster', 'init', '--from-pacemaker'];
const SYSCONFIG = 'etc/sysconfig/sbd';

function editCib({ root }: Host, from: string | RegExp, to: string): void {
  put(root, PACEMAKER_CIB, readFileSync(join(root, PACEMAKER_CIB), 'utf8').replace(from, to));
  rmSync(join(root, `${PACEMAKER_CIB}.sig`), { force: true });
}

async function createDisk({ root }: Host, watchdogMs: number): Promise<void> {
  put(root, 'disk', '\0'.repeat(1024 * 1024));
  await createSbdDisk(join(root, 'disk'), {
    watchdogMs: milliseconds(watchdogMs),
    msgwaitMs: milliseconds(2 * watchdogMs),
    allocateMs: milliseconds(2000),
    loopMs: milliseconds(1000),
  });
}

/** Creates a host with SBD configured as in SUSE's guides. */
async function suseHost(t: Test): Promise<Host & { readonly text: string }> {
  const host = await pacemakerHost(t);
  const device = '<primitive id="pow" class="stonith" type="external/sbd"/>';
  editCib(host, /<primitive id="pow"[^]*?<\/primitive>/, device);
  await createDisk(host, 5000);
  const text = `SBD_DEVICE=${host.root}/disk # shared\nSBD_WATCHDOG_DEV=stand-in\nSBD_DELAY_START=yes\n`;
  put(host.root, SYSCONFIG, text);
  return { ...host, text };
}

void t.test('/etc/sysconfig/sbd and external/sbd are imported', async (t) => {
  const { root, crm, text } = await suseHost(t);
  const { code, out, err } = await crm(...SWITCH);
  t.equal(code, 0, err);
  t.match(out, `${join(root, SYSCONFIG)}:3: SBD_DELAY_START=yes is ignored`);
  t.notMatch(out, 'agent stonith:external/sbd was not found');
  t.equal(readFileSync(join(root, 'etc/holdfast/sbd'), 'utf8'), text);
});

type Change = (host: Host & { readonly text: string }) => unknown;

function sbdFile(textOf: (before: string) => string, path = SYSCONFIG): Change {
  return ({ root, text }) => {
    put(root, path, textOf(text));
  };
}

function remove(path: string): Change {
  return ({ root }) => {
    rmSync(join(root, path));
  };
}

void t.test("the dry run and the migration perform the daemon's startup checks", async (t) => {
  const rows: readonly [Change, RegExp][] = [
    [remove(SYSCONFIG), /uses SBD \(fence device pow\), but neither/],
    [sbdFile(() => '', 'etc/default/sbd'), /differ/],
    [sbdFile((text) => `${text}SBD_STARTMODE=never`), /sysconfig\/sbd:4: SBD_STARTMODE=never/],
    [sbdFile((text) => `${text}SBD_WATCHDOG_DEV=/no/such`), /watchdog \/no\/such does not exist/],
    [sbdFile(() => 'SBD_WATCHDOG_DEV=stand-in'), /node1 is not monitoring any shared disk/],
    [remove('disk'), /too few of this node's SBD disks/],
    [(host) => createDisk(host, 60_000), /stonith-timeout is .* and msgwait is 2m/],
    [
      ({ root }) => {
        const path = 'etc/corosync/corosync.conf';
        const conf = readFileSync(join(root, path), 'utf8');
        put(root, path, conf.replace(/crypto_cipher.*\n.*/, 'secauth: on'));
        rmSync(join(root, 'etc/corosync/authkey'));
      },
      /etc\/corosync\/authkey/,
    ],
    [
      (host) => {
        const dlm = '<primitive id="dlm" class="ocf" provider="pacemaker" type="controld"/>';
        editCib(host, '<resources>', `<resources>${dlm}`);
      },
      /DLM needs Corosync's C libraries/,
    ],
  ];
  for (const [index, [change, error]] of rows.entries()) {
    const host = await suseHost(t);
    await change(host);
    t.match(await host.crm(...(index % 2 === 0 ? SWITCH : DRY_RUN)), { code: 1, err: error });
    t.notOk(existsSync(join(host.root, 'etc/holdfast')));
  }
});

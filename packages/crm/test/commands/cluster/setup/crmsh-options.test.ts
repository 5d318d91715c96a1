/** Tests that `cluster init` and `cluster join` take crmsh's options, or name an alternative. */
import t from 'tap';
import {
  translateCrmshOptions,
  withSetupShell,
} from '#src/commands/cluster/setup/crmsh-options.js';
import { crm, shellFor } from '../../../support/crm.js';

const HOST = [
  { name: 'eth0', address: 'fe80::1', cidr: 'fe80::1/64' },
  { name: 'eth0', address: '2001:db8::1', cidr: '2001:db8::1/64' },
  { name: 'eth0', address: '192.0.2.1', cidr: '192.0.2.1/24' },
  { name: 'eth1', address: '198.51.100.1', cidr: '198.51.100.1/24' },
];

const NONE = {
  ...{ node: undefined, address: [], interface: [], fence: undefined, fenceDisk: [] },
  ...{ fenceAddress: undefined, fencePlug: undefined, fenceUser: undefined },
  ...{ fenceCertificate: undefined, passwordFile: undefined },
};

void t.test("crmsh's options are translated", (t) => {
  for (const [given, value] of [
    [
      { interface: ['eth0', 'eth1'], multiHeartbeats: true },
      { address: ['192.0.2.1', '198.51.100.1'] },
    ],
    [{ interface: ['eth0'], ipv6: true }, { address: ['2001:db8::1'] }],
    [{ interface: ['192.0.2.1'] }, { address: ['192.0.2.1'] }],
    [
      { sbdDevice: ['/a;/b', '/c'], enableSbd: true },
      { fence: 'sbd', fenceDisk: ['/a', '/b', '/c'] },
    ],
    [{ enableSbd: true }, { fence: 'watchdog' }],
  ] as const) {
    const translated = translateCrmshOptions({ ...NONE, ...given }, HOST);
    const defaults: object = { address: [], fence: undefined, fenceDisk: [] };
    t.same(translated, {
      ok: true,
      value: { ...defaults, ...value },
    });
  }
  for (const [given, fault] of [
    [{ interface: ['eth9'] }, /eth9 has no address; available: eth0 \(2001/],
    [{ interface: ['eth1'], ipv6: true }, /eth1 has no IPv6 address/],
    [{ interface: ['eth0'], multiHeartbeats: true }, /needs both networks/],
    [{ enableSbd: true, fence: 'ipmi' }, /contradicts --fence ipmi/],
    [{ watchdog: 'softdog' }, /modprobe softdog/],
  ] as const)
    t.match(translateCrmshOptions({ ...NONE, ...given }, HOST), { ok: false, fault });
  t.end();
});

void t.test('an unsupported option or stage names its alternative', async (t) => {
  for (const [line, err] of [
    ['init -y -N hatwo', /"-N" is not supported: .*crm cluster join -c HOST/],
    ['init --admin-ip=192.0.2.9', /crm configure primitive admin-ip/],
    ['init -U', /always uses unicast/],
    ['init ocfs2 -o /dev/sdb', /OCFS2/],
    ['init sbd -s /dev/sdb', /use -s DISK without a stage/],
    ['join -c haone ssh_merge', /crm cluster trust/],
    ['join -c haone hatwo', /either a cluster member or a --code/],
    ['join -yc haone -i /a -i /b', /-i names at most one key/],
    ['init -yqu -n sbd --fence sbd -S', /contradicts --fence sbd/],
  ] as const) {
    const words = ['--root', t.testdir(), 'cluster', ...line.split(' ')];
    t.match(await crm({ path: '/nowhere' }, words), { code: 64, err }, line);
  }
});

void t.test('--yes removes the prompts, and --quiet the progress', async (t) => {
  const ask = (): Promise<string> => Promise.resolve('typed');
  const { place, said } = await shellFor({ path: '/nowhere' }, false, '/', { ask });
  for (const options of [
    { yes: true, quiet: false },
    { yes: false, quiet: true },
  ])
    await withSetupShell(place.shell, options, ({ io }) => {
      t.equal(io.ask === undefined, options.yes);
      io.out(`quiet=${String(options.quiet)}`);
      return Promise.resolve(0);
    });
  t.equal(said.out, 'quiet=false');
});

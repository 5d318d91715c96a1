/** Tests the manual's examples with real daemons against simulated PDUs and a simulated switch. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { eventually } from '@holdfast/base/test/eventually.js';
import { missing } from '@holdfast/base/test/needs.js';
import { clusterFor } from '@holdfast/harness/cluster.js';
import { CHECKOUT } from '@holdfast/harness/paths.js';
import { bench } from '@holdfast/lab/test/bench.js';
import { runPeer } from '@holdfast/lab/test/peers.js';
import t, { type Test } from 'tap';

const OPTIONS = {
  skip: missing({ root: true, packages: ['snmp', 'fence-agents'] }),
  timeout: 300_000,
};

type Device = { readonly address: string; readonly states: () => string };

async function startDevice(t: Test, settings: object = {}): Promise<Device> {
  const { lab, address, close } = await bench(
    [],
    [{ name: 'device', kind: 'snmp', port: 161, feeds: [null, null], ...settings }],
  );
  t.teardown(close);
  return {
    address,
    states: () =>
      lab
        .bank('device')
        .shown()
        .map(({ power }) => power)
        .join(' '),
  };
}

/** Returns the input of the page's `crm configure` example for a device, with the address of the simulated one. */
function example(page: string, id: string, { address }: Device): string {
  const text = readFileSync(join(CHECKOUT, 'docs/operate', page), 'utf8');
  const input = new RegExp(`<<EOF\n(primitive ${id} [^]*?)EOF`).exec(text)?.[1];
  if (input === undefined) throw new Error(`${page} has no example for ${id}`);
  return input.replace(/\bip=\S+/, `ip=${address}`);
}

void t.test('the PDU examples work, and the two devices form one level', OPTIONS, async (t) => {
  const cluster = clusterFor(t);
  const [left, right] = [await startDevice(t), await startDevice(t)];
  await cluster.start({ tokenMs: 5000 });
  const node = cluster.node('haone');
  t.match(await node.crm('configure', example('fencing.md', 'pdu-left', left)), {
    code: 0,
    err: /^$/,
  });
  const second = example('fencing.md', 'pdu-right', right);
  t.match(await node.crm('configure', second), { code: 0, err: /^$/ });
  t.match(await node.crm('verify'), { code: 0, err: /^$/ });
  t.notMatch((await node.crm('status')).out, 'power supplies');
  t.match(await node.crm('--force fence off hatwo'), { code: 0 });
  t.same([left.states(), right.states()], ['on off', 'on off']);
});

void t.test('fence_ifmib keeps a port disabled until its node rejoins', OPTIONS, async (t) => {
  const cluster = clusterFor(t);
  const ports = await startDevice(t, { family: 'if-mib', on: false });
  const absentPort = ['-a', ports.address, '-c', 'private', '-n', '9', '-o', 'status'];
  t.match(await runPeer('fence_ifmib', absentPort), { code: 2 }, 'version 2c reports "off"');
  t.match(await runPeer('fence_ifmib', [...absentPort, '-d', '1']), { code: 1 });
  await cluster.start({ tokenMs: 5000 });
  const [one, two] = [cluster.node('haone'), cluster.node('hatwo')];
  const log = (): string => one.log() + two.log();
  const until = (what: string, check: () => boolean) => eventually(what, check, { describe: log });
  const service =
    'primitive web ocf:holdfast:dummy op monitor interval=10s\nlocation home web 100: hatwo\n';
  t.match(await one.crm('configure', service + example('fence-devices.md', 'switch', ports)), {
    code: 0,
    err: /^$/,
  });
  await until('web starts', () => log().includes('web start on hatwo: exit code 0'));
  await until('both nodes are unfenced', () => ports.states() === 'on on');
  t.match(await one.crm('fence drill hatwo'), { code: 0, out: /status: on/ });
  await two.stop('SIGKILL');
  await until('web is recovered', () => log().includes('web start on haone: exit code 0'));
  await one.crm('-w configure primitive db ocf:holdfast:dummy');
  t.equal(ports.states(), 'on off');
  two.start();
  await until('hatwo is unfenced', () => ports.states() === 'on on');
});

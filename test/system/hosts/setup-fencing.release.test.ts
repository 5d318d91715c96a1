/** Tests cluster setup with fence devices: simulated BMCs and PDUs, and a file as the shared disk. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import {
  hostsFor,
  missingSystemdHosts,
  type SystemdHost,
} from '@holdfast/harness/systemd-hosts.js';
import t from 'tap';
import { giveIdentity, hostKeyOption, invite, JOIN_BY_CODE, succeeds } from './setup-support.ts';

const DISK = '/srv/share/disk';
const CREATE_HEADER = `holdfast sbd create --device ${DISK} --force`;
const WATCHDOG = '--watchdog stand-in';
const SBD = `--fence sbd --fence-disk ${DISK} ${WATCHDOG}`;
const [FIRST_DEVICE, SECOND_DEVICE] = ['10.78.0.211', '10.78.0.212'];
const options = { skip: missingSystemdHosts() };

void t.test('three hosts join over SSH, each fenced by its BMC', options, async (t) => {
  const { one, two, three } = await hostsFor(t, { count: 3 });
  const fence = ({ bmcAddress }: SystemdHost): string =>
    `--fence ipmi --fence-address ${bmcAddress} --fence-user admin --password-file -`;
  const init = await one.crm(`cluster init ${fence(one)}`, 'mistyped\n');
  t.match(init, { code: 0, err: /fence-haone does not work: .*wrong password for user admin/ });
  t.notMatch(init.out + init.err, 'mistyped');
  const fix = /crm (resource param .* password) PASSWORD/.exec(init.err)?.[1] ?? '';
  succeeds(t, await one.crm(`${fix} secret`));

  await giveIdentity(two, one);
  await giveIdentity(three, one, two);
  const joining = `cluster join haone --identity id ${await hostKeyOption(one)}`;
  const second = await two.crm(`${joining} ${fence(two)}`, 'secret\n');
  t.match(second, { code: 0, out: /hatwo +by haone +with fence-hatwo +responded/ }, second.err);
  t.match(
    second.out,
    /haone +by hatwo +with fence-haone +responded/,
    'the suggested command worked',
  );

  const third = `${joining} ${fence(three)}`;
  t.match(await three.crm(third, 'secret\n'), {
    code: 1,
    err: /hatwo, which also needs the new corosync\.conf: the host key of/,
  });
  const joined = await three.crm(`${third} ${await hostKeyOption(two)}`, 'secret\n');
  t.match(joined, { code: 0, out: /hathree has joined the cluster: haone and hatwo and hathree/ });
  t.match(joined.out, /hathree +by hatwo +with fence-hathree +responded/, joined.err);
  t.match(await two.crm('cluster status'), { out: /Members: +haone hatwo hathree/ });
});

void t.test('a shared disk fences two hosts', options, async (t) => {
  const { one, two } = await hostsFor(t);
  await one.must(`truncate -s 1M ${DISK}`);
  t.match(await one.crm(`cluster init ${SBD}`), {
    code: 64,
    err: /it has no SBD header; create one with holdfast sbd create/,
  });
  t.notOk(await one.exists('/etc/holdfast'), 'nothing was written');
  succeeds(t, await one.run(CREATE_HEADER));
  succeeds(t, await one.crm(`cluster init ${SBD}`));
  const joined = await two.crm(`${JOIN_BY_CODE} ${WATCHDOG}`, await invite(one));
  t.match(joined, { code: 0, out: /hatwo +by haone +with fence-sbd +responded/ }, joined.err);
  t.match(joined.out, /haone +by hatwo +with fence-sbd +responded/);
  t.match(await two.crm('configure show fence-sbd'), { out: /pcmk_delay_base="?haone:10s/ });
});

void t.test('the second host can add the first fence device', options, async (t) => {
  const { one, two } = await hostsFor(t);
  succeeds(t, await one.run(`truncate -s 1M ${DISK} && ${CREATE_HEADER}`));
  succeeds(t, await one.crm('cluster init --fence manual'));
  const joined = await two.crm(`${JOIN_BY_CODE} ${SBD}`, await invite(one));
  t.match(joined.out, /hatwo +by haone +with fence-sbd +responded/, joined.err);
  t.match(joined.out, /haone cannot be fenced with this method yet: copy \/etc\/holdfast\/sbd/);
  t.match(await two.crm('configure show fence-sbd'), { out: /pcmk_delay_base="?haone:10s/ });
  t.notMatch((await one.crm('fence race')).out, /DANGER/);
});

void t.test('two hosts are set up with Redfish BMCs', options, async (t) => {
  const devices = [
    { name: 'idrac', machine: 'haone', address: FIRST_DEVICE },
    { name: 'ilo', machine: 'hatwo', address: SECOND_DEVICE },
  ].map((device) => ({ ...device, kind: 'redfish', vendor: device.name, port: 443 }));
  const { one, two, site } = await hostsFor(t, { devices });
  const init = `cluster init --fence redfish --fence-user admin --fence-address ${FIRST_DEVICE} --password-file -`;
  const unconfirmed = await one.crm(init, 'secret\n');
  t.match(
    unconfirmed,
    { code: 64, err: /--fence-certificate: SHA-256 fingerprint/ },
    'a certificate is not pinned without consent',
  );
  const fingerprint = /(\w\w:){31}\w\w/.exec(unconfirmed.err)?.[0] ?? '';
  t.match(await one.crm(`${init} --fence-certificate ${fingerprint}`, 'secret\n'), {
    code: 0,
    out: /The login works, and the device reports that haone is on/,
  });

  const caFile = '/srv/share/ilo.crt';
  await two.write(caFile, readFileSync(join(site.directory, 'lab/ilo.crt'), 'utf8'));
  await two.authorizeOn(one);
  const fence = `--fence-address ${SECOND_DEVICE} --password-file - --fence-certificate ${caFile}`;
  const joined = await two.crm(`cluster join haone ${fence}`, 'secret\n');
  t.match(joined, { code: 0, out: /hatwo +by haone +with fence-hatwo +responded/ }, joined.err);
  t.match(joined.out, /haone +by hatwo +with fence-haone +responded/);

  succeeds(t, await one.crm('--force fence off hatwo'));
  t.same([await one.isOn(), await two.isOn()], [true, false]);
});

void t.test('two hosts are set up with smart plugs', options, async (t) => {
  const devices = [
    { name: 'shelly', feeds: ['haone'], address: FIRST_DEVICE, powerOnDefault: 'off' },
    { name: 'tasmota', feeds: ['hatwo'], address: SECOND_DEVICE },
  ].map((device) => ({ ...device, kind: 'smartplug', firmware: device.name, port: 80 }));
  const { one, two, site } = await hostsFor(t, { devices });
  // The standard PDU would be a second power supply.
  await site.request({ do: 'switch', device: 'pdu', outlet: two.outlet, command: 'off' });
  const init = `cluster init --fence smartplug --fence-address ${FIRST_DEVICE} --password-file -`;
  t.match(await one.crm(init, 'secret\n'), { code: 0, out: /reports that haone is on/ });
  await two.authorizeOn(one);
  const fence = `--fence-address ${SECOND_DEVICE} --password-file -`;
  const joined = await two.crm(`cluster join haone ${fence}`, 'secret\n');
  t.match(joined, { code: 0, out: /hatwo +by haone +with fence-hatwo +responded/ }, joined.err);
  t.match((await one.crm('status')).out, /relay 1 may stay off after a power failure/);
  t.notMatch((await one.crm('fence race')).out, /DANGER/);

  succeeds(t, await one.crm('--force fence off hatwo'));
  t.same([await one.isOn(), await two.isOn()], [true, false]);
});

void t.test('init and join configure and test two PDUs', options, async (t) => {
  const devices = [
    { name: 'left', address: FIRST_DEVICE },
    { name: 'right', address: SECOND_DEVICE, writeCommunity: 'other' },
  ].map((device) => ({ ...device, kind: 'snmp', port: 161, feeds: [null, null] }));
  const hosts = await hostsFor(t, { devices });
  const { one, two } = hosts;
  const init = `cluster init --fence pdu --fence-plug 1 --fence-second-plug 2 --fence-address ${FIRST_DEVICE}`;
  t.match(await one.crm(init), { code: 64, err: /needs the addresses of both PDUs/ });
  const first = await one.crm(`${init},${SECOND_DEVICE} --second-password-file -`, 'other\n');
  t.match(first, { code: 0, out: /The login works[^]*The login works/ });
  t.notMatch(first.err, /does not work/);
  const plugs = '--fence-plug 2 --fence-second-plug 9';
  const joined = await two.crm(`${JOIN_BY_CODE} ${plugs}`, await invite(one));
  t.match(joined.out, /with fence-haone-supply2 +responded/, joined.err);
  t.match(joined, { code: 1, out: /hatwo: CANNOT be fenced/ }, 'one working PDU is not enough');
  t.notMatch(joined.out, /haone: CANNOT/);
  succeeds(t, await one.crm('resource param fence-hatwo-supply2 set pcmk_host_map hatwo:1'));
  t.notMatch((await one.crm('verify')).err, 'fencing_topology');
  succeeds(t, await one.crm('--force fence off hatwo'));
  const switchedOff = (await hosts.events()).flatMap((event) =>
    event.kind === 'off' ? [`${event.device ?? ''} ${event.outlet}`] : [],
  );
  t.same(switchedOff.sort(), ['left 2', 'right 1']);
});

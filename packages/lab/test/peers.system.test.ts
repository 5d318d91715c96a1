import { eventuallyValue } from '@holdfast/base/test/eventually.js';
import { missing } from '@holdfast/base/test/needs.js';
import t from 'tap';
import { findLabProcesses } from '@holdfast/lab';
import { bench } from './bench.ts';
import { COMPUTER } from './lab.ts';
import { runPeer } from './peers.ts';

const COMMAND = '1.3.6.1.4.1.318.1.1.12.3.3.1.1.4';

void t.test(
  "Debian's snmpset and fence_apc_snmp switch an outlet and report errors",
  { skip: missing({ packages: ['snmp', 'fence-agents'] }) },
  async (t) => {
    const made = await bench(
      [
        { name: 'haone', command: COMPUTER },
        { name: 'hatwo', command: COMPUTER },
      ],
      [{ name: 'pdu', kind: 'snmp', port: 1161, feeds: ['haone', 'hatwo'], on: false }],
    );
    t.teardown(made.close);
    const pdu = made.lab.bank('pdu');
    const power = (): string | undefined => pdu.views()[0]?.power;
    const agent = `${made.address}:1161`;
    const set = (version: string, oid: string, value: string) =>
      runPeer('snmpset', [`-v${version}`, '-c', 'private', agent, oid, 'i', value]);

    t.equal((await set('2c', `${COMMAND}.1`, '1')).code, 0);
    await eventuallyValue(
      'on',
      () => power(),
      (seen) => seen === 'on',
    );
    const refused = await set('2c', `${COMMAND}.9`, '2');
    t.not(refused.code, 0);
    t.match(refused.out, /noCreation/);
    t.match((await set('1', `${COMMAND}.9`, '2')).out, /noSuchName/);
    t.match((await set('2c', `${COMMAND}.1`, '8')).out, /wrongValue/);
    t.equal(power(), 'on');

    const fence = (action: string, plug: string, version: string) =>
      runPeer('fence_apc_snmp', [
        '-a',
        made.address,
        '-u',
        '1161',
        '-c',
        'private',
        '-d',
        version,
        '-n',
        plug,
        '-o',
        action,
      ]);
    for (const version of ['1', '2c']) {
      t.equal((await fence('off', '1', version)).code, 0, `off, version ${version}`);
      t.equal(power(), 'off');
      t.equal(findLabProcesses(made.lab.machine('haone').mark).length, 0);
      t.equal((await fence('status', '1', version)).code, 2, 'the status is off');
      t.equal((await fence('reboot', '1', version)).code, 0, `reboot, version ${version}`);
      t.equal(power(), 'on');
    }
    t.equal((await fence('on', 'hatwo', '1')).code, 0, 'an outlet can be addressed by name');
    t.equal(pdu.views()[1]?.power, 'on');
    t.equal((await fence('off', '9', '1')).code, 1, 'an outlet that does not exist');
  },
);

/** Tests metered outlets and dead power supplies. */
import { eventually } from '@holdfast/base/test/eventually.js';
import { askLabControl, labNowMs } from '@holdfast/lab';
import t from 'tap';
import { bench } from './bench.ts';
import { manager, snmp } from './snmp-manager.ts';

const STATE = '1.3.6.1.4.1.318.1.1.12.3.5.1.1.4';
const PDU = { name: 'pdu', kind: 'snmp', port: 1161, feeds: ['haone'] };

void t.test('a meter shows a power supply that dies behind a live outlet', async (t) => {
  const meter = '1.3.6.1.4.1.318.1.1.26.9.4.3.1.7';
  const made = await bench(
    [{ name: 'haone' }],
    [{ ...PDU, feeds: ['haone', 'haone', null], metered: true }],
  );
  const reader = manager(made, 'public', snmp.Version2c);
  t.teardown(async () => {
    reader.close();
    await made.close();
  });
  const watts = (): Promise<string[]> =>
    Promise.all([1, 2, 3].map((outlet) => reader.get(`${meter}.${outlet}`)));
  const supply = (outlet: number, condition: string): Promise<unknown> =>
    askLabControl(made.lab.controlPath, { do: 'supply', device: 'pdu', outlet, condition });

  t.same(await watts(), ['120', '120', '0']);
  await supply(1, 'dead');
  t.same(await watts(), ['0', '240', '0'], 'the other supply carries the whole load');
  await supply(2, 'dead');
  t.match(made.machine('haone'), { power: 'off', standby: false });
  t.same(await watts(), ['0', '0', '0']);
  t.equal(await reader.get(`${STATE}.2`), '1', 'the outlet is still on');
  await made.lab.bank('pdu').switch(2, 'off');
  await made.lab.bank('pdu').switch(2, 'on');
  t.equal(made.machine('haone')?.power, 'off', 'switching the outlet does not repair the supply');
  await supply(2, 'working');
  t.equal(made.machine('haone')?.power, 'on');
  await made.lab.machine('haone').press('off');
  t.same(await watts(), ['0', '8', '0'], 'a machine that is switched off draws standby power');
  await t.rejects(supply(3, 'dead'), /outlet 3 feeds no power supply/);
  await t.rejects(supply(1, 'broken'), /must be dead or working/);
});

void t.test('a meter reports the load after its lag', async (t) => {
  const meterLagMs = 50;
  const rows = [
    ['raritan', '1.3.6.1.4.1.13742.6.5.4.3.1.4.1.1.5'],
    ['eaton-g3', '1.3.6.1.4.1.534.6.6.7.6.5.1.3.0.1'],
  ] as const;
  for (const [family, oid] of rows) {
    const made = await bench([{ name: 'haone' }], [{ ...PDU, family, metered: true, meterLagMs }]);
    const reader = manager(made, 'public', snmp.Version2c);
    t.teardown(async () => {
      reader.close();
      await made.close();
    });
    const shows = (watts: string): Promise<void> =>
      eventually(`${family} shows ${watts} W`, async () => (await reader.get(oid)) === watts, {
        intervalMs: 10,
      });
    await shows('240');
    const diedAtMs = labNowMs();
    await made.lab.bank('pdu').setSupply(1, 'dead');
    await shows('0');
    t.ok(labNowMs() - diedAtMs >= meterLagMs - 1, family);
  }
  await t.rejects(
    bench([{ name: 'haone' }], [{ ...PDU, family: 'emerson', metered: true }]),
    /emerson has no metered outlets/,
  );
  await t.rejects(
    bench([{ name: 'haone' }], [{ ...PDU, meterLagMs: 5 }]),
    /meterLagMs requires "metered": true/,
  );
});

void t.test('a power supply bridges an interruption that is shorter than holdUpMs', async (t) => {
  const made = await bench([{ name: 'haone', holdUpMs: 50, restore: 'off' }], [PDU]);
  t.teardown(made.close);
  const [pdu, machine] = [made.lab.bank('pdu'), made.lab.machine('haone')];
  await machine.press('on');
  await pdu.switch(1, 'off');
  t.same([pdu.outlets[0]?.power, machine.power], ['off', 'on']);
  await pdu.switch(1, 'on');
  t.equal(machine.power, 'on');
  await pdu.switch(1, 'off');
  await eventually('the supply drains', () => machine.power === 'off', { intervalMs: 10 });
});

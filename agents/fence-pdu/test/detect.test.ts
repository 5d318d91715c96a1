/** Tests the detection of outlet tables and SNMP versions. */
import t from 'tap';
import { type Objects, scriptedPdu } from './scripted-pdu.ts';

/** Each line has the sysObjectID, a base OID, the index of outlet 2, and then columns: name, is on, is off, on, off. */
const TABLES = `
318.1.3.4.99 318.1.1.12.3        2     5.1.1.2 5.1.1.4=1 5.1.1.4=2 3.1.1.4=1 3.1.1.4=2
318.1.3.4.6  318.1.1.26.9.2      2     3.1.3   3.1.5=2   3.1.5=1   4.1.5=1   4.1.5=2
318.1.3.4.5  318.1.1.4.4.2.1     2     4       3=1       3=2       3=1       3=2
850.1.1.1    850.1.1.3.4.3.3.1.1 1.2   2       4=2       4=1       6=2       6=1
850.1        850.1.1.3.2.3.3.1.1 3.2   2       4=2       4=1       6=2       6=1
850.1        850.100.1.10.2.1    2     5       2=2       2=1       4=2       4=1
8072.3.2.10  534.6.6.7.6         0.2   1.1.3   6.1.2=1   6.1.2=0   6.1.4=0   6.1.3=0
534.6.6      534.6.6.6.1.2.2.1   1     2       3=1       3=0       3=1       3=0
13742.4      13742.4.1.2.2.1     2     2       3=1       3=0       3=1       3=0
3808.1.1.3   3808.1.1.6.6.1      2     4.1.3   4.1.5=1   4.1.5=2   5.1.5=1   5.1.5=2
3808.1.1.5   3808.1.1.5.6        2     3.1.2   3.1.3=1   3.1.3=2   5.1.3=2   5.1.3=3
21239.5.2    21239.5.2.3.5.1     2     3       4=1       4=2       6=2       6=4
21239.6      21239.6.1.99.7.1    1.2   -       1=1       1=0       10=2      10=4
21239.2      21239.2.16.1        2     2       3=1       3=0       3=1u      3=3u
10418.17.1   10418.17.2.5.5.1    1.1.2 4       5=2       5=1       6=2       6=3
4779         4779.1.3.5.3.1      1.2   4       3=1       3=0       3=1       3=0
232.165.7    232.165.7.5         0.2   1.1.2   2.1.1=2   2.1.1=1   2.1.3=0   2.1.2=0
47952        47952.1.1.1         2     2       3=1       3=0       5=1       5=0
47952.1      47952.1.1.1         2.0   2       3=1       3=0       5=1       5=0`;

for (const line of TABLES.trim().split('\n')) {
  const [model = '', base = '', index = '', name = '', ...columns] = line.split(/ +/);
  const [isOn = '', isOff = '', on = '', off = ''] = columns.map(
    (each) => `${base}.${each.replace('=', `.${index}=`)}`,
  );
  const object = (cell: string): Objects => {
    const [oid = '', value = ''] = cell.split('=');
    return { [oid]: Number.parseInt(value, 10) };
  };
  void t.test(`the table at ${base} is found on model ${model}`, async (t) => {
    const names = name === '-' ? {} : { [`${base}.${name}.${index}`]: 'db\0' };
    const pdu = await scriptedPdu(t, { model, ...names, ...object(off), ...object(isOn) });
    t.same(await pdu.act('list'), { code: 0, output: name === '-' ? '2,' : '2,db' });
    t.match(await pdu.act('on'), { code: 0 });
    Object.assign(pdu.objects, object(isOff));
    t.match(await pdu.act('off'), { code: 0 });
    t.same(pdu.writes, [on, off]);
  });
}

const STATE = '318.1.1.12.3.5.1.1.4.2';
const COMMAND = '318.1.1.12.3.3.1.1.4.2';
const APC = { model: '318.1.3.4.5', [STATE]: 1, [COMMAND]: 1 };
const LX = '850.1.1.3.2.3.3.1.1';
const UNSWITCHED = {
  model: '850.1.1.1',
  [`${LX}.4.1.2`]: 2,
  [`${LX}.5.1.2`]: 2,
  [`${LX}.6.1.2`]: 0,
};

void t.test('nothing is written to a metered PDU or to a table of another shape', async (t) => {
  for (const objects of [
    { model: '318.1.3.4.6', '318.1.1.26.9.4.3.1.7.2': 90 },
    { [STATE]: 1 },
    { [STATE]: 'on', [COMMAND]: 1 },
    { [`${STATE}.1`]: 1, [`${COMMAND}.1`]: 1 },
    UNSWITCHED,
  ]) {
    const pdu = await scriptedPdu(t, objects);
    t.match(await pdu.act('off'), { code: 1, output: /metered/ });
    t.same(pdu.writes, []);
  }
});

void t.test('an outlet without a relay fails its status query', async (t) => {
  const pdu = await scriptedPdu(t, { ...UNSWITCHED, [`${LX}.5.1.3`]: 1 });
  for (const more of [{}, { pcmk_details: 'true' }])
    t.match(await pdu.act('status', more), { code: 1, output: /cannot switch outlet 2/ });
});

void t.test('a configured family reads only its own table, and finds its unit', async (t) => {
  const pdu = await scriptedPdu(t, { [`${LX}.4.3.2`]: 2, [`${LX}.6.3.2`]: 0 });
  pdu.ignores = (_version, oid) => !oid.includes(LX);
  for (const snmp_version of ['auto', '2c'])
    t.match(await pdu.act('status', { family: 'tripplite-lx', snmp_version }), { code: 0 });
});

void t.test('both layouts of NETIO work with every configuration', async (t) => {
  const pdu = await scriptedPdu(t, {});
  for (const index of ['2.0', '2', '2.0'])
    for (const given of [{}, { family: 'netio' }, { family: 'netio', snmp_version: '2c' }]) {
      const at = (column: number): string => `47952.1.1.1.${column}.${index}`;
      pdu.objects = { model: '47952', [at(2)]: 'db', [at(3)]: 0, [at(5)]: 5 };
      t.match(await pdu.act('off', { ...given, plug: 'db' }), { code: 0 });
      t.same(pdu.writes.splice(0), [`${at(5)}=0`]);
      t.match(await pdu.act('monitor', given), { code: 0 });
    }
});

void t.test('a plug never selects an outlet of another unit in a chain', async (t) => {
  const pdu = await scriptedPdu(t, APC);
  t.match(await pdu.act('off', { plug: '3:2' }), { code: 1 });
  t.same(pdu.writes, []);
  pdu.objects = { '13742.6.4.1.2.1.2.3.2': 0, '13742.6.4.1.2.1.3.3.2': 8 };
  t.same(await pdu.act('list'), { code: 0, output: '3:2,' }, 'a replaced PDU is detected again');
  t.match(await pdu.act('status'), { code: 1 });
  t.match(await pdu.act('status', { plug: '3:2' }), { code: 2 });
});

const IMPATIENT = { snmp_timeout: '30ms', snmp_retries: '1' };

void t.test('a lost probe does not select another table', async (t) => {
  const pdu = await scriptedPdu(t, { ...APC, '318.1.1.4.4.2.1.3.2': 2 });
  pdu.ignores = (_version, oid) => oid.includes('.318.1.1.12.');
  t.match(await pdu.act('status', IMPATIENT), { code: 1, output: /no response/ });
});

void t.test('version 1 is used if 2c is silent, without waiting for the timeout', async (t) => {
  for (const family of ['auto', 'apc-rpdu']) {
    const pdu = await scriptedPdu(t, { ...APC, model: '850.1' });
    pdu.ignores = (version) => version !== 0;
    t.match(await pdu.act('on', { family, snmp_timeout: '100ms', snmp_retries: '20' }), {
      code: 0,
    });
    t.match(await pdu.act('status', { family, snmp_timeout: '1h', pcmk_details: 'true' }), {
      code: 0,
    });
    pdu.ignores = () => false;
    await pdu.act('status', { family });
    t.equal(pdu.versions.at(-1), 1, 'version 2c is used again when it works');
  }
});

void t.test('a configured version or user rules out version 1', async (t) => {
  const user = { username: 'fence', password: 'authpass1' };
  for (const [given, version] of [
    [{ snmp_version: '2c' }, 1],
    [user, 1],
    [{ ...user, snmp_version: '3' }, 3],
  ] as const) {
    const pdu = await scriptedPdu(t, APC);
    pdu.ignores = (each) => each !== 0;
    t.match(await pdu.act('status', { ...IMPATIENT, ...given }), { code: 1 });
    t.same([...new Set(pdu.versions)], [version]);
  }
});

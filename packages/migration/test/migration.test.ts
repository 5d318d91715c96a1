/** Tests the conversion of old files, also when it is interrupted or the two nodes convert at different times. */
import { existsSync, mkdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { emptyCib, newXmlElement, type XmlElement } from '@holdfast/cib';
import { CHANGE_RECORDS_PATH, parseChangeRecords, SETUP_DIRECTORY } from '@holdfast/crm-status';
import { markCommand } from '@holdfast/drbd';
import { migrateStoredData } from '@holdfast/migration';
import t, { type Test } from 'tap';

const SERVICE = `${SETUP_DIRECTORY}/service.json`;
const PENDING = `${SETUP_DIRECTORY}/compose/store/pending`;
const setup = (steps: readonly object[] = [], started = 1) => ({
  ...{ format: 1, serial: started, started, owner: null },
  plan: { answers: { name: 'shop' }, steps },
});

function hostWith(t: Test, files: Readonly<Record<string, unknown>>, cib: XmlElement = emptyCib()) {
  const root = t.testdir();
  const path = (name: string) => join(root, name);
  const write = (name: string, content: unknown) => {
    mkdirSync(dirname(path(name)), { recursive: true });
    writeFileSync(path(name), typeof content === 'string' ? content : JSON.stringify(content));
  };
  for (const [name, content] of Object.entries(files)) write(name, content);
  const text = (name: string) => readFileSync(path(name), 'utf8');
  const places = { root, state: root };
  return {
    ...{ path, write, text },
    read: (name: string): unknown => JSON.parse(text(name)),
    stored: () => parseChangeRecords(text(CHANGE_RECORDS_PATH)),
    migrate: () => migrateStoredData(places, cib),
  };
}

void t.test('the fencing history gets the fields that its texts imply, once', (t) => {
  const fences = [
    { state: 'failed', detail: 'pdu: it failed with exit code 1' },
    { state: 'done', detail: 'confirmed by root' },
    { state: 'failed', detail: 'no device can fence hatwo', lastDevice: null },
  ] as const;
  const proofs = [
    { device: 'pdu', words: 'pdu measures no power for hatwo', wrongPath: 'a' },
    { device: 'pdu', words: 'pdu reports hatwo as off', wrongPath: 'b' },
  ] as const;
  const host = hostWith(t, { 'fences.json': { version: 1, fences, proofs, departed: ['x'] } });
  t.same(host.migrate(), []);
  t.strictSame(host.read('fences.json'), {
    version: 1,
    fences: [
      { ...fences[0], lastDevice: 'pdu' },
      { ...fences[1], isConfirmedByHand: true },
      fences[2],
    ],
    proofs: [{ device: 'pdu', words: proofs[0].words, unloadedPath: 'a' }, proofs[1]],
    departed: ['x'],
  });
  const { ino } = statSync(host.path('fences.json'));
  host.migrate();
  t.equal(statSync(host.path('fences.json')).ino, ino, 'the file is not written again');
  t.end();
});

void t.test('a conversion of decisions that has failed halfway is completed', (t) => {
  const old = { decision: { summary: ['move web (haone -> hatwo)'] }, actions: ['a'] };
  const host = hostWith(t, { 'decisions/9.json': old, 'decisions/10.json': old });
  host.write('decisions/9.json.new/obstacle', '');
  t.match(host.migrate(), [/could not convert the scheduler decisions/]);
  t.strictSame(host.read('decisions/9.json'), old);
  rmSync(host.path('decisions/9.json.new'), { recursive: true });
  t.same(host.migrate(), []);
  for (const name of ['decisions/9.json', 'decisions/10.json'])
    t.match(host.read(name), { decision: { subjects: ['move', 'web', 'haone'] }, actions: ['a'] });
  t.end();
});

void t.test(
  'unfinished changes become records, and a deployment is named after its service',
  (t) => {
    const project = newXmlElement('nvpair', { name: 'project', value: 'store' });
    const primitive = newXmlElement('primitive', { id: 'till-service', type: 'compose' }, [
      newXmlElement('instance_attributes', {}, [project]),
    ]);
    const cib = newXmlElement('cib', {}, [
      newXmlElement('configuration', {}, [newXmlElement('resources', {}, [primitive])]),
    ]);
    const host = hostWith(t, { [SERVICE]: setup(), [PENDING]: { next: { local: [] } } }, cib);
    t.same(host.migrate(), []);
    t.match(host.stored(), {
      serial: 1,
      records: [
        { undoCommand: 'crm setup service --name shop --undo', data: setup(), startedAtMs: Number },
        { subject: 'till', command: 'crm setup deploy till', data: { next: { local: [] } } },
      ],
    });
    t.notOk([SERVICE, PENDING].some((name) => existsSync(host.path(name))));
    t.end();
  },
);

void t.test('an interruption before or after the new record loses nothing', (t) => {
  const host = hostWith(t, { [SERVICE]: setup(), [`${CHANGE_RECORDS_PATH}.new/obstacle`]: '' });
  t.match(host.migrate(), [/could not convert the unfinished setups/]);
  t.strictSame(host.read(SERVICE), setup());
  rmSync(host.path(`${CHANGE_RECORDS_PATH}.new`), { recursive: true });
  t.same(host.migrate(), []);
  const converted = host.stored();
  host.write(SERVICE, setup());
  t.same(host.migrate(), []);
  t.strictSame([host.stored(), existsSync(host.path(SERVICE))], [converted, false]);
  t.end();
});

void t.test('the second node does not revive a setup that has been finished meanwhile', (t) => {
  const host = hostWith(t, { [SERVICE]: setup() });
  host.migrate();
  host.write(CHANGE_RECORDS_PATH, { ...host.stored(), serial: 5, records: [] });
  host.write(SERVICE, setup([], 2));
  t.same(host.migrate(), []);
  t.match(host.stored(), { serial: 5, records: [] });
  t.end();
});

void t.test('a damaged file is reported and kept, and the others are converted', (t) => {
  const host = hostWith(t, { [SERVICE]: setup(), [PENDING]: '{"ne', 'fences.json': '{' });
  t.match(host.migrate(), [/store\/pending is damaged; copy it from the other node/]);
  t.same([host.text(PENDING), host.text('fences.json')], ['{"ne', '{']);
  t.equal(host.stored()?.records.length, 1);
  t.end();
});

void t.test('a rollback never wipes an unidentified disk, and leaves a blank one blank', (t) => {
  const disk = { node: 'haone', path: '/dev/vdb', sizeBytes: 64 << 20, mark: 'ab' };
  const host = hostWith(t, {
    [SERVICE]: setup([
      { kind: 'commands', undo: ['wipefs --all /dev/vdc'], keptNote: 'it is kept' },
      { kind: 'verify-disk', isBlank: true },
      { kind: 'commands', commands: [markCommand(disk)], undo: ['if true; then :; fi'] },
      { kind: 'synchronize', disks: [disk] },
    ]),
  });
  host.migrate();
  const text = host.text(CHANGE_RECORDS_PATH);
  t.match(text, `"undo":["echo 'warning=it is kept'"]`);
  t.match(text, 'dd if=/dev/zero of=/dev/vdb bs=4096 count=12 seek=16372');
  host.migrate();
  t.equal(host.text(CHANGE_RECORDS_PATH), text);
  t.end();
});

import {
  CHANGE_RECORDS_PATH,
  NO_CHANGE_RECORDS,
  PATCH_CHANGE,
  patchProgress,
  recordedPatch,
} from '@holdfast/crm-status';
import t from 'tap';
import { writeFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { PatchStore, SERIAL_STEP } from '#src/patch/store.js';
import { PatchWorld } from './support/patch-world.js';

const { patch } = new PatchWorld();
const record = { ...PATCH_CHANGE, startedAtMs: 0, ...patchProgress(patch) };
const BEGUN = { ...NO_CHANGE_RECORDS, serial: 1, records: [record] };

function rethrow(cause: unknown): never {
  throw cause;
}

void t.test('a write without the peer prevails over one that the peer never sent', async (t) => {
  const root = t.testdir();
  const [one, two] = [
    new PatchStore(join(root, 'one'), rethrow),
    new PatchStore(join(root, 'two'), rethrow),
  ];
  await Promise.all([one.adopt(BEGUN), two.adopt(BEGUN)]);
  await one.save(BEGUN, { ...patch, phase: 'move' }, SERIAL_STEP.shared);
  await two.save(BEGUN, { ...patch, phase: 'stopped' }, SERIAL_STEP.alone);
  t.equal(recordedPatch(await two.adopt(await one.read()))?.phase, 'stopped');
  t.equal(recordedPatch(await one.adopt(await two.read()))?.phase, 'stopped');
  t.notOk(await one.save(BEGUN, patch, SERIAL_STEP.shared), 'an outdated state is not saved');
  t.equal(statSync(join(root, 'one', CHANGE_RECORDS_PATH)).mode & 0o077, 0);
});

void t.test('a failure is recorded even if the disk is not writable', async (t) => {
  const root = join(t.testdir(), 'file');
  writeFileSync(root, '');
  const warnings: unknown[] = [];
  const store = new PatchStore(root, (cause) => warnings.push(cause));
  await store.adopt(BEGUN);
  await store.save(BEGUN, { ...patch, phase: 'stopped' }, SERIAL_STEP.shared);
  t.same([recordedPatch(await store.read())?.phase, warnings.length], ['stopped', 2]);
});

void t.test('only the data of the record contains the command and its output', (t) => {
  const failure = { node: 'one', text: 'the command failed', output: 'secret' };
  const { data, ...published } = patchProgress({ ...patch, phase: 'stopped', failure });
  t.match(data, { job: { line: 'secret' } });
  t.notMatch(JSON.stringify(published), /secret/);
  t.end();
});

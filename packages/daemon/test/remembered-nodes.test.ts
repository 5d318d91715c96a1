/** The stored list of stopped nodes is valid for only one daemon. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { nodeName } from '@holdfast/base';
import t from 'tap';
import { storeRememberedNodes, takeRememberedNodes } from '#src/storage/remembered-nodes.js';

const NODES = { down: [nodeName('hathree')], left: {} };

void t.test('the list is read once, and not after another daemon has run', async (t) => {
  const directory = t.testdir({ life: '5\n' });
  await storeRememberedNodes(directory, NODES);
  t.same(await takeRememberedNodes(directory), NODES);
  t.equal(await takeRememberedNodes(directory), undefined);
  await storeRememberedNodes(directory, NODES);
  writeFileSync(join(directory, 'life'), '6\n');
  t.equal(await takeRememberedNodes(directory), undefined);
});

void t.test('a damaged list is ignored', async (t) => {
  const directory = t.testdir();
  const path = join(directory, 'stopped-nodes.json');
  for (const damage of [
    () => '',
    () => 'null',
    (text: string) => text.replace('hathree', 'hatwo'),
  ]) {
    await storeRememberedNodes(directory, NODES);
    writeFileSync(path, damage(readFileSync(path, 'utf8')));
    t.equal(await takeRememberedNodes(directory), undefined);
  }
});

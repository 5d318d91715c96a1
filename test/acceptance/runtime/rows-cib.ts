/** CIB changes, their versions and their persistence: rows 103 to 113. */
import assert from 'node:assert/strict';
import { readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { eventually } from '@holdfast/base/test/eventually.js';
import type { Row } from '../row.ts';
import { type OneNode, primitive, withOwnNode } from './node.ts';
import { callTool } from './tools.ts';

const SESSION = ['packages/pacemaker-tools/cibadmin-golden', 'the recorded session'] as const;
const FILES = 'packages/pacemaker-tools/cib-files';
const OPERATIONS = 'packages/cib/operations';
const VIEWS = 'packages/controller/fence-proof-validity';

export const ROWS: readonly Row[] = [
  { number: 103, name: 'an existing element is not created again', carriedBy: [SESSION] },
  {
    number: 104,
    name: 'a missing element is modified only if creation is allowed',
    carriedBy: [
      SESSION,
      [OPERATIONS, 'modify can create a missing element, which counts as a configuration change'],
    ],
  },
  { number: 105, name: 'an element that does not match is not deleted', carriedBy: [SESSION] },
  { number: 106, name: 'replacement, and deletion by XPath', carriedBy: [SESSION] },
  {
    number: 107,
    name: 'an invalid change has no effect',
    carriedBy: [SESSION, [FILES, 'an invalid change is rejected with one message per error']],
  },
  {
    number: 108,
    name: 'the status section is not stored on disk',
    run: () => withOwnNode(statusChange),
  },
  {
    number: 109,
    name: 'the configuration is stored on disk',
    run: () => withOwnNode(configurationChange),
  },
  {
    number: 110,
    name: 'a CIB file was edited manually',
    carriedBy: [
      [
        'packages/daemon/state-directory',
        'a damaged configuration is replaced by the last good one',
      ],
    ],
  },
  {
    number: 111,
    name: 'a patch applies to a different version',
    carriedBy: [
      [FILES, 'a change made in a copy applies to the cluster unless the CIB changed first'],
      [OPERATIONS, 'a diff applies only to the version that it was made from'],
    ],
  },
  {
    number: 112,
    name: 'both partitions change the configuration',
    carriedBy: [
      [
        'packages/node/lost-changes',
        'the partition with more changes wins, and the other reports its lost changes',
      ],
    ],
  },
  {
    number: 113,
    name: 'the newer configuration is selected',
    carriedBy: [
      [
        VIEWS,
        'the winning configuration is chosen by term, quorum, version, prior membership, then node ID',
      ],
    ],
  },
];

type Stored = { readonly text: string; readonly inode: number };

function stored({ root }: OneNode, name: string): Stored {
  const path = join(root, 'var/lib/holdfast', name);
  return { text: readFileSync(path, 'utf8'), inode: statSync(path).ino };
}

/**
 * Waits until cib.xml has the current epoch, and returns it. The response to a change is sent before its file is
 * renamed.
 */
async function checkpointed(node: OneNode): Promise<Stored> {
  const [, epoch = 0] = await versionOf(node);
  const isCurrent = (): boolean => stored(node, 'cib.xml').text.includes(` epoch="${epoch}"`);
  await eventually('cib.xml has the version in force', isCurrent);
  return stored(node, 'cib.xml');
}

/** Returns `admin_epoch.epoch.num_updates` as numbers. */
async function versionOf({ client }: OneNode): Promise<readonly number[]> {
  const cib = await client.call('cib.query', {});
  if (!cib.ok) throw new Error(cib.fault.message);
  return cib.value.version.split('.').map(Number);
}

async function xmlOf({ client }: OneNode): Promise<string> {
  const cib = await client.call('cib.query', {});
  return cib.ok ? cib.value.xml : cib.fault.message;
}

async function statusChange(node: OneNode): Promise<void> {
  const version = await versionOf(node);
  const before = await checkpointed(node);
  await callTool(node.root, 'attrd_updater -n colour -U red');
  assert.match(await xmlOf(node), /name="colour" value="red"/);
  assert.deepEqual(await versionOf(node), version, 'nor has it a version');
  assert.deepEqual(stored(node, 'cib.xml'), before);
}

async function configurationChange(node: OneNode): Promise<void> {
  const [admin = 0, epoch = 0] = await versionOf(node);
  const before = await checkpointed(node);
  await node.configure('kept', primitive('kept', {}, { meta: { 'target-role': 'Stopped' } }));
  const after = await checkpointed(node);
  assert.match(after.text, new RegExp(`<cib [^>]*epoch="${epoch + 1}" [^>]*num_updates="0"`));
  assert.match(after.text, /<primitive id="kept"/);
  assert.notEqual(after.inode, before.inode, 'another file took its place');
  assert.deepEqual(stored(node, 'cib.last.xml'), before, 'the one before is kept');
  assert.equal((await versionOf(node))[0], admin);
}

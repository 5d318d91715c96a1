/** Stopped nodes whose files are in temporary directories, and which run the steps of a renumbering. */
import assert from 'node:assert/strict';
import { mkdirSync, writeFileSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import type { Test } from 'tap';
import { fail, ok } from '@holdfast/base';
import { decodeCibFile, encodeCibFile } from '@holdfast/cib';
import { runNodeStep, type StepRequest } from '#src/commands/cluster/renumber/node-steps.js';
import type { RecipeNode } from '#src/change/nodes.js';
import { THIS_HOST } from '#src/host/cluster-hosts.js';
import { type InProcess, shellFor } from './crm.js';
import { temporaryRoot } from './joining.js';

export type Files = Readonly<Record<string, string>>;

export const SUBNET = '192.0.2.0/24=198.51.100.0/24';
export const CIB = 'var/lib/holdfast/cib.xml';
export const RESUME = 'var/lib/holdfast/resume.json';
export const CONF = 'etc/holdfast/corosync.conf';
const NODES = [1, 2].map((n) => `node {\nname: n${n}\nnodeid: ${n}\nring0_addr: 192.0.2.${n}\n}\n`);
export const CONF_TEXT = `totem {\nversion: 2\ncluster_name: shop\n}\nnodelist {\n${NODES.join('')}}
quorum {\nprovider: corosync_votequorum\ntwo_node: 1\n}\n`;

export function cibText(epoch: number, type = 'postgres'): string {
  const file = decodeCibFile(`<cib epoch="${epoch}"><configuration><resources>
    <primitive id="db" class="ocf" provider="holdfast" type="${type}"><instance_attributes id="a">
      <nvpair id="b" name="pgdata" value="/data"/>
      <nvpair id="c" name="addresses" value="n1:192.0.2.1"/>
      <nvpair id="d" name="password" value="192.0.2.9"/>
    </instance_attributes></primitive></resources></configuration></cib>`);
  assert(file.ok);
  return encodeCibFile({ ...file.value, term: 7 });
}

export function nodeRoot(t: Test, others: Files = {}): string {
  const root = temporaryRoot(t);
  const files: Files = {
    [CONF]: CONF_TEXT,
    [CIB]: cibText(4),
    [RESUME]: '{}',
    'data/postgresql.conf': "hba_file = '/rules'",
    rules: '# é\nhost all all 192.0.2.1/32 md5',
    ...others,
  };
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(join(root, path)), { recursive: true });
    writeFileSync(join(root, path), text, { mode: 0o640, encoding: 'latin1' });
  }
  return root;
}

export function shellAt(root: string): Promise<InProcess> {
  return shellFor({ path: join(root, 'absent.sock') }, false, root, {
    readFile: (path) => readFile(path, 'utf8'),
  });
}

export function nodeAt(name: string, root: string, lostStep = ''): RecipeNode {
  const run: RecipeNode['access']['run'] = async (_command, options) => {
    assert(typeof options?.input === 'string');
    const request = JSON.parse(options.input) as StepRequest;
    if (request.step === lostStep) return fail('the connection was lost');
    const answer = await runNodeStep((await shellAt(root)).place.shell, request);
    return ok({ code: 0, stdout: Buffer.from(JSON.stringify(answer)), stderr: '' });
  };
  return { name, address: '', isLocal: false, access: { ...THIS_HOST, run } };
}

/** Tests that a real daemon rolls back an interrupted copy of files before it starts a resource, without its peer. */
import { join } from 'node:path';
import { sha256 } from '@holdfast/base';
import { eventuallyValue } from '@holdfast/base/test/eventually.js';
import { clusterFor } from '@holdfast/harness/cluster.js';
import { waitForMembers } from '@holdfast/harness/membership.js';
import type { TestNode } from '@holdfast/harness/node.js';
import t from 'tap';
import { ocfScript } from './support/pair.ts';

const BACKUP = 'var/backups/holdfast/1';
const JOURNAL = 'var/backups/holdfast/.unfinished';

/** Leaves what a copy does if it is killed between the key and the certificate. */
function interruptCopy(node: TestNode): void {
  const changes = ['key', 'certificate'].map((name) => {
    const path = node.write(`etc/app/${name}`, `${name === 'key' ? 'new' : 'old'} ${name}\n`);
    node.write(join(BACKUP, path), `old ${name}\n`);
    return { path, new: `f${sha256(`new ${name}\n`)}`, old: `f${sha256(`old ${name}\n`)}` };
  });
  node.write(JOURNAL, JSON.stringify({ backup: join(node.root, BACKUP), changes }));
}

void t.test('no resource starts with the files of half a copy', async (t) => {
  const cluster = clusterFor(t, { names: ['haone'] });
  const node = cluster.node('haone');
  const start = `cd ${node.root}; cat etc/app/key etc/app/certificate >$OCF_RESOURCE_INSTANCE.new; mv $OCF_RESOURCE_INSTANCE.new $OCF_RESOURCE_INSTANCE.seen`;
  cluster.install('usr/lib/ocf/resource.d/t/app', ocfScript({ start }));
  const seenBy = async (id: string): Promise<string> => {
    const lines = `property stonith-enabled=false\nprimitive ${id} ocf:t:app\n`;
    t.match(await node.crm('--force configure', lines), { code: 0 });
    return eventuallyValue(`${id} starts`, () => node.read(`${id}.seen`), Boolean);
  };
  const untilLogged = (text: string): Promise<string> =>
    eventuallyValue(
      `the log has "${text}"`,
      () => node.log(),
      (log) => log.includes(text),
    );

  interruptCopy(node);
  cluster.writeConf();
  node.start();
  await waitForMembers(node, cluster.names);
  t.equal(await seenBy('booted'), 'old key\nold certificate\n', 'after a power loss');
  await untilLogged('"event":"copy-rolled-back"');

  interruptCopy(node);
  t.equal(await seenBy('running'), 'old key\nold certificate\n', 'after a kill of the copy');
  t.equal(node.read(JOURNAL), '');

  interruptCopy(node);
  node.write(JOURNAL, '{');
  t.equal(await seenBy('failed'), 'new key\nold certificate\n', 'a failure prevents no start');
  t.match(await untilLogged('"event":"copy-not-rolled-back"'), '.unfinished is damaged');
});

/** Tests what `cluster encrypt` does before it restarts the daemons. The upgrade's acceptance test covers the restart. */
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { formatXml } from '@holdfast/cib';
import { newFinding } from '@holdfast/findings';
import t, { type Test } from 'tap';
import { CONF, NAMES, type NodesBench, nodesBench } from '../../support/several-nodes.ts';

async function unencrypted(t: Test, members = NAMES): Promise<NodesBench & { key: string }> {
  const bench = await nodesBench(t);
  const { daemon, path } = bench;
  daemon.findings = [newFinding('unencrypted', 'unencrypted')];
  daemon.status = { ...daemon.status, ring: { ...daemon.status.ring, members } };
  return { ...bench, key: path.replace('corosync.conf', 'authkey') };
}

void t.test('nothing changes if the ring is encrypted or a node is absent', async (t) => {
  const { shell, daemon, key } = await unencrypted(t, ['haone', 'hatwo']);
  t.equal(await shell.run('cluster encrypt'), 1);
  t.match(shell.said.err, 'all nodes must be online; start hathree');
  daemon.findings = [];
  t.equal(await shell.run('cluster encrypt'), 0);
  t.notOk(existsSync(key));
});

void t.test('no corosync.conf changes if one of them differs', async (t) => {
  const { shell, at, path, ran } = await unencrypted(t);
  writeFileSync(at('hatwo', path), `${CONF}# other\n`);
  t.equal(await shell.run('cluster encrypt'), 1);
  t.match(shell.said.err, /hatwo: .* differs from the local copy/);
  t.same([shell.files.get(path), readFileSync(at('hathree', path), 'utf8')], [CONF, CONF]);
  t.same(ran, []);
});

void t.test('no daemon starts encrypted while another has not stopped', async (t) => {
  const { shell, daemon, at, path, key, ran, ends } = await unencrypted(t);
  const conf = CONF.replace('version: 2', '$&\n  crypto_cipher: none\n  crypto_hash: none');
  shell.files.set(path, conf);
  for (const name of NAMES) writeFileSync(at(name, path), conf);
  ends.set('stop', 1);
  t.equal(await shell.run('cluster encrypt'), 1);
  for (const name of ['hatwo', 'hathree']) {
    t.same(readFileSync(at(name, key)), readFileSync(key));
    t.match(readFileSync(at(name, path), 'utf8'), /aes256[^]*sha256[^]*secauth: on/);
  }
  t.notMatch(ran.join(), 'cluster start');
  t.match(formatXml(daemon.cib), /name="maintenance-mode" value="true"/);
  t.match(shell.said.err, 'the cluster stays in maintenance mode');
});

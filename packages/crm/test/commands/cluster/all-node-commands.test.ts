/**
 * Tests commands that act on all nodes. The other nodes are simulated by directories, and their commands run locally.
 */
import { spawnSync } from 'node:child_process';
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { fail } from '@holdfast/base';
import { formatXml, parseXml, setCibClusterProperty, type XmlElement } from '@holdfast/cib';
import { crmOnHost } from '#src/host/cluster-hosts.js';
import type { NodeHealthFacts } from '#src/commands/cluster/health/facts.js';
import { describeNodeRemovalRisks } from '#src/commands/cluster/remove-node.js';
import t from 'tap';
import { crm, shellFor } from '../../support/crm.js';
import { CONF, NAMES, nodesBench, nodesCib } from '../../support/several-nodes.js';
import { fakeDaemon } from '../../support/fake-daemon.js';

void t.test('a command runs on every node, and each output line names its node', async (t) => {
  const { shell } = await nodesBench(t);
  t.equal(await shell.runCommand('cluster', 'run', 'echo "I am $ON_NODE"'), 0);
  t.equal(shell.said.out, 'haone: I am \nhatwo: I am hatwo\nhathree: I am hathree\n');
  t.equal(
    await shell.runCommand('cluster', 'run', '[ "$ON_NODE" = hatwo ]', 'hatwo', 'hathree'),
    1,
  );
  t.match(shell.said.err, 'hathree: exit code 1');
  t.equal(await shell.runCommand('cluster', 'run', 'true', 'hafour'), 1);
  t.match(shell.said.err, 'unknown node hafour; known nodes: haone, hatwo, hathree');
});

void t.test('a file is compared with the other nodes and copied to them', async (t) => {
  const { shell, at, path } = await nodesBench(t);
  writeFileSync(path, CONF.replace('cluster_name: ha', 'cluster_name: other'));
  shell.files.delete(path);
  t.equal(await shell.runCommand('cluster', 'diff', path), 1);
  t.match(
    shell.said.out,
    /--- haone:.*\n\+\+\+ hatwo:.*\n[^]*-  cluster_name: other\n\+  cluster_name: ha\n/,
  );
  t.equal(await shell.runCommand('cluster', 'copy', path), 0);
  t.equal(readFileSync(at('hathree', path), 'utf8'), readFileSync(path, 'utf8'));
  t.equal(await shell.runCommand('cluster', 'diff', path), 0);
});

void t.test('a cluster is renamed on all nodes or on none', async (t) => {
  const { shell, at, path } = await nodesBench(t);
  writeFileSync(at('hatwo', path), `${CONF}\n# other\n`);
  t.equal(await shell.runCommand('cluster', 'rename', 'shop'), 1);
  t.match(shell.said.err, 'differs from the local copy');
  t.notMatch(readFileSync(at('hathree', path), 'utf8'), 'shop');
  writeFileSync(at('hatwo', path), CONF);
  t.equal(await shell.runCommand('cluster', 'rename', 'shop'), 0, shell.said.err);
  for (const node of ['hatwo', 'hathree'])
    t.match(readFileSync(at(node, path), 'utf8'), 'cluster_name: shop');
  t.match(shell.files.get(path), 'cluster_name: shop');
});

void t.test(
  'a removed node is stopped, deleted from all configurations, and loses its key',
  async (t) => {
    const { shell, daemon, at, path, ran } = await nodesBench(t, true);
    const key = path.replace('corosync.conf', 'authkey');
    const watchdog = path.replace('corosync.conf', 'sbd');
    for (const node of NAMES) {
      writeFileSync(at(node, key), 'key');
      writeFileSync(at(node, watchdog), 'SBD_DEVICE="/dev/shared"');
    }
    const state = at('hathree', path.replace('etc/holdfast/corosync.conf', 'var/lib/holdfast'));
    mkdirSync(join(state, 'cib'), { recursive: true });
    writeFileSync(join(state, 'cib/cib.xml'), '<cib/>');
    t.equal(await shell.runCommand('cluster', 'remove', 'HATHREE'), 0, shell.said.err);
    t.strictSame(
      readdirSync(state),
      [],
      'the state directory is emptied but kept, because it may be a mount point',
    );
    t.match(ran[0], /^hathree: --force --root \S+ cluster stop$/);
    t.notOk(existsSync(at('hathree', path)));
    t.notOk(existsSync(at('hathree', key)));
    t.notOk(
      existsSync(at('hathree', watchdog)),
      "the SBD configuration is removed, so that the node no longer uses the cluster's disks",
    );
    t.ok(existsSync(at('hatwo', key)));
    t.ok(existsSync(at('hatwo', watchdog)));
    t.notMatch(readFileSync(at('hatwo', path), 'utf8'), 'hathree');
    t.match(readFileSync(at('hatwo', path), 'utf8'), 'two_node: 1', 'two nodes remain');
    t.equal(readFileSync(at('hatwo', path), 'utf8'), shell.files.get(path));
    const cib = formatXml(daemon.cib);
    t.notMatch(cib, 'uname="hathree"');
    t.notMatch(cib, 'rsc_location');
    t.ok(daemon.asked.some(({ method }) => method === 'corosync.reload'));
    t.ok(existsSync(at('hatwo', path)));
  },
);

void t.test('a removal that would leave two nodes without fencing is refused', async (t) => {
  const { shell, ran } = await nodesBench(t, false, false);
  t.equal(await shell.runCommand('cluster', 'remove', 'hathree'), 107);
  t.match(shell.said.err, 'two nodes would remain with fencing disabled');
  t.strictSame(ran, []);
  t.strictSame(describeNodeRemovalRisks(nodesCib(true), 'hathree'), []);
});

void t.test(
  'a warning is printed if a setting has no effect on the two remaining nodes',
  async (t) => {
    const { shell, daemon } = await nodesBench(t, true);
    daemon.cib = setCibClusterProperty(daemon.cib, 'priority-fencing-delay', '15s');
    t.equal(await shell.runCommand('cluster', 'remove', 'hathree'), 0, shell.said.err);
    t.match(shell.said.err, /no resource has a priority/);
  },
);

void t.test('an unreachable node is removed only if it is known to be off', async (t) => {
  const { daemon, path } = await nodesBench(t);
  const shell = await shellFor(daemon, true, dirname(dirname(dirname(path))), {
    connect: () => Promise.resolve(fail('no route')),
    host: () => Promise.resolve({ hostname: 'haone', addresses: [], resolved: new Map() }),
  });
  shell.files.set(path, CONF);
  daemon.cib = cibWithState(daemon.cib, 'online');
  t.equal(await shell.runCommand('cluster', 'remove', 'hathree'), 107);
  t.match(shell.said.err, 'hathree is still a member and could not be stopped (no route)');
  t.equal(shell.files.get(path), CONF);
  const capitals = parseXml(formatXml(daemon.cib).replaceAll('"hathree"', '"HATHREE"'));
  if (capitals.ok) daemon.cib = capitals.value;
  t.equal(
    await shell.runCommand('cluster', 'remove', 'hathree'),
    107,
    'the node name is uppercase in the CIB',
  );
  t.equal(shell.files.get(path), CONF);
});

void t.test("a removed node's files are deleted, and any that remain are reported", async (t) => {
  const { shell, at, path, ends, daemon } = await nodesBench(t, true);
  const key = path.replace('corosync.conf', 'keys/cluster');
  const conf = CONF.replace(
    'cluster_name: ha',
    `cluster_name: ha\n  secauth: on\n  keyfile: ${key}`,
  );
  shell.files.set(path, conf);
  for (const node of NAMES) {
    mkdirSync(dirname(at(node, key)), { recursive: true });
    writeFileSync(at(node, key), 'key');
  }
  const inherited = ['corosync.conf', 'authkey'].map((name) =>
    at('hathree', path.replace('holdfast/corosync.conf', `corosync/${name}`)),
  );
  for (const file of inherited) {
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, conf);
  }
  t.equal(await shell.runCommand('cluster', 'remove', 'hathree'), 0, shell.said.err);
  t.notOk(existsSync(at('hathree', key)), 'a key at a custom path is also deleted');
  t.notOk(
    inherited.some((file) => existsSync(file)),
    'unused files in the Corosync directory are also deleted',
  );
  t.ok(existsSync(at('hatwo', key)));

  ends.set('rm', 1);
  shell.files.set(path, conf);
  t.equal(await shell.runCommand('cluster', 'remove', 'hathree'), 0);
  t.match(
    shell.said.err,
    `WARNING: hathree has left the cluster but still has the cluster key (it went wrong): delete ${path},`,
  );
  t.notMatch(
    formatXml(daemon.cib),
    'uname="hathree"',
    'the node is removed from the cluster anyway',
  );
});

void t.test(
  'a node is not removed if its services may be running or the others would lose quorum',
  async (t) => {
    const { shell, path, ends, daemon } = await nodesBench(t, true);
    daemon.status = { ...daemon.status, ring: { ...daemon.status.ring, members: NAMES } };
    ends.set('stop', 102);
    daemon.cib = cibWithState(daemon.cib, 'online');
    t.equal(await shell.runCommand('cluster', 'remove', 'hathree'), 107);
    t.match(shell.said.err, 'its daemon is not responding, and its resources may still be running');
    t.equal(shell.files.get(path), CONF);

    const careful = await nodesBench(t);
    t.equal(await careful.shell.runCommand('cluster', 'remove', 'hatwo'), 107);
    t.match(careful.shell.said.err, 'hathree is offline: if hatwo also leaves');
    t.strictSame(careful.ran, []);
  },
);

function cibWithState(cib: XmlElement, crmd: string): XmlElement {
  const state = `<node_state id="3" uname="hathree" in_ccm="true" crmd="${crmd}" join="member" expected="member"/>`;
  const parsed = parseXml(formatXml(cib).replace(/<status\/>/, `<status>${state}</status>`));
  return parsed.ok ? parsed.value : cib;
}

void t.test("health --local --json prints this node's facts", async (t) => {
  const { shell } = await nodesBench(t);
  await shell.runCommand('cluster', 'health', '--local', '--json');
  const { nodes } = JSON.parse(shell.said.out) as { readonly nodes: readonly NodeHealthFacts[] };
  t.equal(nodes[0]?.node, 'haone');
  t.ok(nodes[0]?.digests['nodelist']);
});

void t.test('a command that sends concurrent requests exits', async (t) => {
  const daemon = await fakeDaemon(t);
  const { out } = await crm(daemon, ['cluster', 'health', '--local', '--json']);
  t.match(out, '"members"');
});

void t.test('wait_for_startup waits until the node has joined its cluster', async (t) => {
  const { shell, daemon } = await nodesBench(t);
  t.equal(await shell.runCommand('cluster', 'wait_for_startup'), 0);
  daemon.status = { ...daemon.status, controller: 'joining' };
  t.equal(await shell.runCommand('cluster', 'wait_for_startup', '300ms'), 124);
  t.match(shell.said.err, 'has not joined its cluster yet: it is joining');
});

void t.test(
  'on a remote host, holdfast-crm is preferred to crm, and /usr/sbin is searched too',
  (t) => {
    const bin = mkdtempSync(join(tmpdir(), 'holdfast-bin-'));
    t.teardown(() => {
      rmSync(bin, { recursive: true });
    });
    for (const name of ['crm', 'holdfast-crm'])
      writeFileSync(join(bin, name), '#!/bin/sh\necho "${0##*/} $* $PATH"\n', { mode: 0o755 });
    const path = `${bin}:/usr/bin:/bin`;
    const [file = '', ...words] = crmOnHost(['node', "it's"]);
    const { stdout } = spawnSync(file, words, { env: { PATH: path } });
    t.equal(stdout.toString(), `holdfast-crm node it's ${path}:/usr/sbin:/sbin\n`);
    t.end();
  },
);

/** Tests the less common commands and arguments of crmsh's manual. */
import { writeFileSync } from 'node:fs';
import { emptyCib } from '@holdfast/cib';
import t from 'tap';
import { shellFor } from '../support/crm.js';
import { fakeDaemon, withNodes } from '../support/fake-daemon.js';
import { nodesBench } from '../support/several-nodes.js';

void t.test('each command prints what the manual describes', async (t) => {
  const shell = await shellFor(await fakeDaemon(t, withNodes(emptyCib(), 'haone', 'hatwo')));
  const output = async (line: string): Promise<string> => {
    shell.said.out = '';
    t.equal(await shell.runCommand(...line.split(' ')), 0, `${line} ${shell.said.err}`);
    return shell.said.out.replaceAll(' \\\n\t', ' ');
  };
  await output('configure primitive web1 ocf:heartbeat:Dummy params state=/run/web');
  await output('configure primitive web2 ocf:heartbeat:apache params port=80');
  for (const [change, query, expected] of [
    ['', 'configure show web?', /^primitive web1 .*\nprimitive web2 .*\n$/],
    ['', 'configure show related:Dummy', /^primitive web1 .*\n$/],
    ['', 'configure show related:ocf:heartbeat:apache', /^primitive web2 .*\n$/],
    ['', 'configure show web1 obscure:st*', /state="?\*+"?\n$/],
    ['', 'ra info cluster', /^no-quorum-policy \(.*freeze.*\[stop\]\)/m],
    ['', 'ra info stonithd', /^pcmk_host_map /m],
    ['node standby --all', 'configure show type:node', /standby=on\n.*standby=on\n$/],
    ['node online hatwo', 'configure show type:node', /standby=on\n.*standby=off\n$/],
    ['node standby haone hatwo forever', 'configure show hatwo', /standby=on/],
    ['node maintenance hatwo on', 'configure show hatwo', /maintenance=true/],
    ['node maintenance hatwo off', 'configure show hatwo', /maintenance=false/],
  ] as const) {
    if (change !== '') await output(change);
    t.match(await output(query), expected, change || query);
  }
  t.equal(await shell.runCommand('node', 'standby', '--all', 'haone'), 64);
  t.equal(await shell.runCommand('node', 'online', 'haone', 'hafour'), 105);
  t.match(await output('configure show haone'), /standby=on/, 'no node is changed after an error');
  t.equal(await shell.runCommand('configure', 'validate-all', 'haone'), 1);
  t.match(await output('configure validate-all web2'), /parameters/);
});

void t.test('--checksum compares digests', async (t) => {
  const { shell, at, path } = await nodesBench(t);
  t.equal(await shell.runCommand('corosync', 'diff', '--checksum'), 0);
  t.match(shell.said.out, /^haone: ([\da-f]{64})\nhatwo: \1\nhathree: \1\n$/);
  writeFileSync(at('hathree', path), '');
  t.equal(await shell.runCommand('cluster', 'diff', path, '--checksum', 'hatwo'), 0);
  t.equal(await shell.runCommand('cluster', 'diff', path, '--checksum'), 1);
});

void t.test('a service command runs on the named nodes', async (t) => {
  const { shell, ran, ends } = await nodesBench(t);
  t.equal(await shell.runCommand('cluster', 'restart', 'hatwo'), 0);
  t.match(ran, [/^hatwo: .* cluster stop$/, /^hatwo: .* cluster start$/]);
  ends.set('stop', 1);
  t.equal(await shell.runCommand('cluster', 'restart', 'hathree'), 1);
  t.match(ran.at(-1), /^hathree: .* cluster stop$/, 'a node that has not stopped is not started');
  t.notMatch(shell.said.err, /will fence/);
  t.equal(await shell.runCommand('cluster', 'start', '--all', 'hatwo'), 64);
  t.equal(await shell.runCommand('cluster', 'remove', '-y', '-c', 'hatwo', 'hathree'), 64);
});

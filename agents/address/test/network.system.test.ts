/**
 * Tests the agent against the real kernel and neighbor cache, using two network namespaces connected by a veth pair.
 */
import { spawnSync } from 'node:child_process';
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { missing } from '@holdfast/base/test/needs.js';
import t from 'tap';

const MAIN = fileURLToPath(new URL('../dist/main.js', import.meta.url));
const HOSTS = ['a', 'b'] as const;
type HostName = (typeof HOSTS)[number];

const skip = missing({ root: true, packages: ['iproute2'] });

function spaceOf(host: HostName): string {
  return `hf-address-${process.pid}-${host}`;
}

function ip(...words: readonly string[]): string {
  const { status, stdout, stderr } = spawnSync('ip', words, { encoding: 'utf8' });
  if (status !== 0) throw new Error(`ip ${words.join(' ')}: ${stderr.trim()}`);
  return stdout;
}

function connectHosts(): void {
  for (const host of HOSTS) ip('netns', 'add', spaceOf(host));
  const cable = ['link', 'add', 'eth0', 'netns', spaceOf('a'), 'type', 'veth'];
  ip(...cable, 'peer', 'name', 'eth0', 'netns', spaceOf('b'));
  for (const [index, host] of HOSTS.entries()) {
    const on = ['-n', spaceOf(host)];
    ip(...on, 'link', 'set', 'eth0', 'up');
    ip(...on, 'address', 'add', `10.77.0.${index + 1}/24`, 'dev', 'eth0');
    ip(...on, 'address', 'add', `fd77::${index + 1}/64`, 'dev', 'eth0', 'nodad');
  }
}

void t.test('an address moves between hosts and is active on only one at a time', { skip }, (t) => {
  const directory = t.testdir();
  t.teardown(() => {
    for (const host of HOSTS) spawnSync('ip', ['netns', 'del', spaceOf(host)]);
  });
  connectHosts();
  const ask = (host: HostName, task: string, address: string): object => {
    const state = join(directory, host);
    mkdirSync(state, { recursive: true });
    const env = { ...process.env, HA_RSCTMP: state, OCF_RESKEY_ip: address };
    const words = ['netns', 'exec', spaceOf(host), process.execPath, MAIN, task];
    const { status, stderr } = spawnSync('ip', words, { env, encoding: 'utf8' });
    return { code: status, said: stderr };
  };
  /** Returns the host's neighbor cache entry for the address. */
  const neighbour = (host: HostName, address: string): string =>
    ip('-n', spaceOf(host), 'neigh', 'show', address);
  for (const address of ['10.77.0.9', 'fd77::9']) {
    t.match(ask('a', 'monitor', address), { code: 7 }, address);
    t.match(ask('a', 'start', address), { code: 0, said: '' });
    t.match(ask('a', 'start', address), { code: 0, said: '' });
    t.match(ask('a', 'monitor', address), { code: 0 });
    t.match(ask('b', 'start', address), { code: 1, said: /is in use by/ });
    t.match(ask('b', 'monitor', address), { code: 7 });
    t.match(ask('a', 'stop', address), { code: 0, said: '' });
    t.match(ask('a', 'monitor', address), { code: 7 });
    // The neighbor keeps a stale MAC address until it receives the announcement.
    const wrong = ['lladdr', '02:00:00:00:00:01', 'dev', 'eth0', 'nud', 'stale'];
    ip('-n', spaceOf('a'), 'neigh', 'replace', address, ...wrong);
    t.match(ask('b', 'start', address), { code: 0, said: '' });
    t.notMatch(neighbour('a', address), '02:00:00:00:00:01');
    t.match(ask('b', 'stop', address), { code: 0 });
  }
  t.end();
});

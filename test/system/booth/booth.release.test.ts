/**
 * Two sites of two nodes each and an arbitrator, in network namespaces, under Debian's `boothd`.
 *
 * The hosts have no IPv6 addresses. Debian 12's Booth hangs while it lists them, because current kernels send the end
 * of that list in the same netlink datagram as its entries.
 */
import { type ChildProcess, execFileSync, spawn } from 'node:child_process';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { eventuallyValue } from '@holdfast/base/test/eventually.js';
import { missing, PEERS } from '@holdfast/base/test/needs.js';
import { runProgram } from '@holdfast/base/test/run-program.js';
import { clusterFor, type TestCluster } from '@holdfast/harness/cluster.js';
import { waitForMembers } from '@holdfast/harness/membership.js';
import {
  createNamespaceHosts,
  missingPacketFilter,
  type NamespaceHosts,
} from '@holdfast/harness/namespaces.js';
import { stopProcess } from '@holdfast/harness/processes.js';
import t, { type Test } from 'tap';

const BOOTHD = join(PEERS, 'usr/sbin/boothd');
const BOOTH = join(PEERS, 'usr/sbin/booth');
const LIBEXEC = join(PEERS, '../libexec');
/** The hosts that run `boothd`. Each site also has the host with the next number. */
const HOSTS = { east: 1, west: 3, arbitrator: 5 } as const;
const WAIT = { timeoutMs: 120_000, intervalMs: 500 };

const CONFIGURATION = `configure
property stonith-enabled=false
primitive db ocf:test:journal op monitor interval=5s
rsc_ticket db-needs-shop shop: db loss-policy=stop
commit
`;

/** An agent that appends to a journal before it starts and after it has stopped. */
function journalAgent(site: string, journal: string): string {
  return `state="$(dirname "$0")/running"
case $1 in
start) echo "${site} starts" >>${journal}; touch "$state" ;;
stop) [ ! -e "$state" ] || { sleep 1; rm "$state"; echo "${site} stopped" >>${journal}; } ;;
monitor) [ -e "$state" ] || exit 7 ;;
meta-data) echo '<resource-agent name="journal"><parameters/><actions/></resource-agent>' ;;
esac`;
}

function siteCluster(test: Test, hosts: NamespaceHosts, site: 'east' | 'west'): TestCluster {
  const offset = HOSTS[site] - 1;
  return clusterFor(test, {
    names: [`${site}1`, `${site}2`],
    hosts: {
      ...hosts,
      addressOf: (node, link) => hosts.addressOf(node + offset, link),
      enter: (node) => hosts.enter(node + offset),
      close: () => undefined,
    },
  });
}

function boothConf(hosts: NamespaceHosts): string {
  return `site="${hosts.addressOf(HOSTS.east, 0)}"
site="${hosts.addressOf(HOSTS.west, 0)}"
arbitrator="${hosts.addressOf(HOSTS.arbitrator, 0)}"
ticket="shop"
  expire=20
  acquire-after=10
  timeout=1
  retries=5
`;
}

/** Drops all traffic between the eastern site and the other hosts, or restores it. */
function cutEast(hosts: NamespaceHosts, isCut: boolean): void {
  for (const [receivers, senders] of [
    [
      [1, 2],
      [3, 4, 5],
    ],
    [
      [3, 4, 5],
      [1, 2],
    ],
  ] as const) {
    const rules = senders.map((host) => `ip saddr ${hosts.addressOf(host, 0)} drop`);
    for (const host of receivers) hosts.filter(host, isCut ? rules : []);
  }
}

function disableIpv6(hosts: NamespaceHosts): void {
  for (const host of Object.values(HOSTS)) {
    const [program = '', ...words] = hosts.enter(host);
    execFileSync(program, [
      ...words,
      'sh',
      '-c',
      'echo 1 >/proc/sys/net/ipv6/conf/all/disable_ipv6',
    ]);
  }
}

async function startSites(test: Test) {
  const hosts = createNamespaceHosts(5, 1);
  const daemons: ChildProcess[] = [];
  test.teardown(async () => {
    await Promise.all(daemons.map((daemon) => stopProcess(daemon, 'SIGKILL')));
    hosts.close();
  });
  disableIpv6(hosts);
  const sites = { east: siteCluster(test, hosts, 'east'), west: siteCluster(test, hosts, 'west') };
  const directory = join(sites.east.directory, 'booth');
  const [conf, journal] = [join(directory, 'booth.conf'), join(directory, 'journal')];
  mkdirSync(directory);
  writeFileSync(conf, boothConf(hosts));
  writeFileSync(journal, '');
  for (const [site, cluster] of Object.entries(sites)) {
    cluster.install('usr/lib/ocf/resource.d/test/journal', journalAgent(site, journal));
    await cluster.start({ clusterName: site, tokenMs: 5000 });
    test.match(await cluster.node(`${site}1`).crm('', CONFIGURATION), { code: 0 });
  }
  let log = '';
  const environment = (name: string): NodeJS.ProcessEnv => ({
    PATH: `${LIBEXEC}:/usr/bin:/bin`,
    HOLDFAST_ROOT: join(sites[name === 'west' ? 'west' : 'east'].directory, `${name}1`),
  });
  const startBooth = (name: keyof typeof HOSTS): void => {
    const host = HOSTS[name];
    const lock = join(directory, `${name}.pid`);
    const own = [BOOTHD, 'daemon', '-S', '-c', conf, '-l', lock];
    const [program = '', ...words] = [...hosts.enter(host), ...own];
    const env = environment(name);
    const daemon = spawn(program, words, { env, stdio: ['ignore', 'ignore', 'pipe'] });
    daemon.stderr.on('data', (text: Buffer) => (log += `${name}: ${text.toString()}`));
    daemons.push(daemon);
  };
  const lines = (): readonly string[] => readFileSync(journal, 'utf8').split('\n').slice(0, -1);
  const waitOptions = { ...WAIT, describe: () => log.replace(/.* debug: .*\n/g, '').slice(-6000) };
  return {
    ...{ hosts, sites, lines, waitOptions },
    startBooth,
    booth: (site: 'east' | 'west', ...words: readonly string[]) =>
      runProgram([
        ...hosts.enter(HOSTS[site]),
        BOOTH,
        words[0] ?? '',
        '-c',
        conf,
        ...words.slice(1),
      ]),
    journalOf: (count: number) =>
      eventuallyValue(
        `${count} journal lines`,
        lines,
        ({ length }) => length >= count,
        waitOptions,
      ),
  };
}

const skip =
  missing({ root: true, packages: ['booth', 'pacemaker-common'] }) ||
  (missingPacketFilter() ?? false);

void t.test('Booth moves a service to the other site', { skip, timeout: 900_000 }, async (t) => {
  const { hosts, sites, lines, waitOptions, startBooth, booth, journalOf } = await startSites(t);
  const show = async (site: 'east' | 'west'): Promise<string> =>
    (await sites[site].node(`${site}2`).crm('site ticket show shop')).out;
  t.match((await sites.east.node('east2').crm('explain db')).out, /ticket shop is not granted/);
  t.same(lines(), [], 'the service does not start without the ticket');

  const untilListed = (site: 'east' | 'west', text: string) =>
    eventuallyValue(
      `booth list shows ${text}`,
      () => booth(site, 'list'),
      ({ out }) => out.includes(text),
      waitOptions,
    );
  for (const name of ['arbitrator', 'west', 'east'] as const) startBooth(name);
  for (const site of ['west', 'east'] as const) await untilListed(site, 'leader: NONE');
  t.match(await booth('east', 'grant', '-w', 'shop'), { code: 0 });
  t.same(await journalOf(1), ['east starts']);
  t.match((await sites.east.node('east2').crm('status')).out, /Tickets:\n +\* shop: granted/);
  t.equal(await show('west'), 'ticket shop is revoked\n');

  cutEast(hosts, true);
  const takeover = ['east starts', 'east stopped', 'west starts'];
  t.same(await journalOf(3), takeover, 'the service stops before the other site starts it');

  cutEast(hosts, false);
  await untilListed('east', `leader: ${hosts.addressOf(HOSTS.west, 0)}`);
  t.same([await show('east'), lines()], ['ticket shop is revoked\n', takeover]);

  for (const node of sites.west.nodes) await node.crm('cluster stop');
  for (const node of sites.west.nodes) await node.stop();
  for (const node of sites.west.nodes) node.start();
  await waitForMembers(sites.west.node('west1'), sites.west.names);
  await eventuallyValue(
    'Booth renews the grant',
    () => show('west'),
    (text) => text.includes('granted'),
    waitOptions,
  );
  const isRunning = (all: readonly string[]): boolean => all.at(-1) === 'west starts';
  const all = await eventuallyValue('the service runs again', lines, isRunning, waitOptions);
  t.same(
    all.slice(3).filter((line) => line.startsWith('east')),
    [],
    'the service has stayed in the west',
  );

  t.match(await booth('west', 'revoke', '-w', 'shop'), { code: 0 });
  t.equal((await journalOf(all.length + 1)).at(-1), 'west stopped');
  t.equal(await show('west'), 'ticket shop is revoked\n');
});

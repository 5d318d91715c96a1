/**
 * Uses every fence agent in a running cluster with correct and incorrect values for each of its secrets. Then
 * searches everything that other users can see for those secrets: processes, logs, histories and responses.
 */
import assert from 'node:assert/strict';
import { readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { programPath } from '@holdfast/base/test/programs.js';
import { bench, type Bench } from '@holdfast/lab/test/bench.js';
import { type Pair, withPair } from './pair.ts';

/** Each secret is distinctive, so that any occurrence can be found by a text search. */
const SECRETS = {
  bmc: 'Zq1-bmc-password',
  kg: 'Zq2-group-key',
  community: 'Zq3-community',
  auth: 'Zq4-auth-password',
  priv: 'Zq5-priv-password',
  console: 'Zq6-console',
  loud: 'Zq7-told-to-a-loud-agent',
  wrong: 'Zq8-wrong-everywhere',
} as const;
const HEX_KG = Buffer.from(SECRETS.kg).toString('hex');

/** A third-party agent that prints all its input and runs long enough to be seen in the process list. */
const LOUD = `
[ "$1" != "" ] && exit 1
given=$(cat)
case "$given" in *action=metadata*) echo '<resource-agent name="fence_loud"/>'; exit 0 ;; esac
echo "given: $given"; echo "I was told $given" >&2
sleep 0.3
exit 1`;

const FEEDS = ['haone', 'hatwo'];

function lab(): Promise<Bench> {
  const user = { name: 'fencer', access: 'write' };
  const auth = { protocol: 'sha', password: SECRETS.auth };
  const priv = { protocol: 'aes', password: SECRETS.priv };
  const bmc = { name: 'admin', password: SECRETS.bmc, privilege: 'administrator' };
  return bench(
    [{ name: 'haone' }, { name: 'hatwo' }],
    [
      {
        ...{ name: 'bmc', kind: 'bmc', port: 6230, machine: 'hatwo', users: [bmc], kg: SECRETS.kg },
        // Each failed login occupies a session until it expires.
        sessions: 64,
      },
      { name: 'redfish', kind: 'redfish', port: 4430, machine: 'hatwo' },
      {
        ...{ name: 'pdu', kind: 'snmp', port: 1161, feeds: FEEDS },
        ...{ writeCommunity: SECRETS.community, users: [{ ...user, auth, priv }] },
      },
      {
        ...{ name: 'con', kind: 'console', port: 2222, feeds: FEEDS },
        users: [{ name: 'apc', password: SECRETS.console }],
      },
    ],
  );
}

/**
 * Returns a script that configures one device per line. The node has two power supplies. The PDU and the BMC that work
 * come last, so that the others are tried first. The BMC is needed if the wrong password has locked the console.
 */
function devices({ address }: Bench): string {
  const quick = 'pcmk_off_retries=1 pcmk_host_map=hatwo:2 power_timeout=1s';
  const bmc = `ip=${address} ipport=6230 username=admin login_timeout=1s ipmi_repeat=200ms`;
  const pdu = `ip=${address} ipport=1161 snmp_timeout=300ms snmp_retries=0`;
  const console = `ip=${address} ipport=2222 username=apc`;
  const redfish = `ip=${address} ipport=4430 username=admin ssl_insecure=true`;
  const v3 = 'snmp_version=3 username=fencer';
  const { wrong } = SECRETS;
  const rows: readonly [string, string][] = [
    ['fence_loud', `password=${SECRETS.loud} community=${SECRETS.loud}`],
    ['fence-ipmi', `${bmc} password=${wrong} kg=${SECRETS.kg}`],
    ['fence-ipmi', `${bmc} password=${SECRETS.bmc} kg=${wrong}`],
    ['fence_holdfast_ipmi', `${bmc} password=${wrong} hexadecimal_kg=${HEX_KG}`],
    ['fence-pdu', `${pdu} community=${wrong}`],
    ['fence-pdu', `${pdu} ${v3} password=${wrong} snmp_priv_passwd=${SECRETS.priv}`],
    ['fence-pdu', `${pdu} ${v3} password=${SECRETS.auth} snmp_priv_passwd=${wrong}`],
    ['fence_holdfast_pdu', `${pdu} community=${wrong}`],
    ['fence_holdfast_console', `${console} password=${SECRETS.console} power_timeout=0`],
    ['fence-console', `${console} password=${wrong}`],
    ['fence-redfish', `${redfish} password=${wrong}`],
    ['fence-pdu', `${pdu} community=${SECRETS.community} power_timeout=0`],
    ['fence-ipmi', `${bmc} password=${SECRETS.bmc} hexadecimal_kg=${HEX_KG}`],
  ];
  const lines = rows.map(
    ([agent, given], at) =>
      `primitive d${String(at).padStart(2, '0')} stonith:${agent} params ${quick} ${given}`,
  );
  return [...lines, 'commit', 'show', 'show xml', 'verify', 'quit', ''].join('\n');
}

/** Typical operator commands. */
const COMMANDS = [
  ...['status', 'status --json', 'fence status', 'fence history', 'fence race', 'verify'],
  ...['fence drill hatwo', 'fence off hatwo', 'fence history', 'status', 'explain d01'],
  ...['resource status d01', 'configure show d03', 'resource param d04 show community'],
];
/** A rejected command aborts a script, so these commands run separately. */
const ONE_BY_ONE = [
  `configure primitive x stonith:fence-pdu params ip=x comunity=${SECRETS.wrong}`,
  `configure primitive y stonith:fence-ipmi params ip=x kg=${SECRETS.wrong.repeat(3)}`,
];

export async function secretsStaySecret(): Promise<void> {
  const made = await lab();
  const watch = watchProcesses();
  try {
    await withPair(
      async (pair) => {
        const configured = await pair.crm('configure', devices(made));
        assert.ok(/exit code 0$/.test(configured), configured.slice(-600));
        const said = [configured, await pair.crm('', `${COMMANDS.join('\n')}\n`)];
        for (const words of ONE_BY_ONE) said.push(await pair.crm(words));
        assert.match(
          said.join('\n'),
          /hatwo confirmed off in/,
          'the working devices have fenced it',
        );
        for (const text of said) clean(text, 'crm');
        await answers(pair);
        files(pair.folder);
      },
      { fence_loud: LOUD },
    );
    const seen = watch.stop();
    assert.deepEqual(seen.leaks, []);
    assert.ok(seen.isLoudSeen, 'agents were seen at work');
  } finally {
    watch.stop();
    await made.close();
  }
}

function clean(text: string, where: string): void {
  for (const secret of [...Object.values(SECRETS), HEX_KG]) {
    const at = text.indexOf(secret);
    if (at >= 0)
      assert.fail(`${where} shows ${secret}: …${text.slice(Math.max(0, at - 200), at + 60)}`);
  }
}

async function answers({ clients: [client] }: Pair): Promise<void> {
  const all = await Promise.all([
    client.call('cluster.status', {}),
    client.call('fence.status', {}),
    client.call('fence.history', {}),
    client.call('fence.race', {}),
    client.call('cib.query', { section: 'status' }),
    client.call('explain', { subject: 'd01' }),
  ]);
  for (const answer of all) clean(JSON.stringify(answer), 'an answer of the daemon');
}

/**
 * Checks that only the configuration and its earlier versions contain secrets, and that only their owner can access
 * those files.
 */
function files(folder: string): void {
  for (const name of readdirSync(folder, { recursive: true, encoding: 'utf8' })) {
    const path = join(folder, name);
    const found = statSync(path, { throwIfNoEntry: false });
    if (found?.isFile() !== true) continue;
    if (/var\/lib\/holdfast\/(.*cib|versions\/)/.test(path)) {
      assert.equal(found.mode & 0o077, 0, `${path} is for its owner only`);
    } else clean(readFileSync(path, 'latin1'), path);
  }
}

/**
 * Number of times each process is inspected. A process may exec another program shortly after it starts, but not
 * later.
 */
const LOOKS_MAX = 3;
const LOOK_EVERY_MS = 100;

/**
 * Scans all processes on the host for secrets. Skips the test's own `crm` processes, whose arguments contain secrets
 * by design.
 */
function watchProcesses(): { stop: () => { leaks: readonly string[]; isLoudSeen: boolean } } {
  const leaks = new Set<string>();
  const looks = new Map<string, number>();
  let isLoudSeen = false;
  const look = (): void => {
    for (const pid of readdirSync('/proc').filter((name) => /^\d+$/.test(name))) {
      const before = looks.get(pid) ?? 0;
      if (before >= LOOKS_MAX) continue;
      looks.set(pid, before + 1);
      const command = read(`/proc/${pid}/cmdline`);
      if (command.includes('fence_loud')) isLoudSeen = true;
      if (command.includes(programPath('crm'))) continue;
      const shown = `${command}\0${read(`/proc/${pid}/environ`)}`;
      if (/Zq\d-/.test(shown) || shown.includes(HEX_KG)) leaks.add(command.replaceAll('\0', ' '));
    }
  };
  const timer = setInterval(look, LOOK_EVERY_MS);
  return {
    stop: () => {
      clearInterval(timer);
      return { leaks: [...leaks], isLoudSeen };
    },
  };
}

function read(path: string): string {
  try {
    return readFileSync(path, 'latin1');
  } catch {
    return '';
  }
}

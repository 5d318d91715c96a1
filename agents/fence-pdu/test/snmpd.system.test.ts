/** Tests the agent against a third-party SNMP engine, net-snmp's snmpd, with all three protocol versions. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import * as fs from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type FenceOutcome, hostAgentContext } from '@holdfast/agent';
import { eventually } from '@holdfast/base/test/eventually.js';
import { missing, ROOT } from '@holdfast/base/test/needs.js';
import { agent } from '@holdfast/fence-pdu';
import t from 'tap';
import { freePort } from './device.ts';

const ENTERPRISES = '.1.3.6.1.4.1';
/** The sysObjectID of each model, relative to `ENTERPRISES`. */
const MODELS = {
  apc: '318.1.3.4.5',
  apcms6: '318.1.3.4.6',
  apcms: '318.1.3.4.1',
  unlisted: '318.1.3.4.99',
  eaton: '534.6.6.6',
  raritan: '13742.6',
} as const;
const CONFIGURATION = `rocommunity public 127.0.0.0/8
rwcommunity private 127.0.0.0/8
com2sec old 127.0.0.0/8 version1
group old v1 old
view everything included .1
access old "" v1 noauth exact everything everything none
createUser lab-shaaes SHA authpass1 AES privpass1
createUser lab-sha256 SHA-256 authpass1 AES privpass1
createUser lab-sha512 SHA-512 authpass1 AES privpass1
createUser lab-auth SHA authpass1
rwuser lab-shaaes priv
rwuser lab-sha256 priv
rwuser lab-sha512 priv
rwuser lab-auth auth
pass_persist ${ENTERPRISES} /usr/bin/python3 ${join(ROOT, 'agents/fence-pdu/test/snmpd-outlets.py')}
`;

const world = hostAgentContext(
  { spawn, fs, kill: () => true, setTimeout, clearTimeout, now: () => Date.now() },
  { env: {}, stateFolder: '/nowhere', log: () => undefined },
);

type Peer = {
  readonly act: (given: Readonly<Record<string, string>>) => Promise<FenceOutcome>;
  readonly stop: () => Promise<void>;
};

async function snmpd(model: keyof typeof MODELS): Promise<Peer> {
  const run = mkdtempSync(join(tmpdir(), 'holdfast-snmpd-'));
  const port = String(await freePort());
  const file = join(run, 'pdu.conf');
  writeFileSync(file, `${CONFIGURATION}sysObjectID ${ENTERPRISES}.${MODELS[model]}\n`);
  const args = ['-f', '-Le', '-C', '-c', file, '-I', '-smux,mteTrigger,mteTriggerConf'];
  const child = spawn('/usr/sbin/snmpd', [...args, `udp:127.0.0.1:${port}`], {
    env: { ...process.env, SNMP_PERSISTENT_DIR: run, MIBS: '' },
    stdio: ['ignore', 'ignore', 'pipe'],
  });
  const exited = once(child, 'exit');
  let log = '';
  child.stderr.on('data', (chunk: Buffer) => (log += chunk.toString()));
  await eventually('snmpd has started', () => log.includes('NET-SNMP version') || log);
  const base = {
    ip: '127.0.0.1',
    ipport: port,
    snmp_timeout: '3s',
    snmp_retries: '1',
    discharge_time: '0',
  };
  return {
    act: (given) => agent.perform({ ...base, ...given }, world),
    stop: async () => {
      child.kill('SIGKILL');
      await exited;
      rmSync(run, { recursive: true, force: true });
    },
  };
}

const USERS: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  'version 1': { snmp_version: '1' },
  'version 1, detected': { community: 'version1', snmp_timeout: '500ms', snmp_retries: '10' },
  'version 2c': { snmp_version: '2c' },
  'version 3, SHA and AES': user('lab-shaaes', {}),
  'version 3, SHA-256': user('lab-sha256', { snmp_auth_prot: 'SHA-256' }),
  'version 3, SHA-512': user('lab-sha512', { snmp_auth_prot: 'SHA-512' }),
  'version 3, unsealed': {
    snmp_version: '3',
    username: 'lab-auth',
    password: 'authpass1',
    snmp_sec_level: 'authNoPriv',
  },
};

function user(name: string, more: Readonly<Record<string, string>>): Record<string, string> {
  return {
    snmp_version: '3',
    username: name,
    password: 'authpass1',
    snmp_priv_passwd: 'privpass1',
    ...more,
  };
}

const skip = missing({ packages: ['snmpd', 'python3'] });

void t.test(
  "snmpd's outlets can be switched with every SNMP version and user",
  { skip },
  async (t) => {
    const peer = await snmpd('apc');
    t.teardown(peer.stop);
    for (const [why, given] of Object.entries(USERS)) {
      t.match(await peer.act({ ...given, action: 'off', plug: '1' }), { code: 0 }, `${why}: off`);
      t.match(await peer.act({ ...given, action: 'status', plug: '1' }), { code: 2 }, why);
      t.match(await peer.act({ ...given, action: 'on', plug: 'n1' }), { code: 0 }, `${why}: on`);
    }
    const v3 = user('lab-shaaes', {});
    t.same(await peer.act({ ...v3, action: 'list' }), { code: 0, output: '1,n1\n2,n2' });
    const table: readonly [string, Record<string, string>, RegExp][] = [
      ['wrong password', { ...v3, password: 'wrongpass' }, /login denied: wrong password/],
      ['unknown user', { ...v3, username: 'nobody' }, /login denied: unknown user/],
      [
        'wrong privacy key',
        { ...v3, snmp_priv_passwd: 'wrongpass' },
        /no response.*privacy password/,
      ],
      ['unknown community', { community: 'guess' }, /no response.*wrong community/],
      ['may only read', { community: 'public' }, /permission denied/],
      ['no such outlet', { ...v3, plug: '9' }, /could not switch/],
    ];
    for (const [why, given, output] of table) {
      const fast = { action: 'off', plug: '1', snmp_timeout: '400ms', snmp_retries: '0' };
      t.match(await peer.act({ ...fast, ...given }), { code: 1, output }, why);
    }
    t.match(await peer.act({ ...v3, action: 'status', plug: '9' }), { code: 1, output: /has no/ });
    t.match(await peer.act({ ...v3, action: 'status', plug: '1' }), { code: 0 }, 'still on');
  },
);

for (const [kind, family] of [
  ['apcms6', 'auto'],
  ['apcms', 'auto'],
  ['unlisted', 'auto'],
  ['eaton', 'auto'],
  ['eaton', 'eaton-g3'],
  ['raritan', 'auto'],
] as const) {
  void t.test(`snmpd emulating ${kind}, with family=${family}`, { skip }, async (t) => {
    const peer = await snmpd(kind);
    t.teardown(peer.stop);
    const given = { family, plug: '1' };
    t.match(await peer.act({ ...given, action: 'monitor' }), { code: 0 });
    t.match(await peer.act({ ...given, action: 'status' }), { code: 0 });
    t.match(await peer.act({ ...given, action: 'off' }), { code: 0 });
    t.match(await peer.act({ ...given, action: 'status' }), { code: 2 });
    t.match(await peer.act({ ...given, action: 'on' }), { code: 0 });
    t.match(await peer.act({ ...given, action: 'status' }), { code: 0 });
    t.match(await peer.act({ ...given, plug: '9', action: 'off' }), { code: 1 }, 'no such outlet');
  });
}

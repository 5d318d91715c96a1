/**
 * Acceptance rows for `crm ra test`. Holdfast's agents must pass, the reports for Debian's agents must be accurate,
 * and injected violations must be detected.
 */
import { spawnSync } from 'node:child_process';
import { chmodSync, mkdirSync, mkdtempSync, rmSync, truncateSync, writeFileSync } from 'node:fs';
import { hostname, tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { drbdCommandDirectory, drbdMachineCommand, installDrbdPair } from '@holdfast/drbd-lab';
import type { Row } from '../row.ts';
import { type AgentParameters, expectAgentFaults } from './own-host.ts';
import { GOOD_AGENT, plantedFaultRows } from './planted.ts';

type AgentCase = {
  /** `ocf:PROVIDER:TYPE` */
  readonly agent: string;
  readonly parameters?: AgentParameters | ((folder: string) => AgentParameters);
  /** The agent gets an ext4 file system on `device` and an empty directory as its mount point. */
  readonly needsDevice?: true;
  /** The host gets the simulated DRBD resource r0, whose peer is up. */
  readonly needsDrbd?: true;
  /** The agent's known violations, which were also confirmed manually. */
  readonly faults?: readonly RegExp[];
};

const ADDRESS = '10.79.0.9';
const KINE_STAND_IN = fileURLToPath(new URL('../../../../agents/kine/test/kine', import.meta.url));

const HOLDFAST: readonly AgentCase[] = [
  { agent: 'ocf:holdfast:dummy' },
  { agent: 'ocf:holdfast:service', parameters: { command: 'sleep 600' } },
  { agent: 'ocf:holdfast:address', parameters: { ip: ADDRESS } },
  { agent: 'ocf:holdfast:filesystem', needsDevice: true },
  { agent: 'ocf:holdfast:postgres', parameters: postgresParameters },
  {
    agent: 'ocf:holdfast:kine',
    parameters: (folder) => ({
      ...{ endpoint: 'memory://', program: KINE_STAND_IN },
      listen_address: `unix://${folder}/etcd.sock`,
    }),
  },
  {
    agent: 'ocf:holdfast:kubernetes',
    parameters: (folder) => ({ kubeconfig: `${folder}/agent.conf` }),
  },
  { agent: 'ocf:holdfast:volume', parameters: { drbd_resource: 'r0' }, needsDrbd: true },
];

const DEBIAN: readonly AgentCase[] = [
  { agent: 'ocf:heartbeat:Dummy' },
  {
    agent: 'ocf:pacemaker:Dummy',
    faults: [
      /OCF_RESKEY_migrate_source, which is never set/,
      /OCF_RESKEY_migrate_target, which is never set/,
    ],
  },
  { agent: 'ocf:pacemaker:Stateful', faults: [/^stop of a promoted resource exited with 8/] },
  {
    agent: 'ocf:heartbeat:Delay',
    parameters: { startdelay: '0', stopdelay: '0', mondelay: '0' },
    faults: [/^an unknown action exited with 2/],
  },
  {
    agent: 'ocf:heartbeat:IPaddr2',
    parameters: { ip: ADDRESS },
    faults: [/OCF_RESKEY_netmask, but its metadata/],
  },
  {
    agent: 'ocf:heartbeat:Filesystem',
    parameters: { fstype: 'ext4' },
    needsDevice: true,
    faults: [/without the required parameter directory/, /without the required parameter fstype/],
  },
  {
    agent: 'ocf:heartbeat:nginx',
    parameters: nginxParameters,
    faults: [
      /OCF_RESKEY_client, but its metadata/,
      /^monitor with OCF_CHECK_LEVEL=10 exited with 1/,
      /^validate-all exited with 2 .*Invalid STATUSURL/,
      /^stop of a hung service exited with 0 while process/,
    ],
  },
  {
    agent: 'ocf:heartbeat:anything',
    parameters: { binfile: '/bin/sleep', cmdline_options: '600' },
    faults: [/^validate-all exited with 0 without the required parameter binfile/],
  },
  {
    agent: 'ocf:heartbeat:symlink',
    parameters: (folder) => ({ link: join(folder, 'link'), target: '/etc/hostname' }),
  },
  {
    agent: 'ocf:heartbeat:Route',
    parameters: { destination: '10.80.0.0/24', gateway: '10.79.0.2' },
  },
];

/** Returns parameters that put the data in a directory owned by the postgres user, which the test directory is not. */
function postgresParameters(folder: string): AgentParameters {
  chmodSync(folder, 0o755);
  const home = join(folder, 'postgres');
  runStep('install', '-d', '-o', 'postgres', home);
  return { pgdata: join(home, 'main'), create_on: hostname(), password: 'of a test' };
}

function nginxParameters(folder: string): AgentParameters {
  const configfile = join(folder, 'nginx.conf');
  const text = `pid /run/nginx.pid;
error_log ${folder}/error.log;
events {}
http {
  access_log off;
  server {
    listen 80;
    location / { return 200 "works"; }
  }
}
`;
  writeFileSync(configfile, text);
  return { configfile };
}

function runStep(program: string, ...words: readonly string[]): string {
  const { status, stdout, stderr } = spawnSync(program, words, { encoding: 'utf8' });
  if (status !== 0) throw new Error(`${program} ${words.join(' ')}: ${stderr.trim()}`);
  return stdout.trim();
}

/** Creates a loop device with an empty ext4 file system. The caller must detach it. */
function makeDevice(folder: string): string {
  const image = join(folder, 'image');
  writeFileSync(image, '');
  truncateSync(image, 16 * 1024 * 1024);
  runStep('mkfs.ext4', '-q', image);
  return runStep('losetup', '--find', '--show', image);
}

/** Returns the command prefix that starts both DRBD nodes. The PATH of agents is fixed, and begins with /usr/local/sbin. */
function prepareDrbd(folder: string): readonly string[] {
  const own = { name: 'haone', root: join(folder, 'haone'), address: '127.0.0.1' };
  const peer = { name: 'hatwo', root: join(folder, 'hatwo'), address: '127.0.0.2' };
  installDrbdPair({ nodes: [own, peer], version: 9 });
  const mount = 'mount --bind "$0" /usr/local/sbin && exec "$@"';
  return [
    ...drbdMachineCommand(peer.root, ['sh', '-c', 'drbdadm up r0 && exec "$@"', 'sh']),
    ...drbdMachineCommand(own.root, ['sh', '-c', mount, drbdCommandDirectory(own.root)]),
  ];
}

async function tryAgent(agentCase: AgentCase): Promise<void> {
  const { agent, parameters, needsDevice, needsDrbd, faults } = agentCase;
  const folder = mkdtempSync(join(tmpdir(), 'hf-ra-test-'));
  const given = typeof parameters === 'function' ? parameters(folder) : parameters;
  const device = needsDevice === true ? makeDevice(folder) : undefined;
  const directory = join(folder, 'data');
  mkdirSync(directory);
  try {
    const place = device === undefined ? {} : { device, directory };
    const prefix = needsDrbd === true ? prepareDrbd(folder) : [];
    await expectAgentFaults(agent, { ...place, ...given }, faults, prefix);
  } finally {
    if (device !== undefined) runStep('losetup', '--detach', device);
    rmSync(folder, { recursive: true, force: true });
  }
}

const AGENTS: readonly Row[] = [...HOLDFAST, ...DEBIAN].map((each, index) => {
  const { agent, faults = [] } = each;
  const what = faults.length === 0 ? 'has no fault' : `has ${faults.length} faults`;
  const row = { number: index + 1, name: `${agent} ${what}` };
  return { ...row, run: () => tryAgent(each) };
});

const GOOD: Row = {
  number: AGENTS.length + 1,
  name: 'the reference agent passes without injected faults',
  run: () => expectAgentFaults(GOOD_AGENT),
};

export const ROWS: readonly Row[] = [...AGENTS, GOOD, ...plantedFaultRows(AGENTS.length + 2)];

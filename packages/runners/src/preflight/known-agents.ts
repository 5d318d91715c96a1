/** What is known about the agents of the resource-agents package, none of which has a `preflight` action. */
import { dirname } from 'node:path';
import type { Need } from '@holdfast/agent';
import type { AgentName } from '@holdfast/base';
import { splitWords } from './shell-text.ts';

type Parameters = Readonly<Record<string, string | undefined>>;
type Needs = (parameters: Parameters) => readonly Need[];

const address: Needs = ({ ipv6addr = '', ip = ipv6addr, nic }) => [
  { kind: 'address', ip, nic: nic?.replace(/:.*/, '') },
];

function optionalFile(path: string | undefined): readonly Need[] {
  return path === undefined ? [] : [{ kind: 'file', path }];
}

const NEEDS: Readonly<Record<string, Needs>> = {
  IPaddr: address,
  IPaddr2: address,
  IPv6addr: address,
  Filesystem: ({ device = '', directory = '', fstype: type, options }) => [
    {
      kind: 'mount',
      device: device.replace(/^-U\s*/, 'UUID=').replace(/^-L\s*/, 'LABEL='),
      directory,
      type,
      options,
    },
  ],
  anything: ({
    binfile = '',
    cmdline_options: options = '',
    user,
    workdir,
    pidfile = '/run/pid',
  }) => [
    { kind: 'program', command: splitWords(`${binfile} ${options}`), user, directory: workdir },
    { kind: 'directory', path: dirname(pidfile), access: 'write' },
  ],
  nginx: ({ httpd = 'nginx', configfile }) => [
    { kind: 'program', command: configfile === undefined ? [httpd] : [httpd, '-c', configfile] },
    ...optionalFile(configfile),
  ],
  apache: ({ httpd, configfile }) => [
    ...(httpd === undefined ? ['apache2', 'httpd'] : [httpd]).map((name): Need => ({
      kind: 'program',
      command: [name],
    })),
    ...optionalFile(configfile),
  ],
  pgsql: ({
    pgctl = '/usr/bin/pg_ctl',
    pgdba: user = 'postgres',
    pgdata = '/var/lib/pgsql/data',
    config,
  }) => [
    { kind: 'program', command: [pgctl], user },
    { kind: 'directory', path: pgdata, user, access: 'write' },
    ...optionalFile(config),
  ],
  mysql: ({
    binary = '/usr/bin/mysqld_safe',
    user = 'mysql',
    datadir = '/var/lib/mysql',
    config,
  }) => [
    { kind: 'tool', name: binary },
    { kind: 'directory', path: datadir, user, access: 'write' },
    ...optionalFile(config),
  ],
  VirtualDomain: ({ config, monitor_scripts: scripts = '' }) => [
    { kind: 'tool', name: 'virsh' },
    ...optionalFile(config),
    ...splitWords(scripts).map((name): Need => ({ kind: 'program', command: [name] })),
  ],
  exportfs: () => [{ kind: 'tool', name: 'exportfs' }],
};

/** Some packaged agents create files or call a cloud API in `validate-all`, so only these are called. */
const VALIDATED = new Set(['exportfs', 'MailTo', 'Route']);
const PACKAGED_PROVIDERS = new Set([
  'heartbeat',
  'pacemaker',
  'linbit',
  'suse',
  'redhat',
  'openstack',
  'holdfast',
]);
const CLOUD =
  /\b(aws|boto3?|az|azure|gcloud|googleapis|hcloud|openstack|aliyun|oci|ibmcloud|doctl)\b|169\.254\.169\.254/i;

/** An agent may search other places than its documented defaults, so these needs are only guesses. */
export function knownNeeds({ provider, type }: AgentName, parameters: Parameters): readonly Need[] {
  const given = Object.fromEntries(Object.entries(parameters).filter(([, value]) => value !== ''));
  return provider === 'heartbeat' && Object.hasOwn(NEEDS, type) ? (NEEDS[type]?.(given) ?? []) : [];
}

export function isPackagedAgent({ provider }: AgentName): boolean {
  return PACKAGED_PROVIDERS.has(provider);
}

export function mayValidate(agent: AgentName, script: string): boolean {
  return isPackagedAgent(agent)
    ? VALIDATED.has(agent.type)
    : !CLOUD.test(`${agent.type} ${script}`);
}

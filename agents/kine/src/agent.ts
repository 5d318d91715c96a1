/** Resource agent for Kine, which provides the etcd API for Kubernetes on top of a database. */
import { dirname } from 'node:path';
import {
  type Context,
  defineAgent,
  failed,
  type Need,
  needs,
  OCF,
  type Outcome,
  success,
  resourceFileName,
} from '@holdfast/agent';
import { hasDatabaseServer, type KineSettings, monitorKine, startKine, stopKine } from './kine.ts';
import { withoutPassword } from './password.ts';
import { findKineOption, type TlsFiles } from './tls.ts';
import { POOL_OPTION } from './warnings.ts';

/** Kine's own pool is unlimited. Three instances of this size fit into PostgreSQL's default of 100 connections. */
const POOL_SIZE = 30;

const PARAMETERS = {
  endpoint: {
    type: 'string',
    required: true,
    pattern: '^[a-z0-9]+://\\S*$',
    shortdesc: 'Database URL',
    longdesc:
      "In Kine's format, for example postgres://kine@10.0.0.10/kubernetes. Use the address that moves with the database leader, not a node's own address. Specify the password with the password parameter.",
  },
  password: {
    type: 'string',
    isPrivate: true,
    shortdesc: 'Password for PostgreSQL',
    longdesc: 'Passed to Kine in its environment, so it does not appear in process listings.',
  },
  listen_address: {
    type: 'string',
    default: '127.0.0.1:2379',
    unique: true,
    pattern: '^(unix:///.+|.*:\\d{1,5})$',
    shortdesc: 'Address on which Kine listens for Kubernetes',
    longdesc:
      'HOST:PORT or unix:///PATH. Without client_ca_file, anyone who can reach this address can read and write all data; a Unix socket is accessible only to the user of Kine and to root. A new resource must set this parameter or client_ca_file.',
  },
  cert_file: {
    type: 'string',
    shortdesc: "Kine's TLS certificate",
    longdesc: 'Enables TLS when set together with key_file.',
  },
  key_file: { type: 'string', shortdesc: 'The private key of cert_file' },
  client_ca_file: {
    type: 'string',
    shortdesc: 'CA certificate for verifying clients',
    longdesc:
      'Clients must present a certificate from this authority. The start fails if Kine does not enforce that.',
  },
  monitor_cert_file: {
    type: 'string',
    reloadable: true,
    shortdesc: "The agent's client certificate",
    longdesc: 'Defaults to cert_file, which must then be valid for client authentication.',
  },
  monitor_key_file: {
    type: 'string',
    reloadable: true,
    shortdesc: 'The private key of monitor_cert_file',
  },
  program: { type: 'string', default: 'kine', shortdesc: 'Name or path of the Kine executable' },
  options: {
    type: 'string',
    default: '',
    shortdesc: 'Additional options for Kine',
    longdesc: `Separate options with spaces, for example: --compact-interval=10m --ca-file=/etc/kine/ca.crt. For PostgreSQL and MySQL, the agent adds --${POOL_OPTION}=${POOL_SIZE} unless that option is given here.`,
  },
  user: { type: 'string', shortdesc: 'User that runs Kine', longdesc: 'Defaults to root.' },
  log_file: {
    type: 'string',
    shortdesc: "A file for Kine's output",
    longdesc: 'By default the output goes to the log shown by crm resource log.',
  },
  database_timeout: {
    type: 'duration',
    default: '60s',
    reloadable: true,
    shortdesc: 'How long the database may be unavailable',
    longdesc:
      'A monitor with OCF_CHECK_LEVEL=10 fails only after reads have failed for this long. Allow enough time for a database failover.',
  },
  stop_timeout: {
    type: 'duration',
    default: '10s',
    reloadable: true,
    shortdesc: 'How long to wait for Kine to exit before killing it',
    longdesc:
      'Keep this value shorter than the stop timeout. With PostgreSQL or MySQL, Kine has no data of its own, and is killed at once.',
  },
} as const;

type Asked = Context<typeof PARAMETERS>;

export const agent = defineAgent({
  name: 'kine',
  provider: 'holdfast',
  version: '1.0.0',
  shortdesc: 'Runs Kine, the etcd interface to a database',
  longdesc:
    'Kubernetes stores its objects in etcd. Kine replaces etcd and stores them in PostgreSQL, which needs only two nodes. A start succeeds once keys can be read. A monitor checks the process, and with OCF_CHECK_LEVEL=10 it also reads a key.',
  parameters: PARAMETERS,
  actions: {
    start: { timeout: '60s', run: (context) => withKine(context, startKine) },
    stop: {
      timeout: '20s',
      ignoresInvalidParameters: true,
      run: (context) => withKine(context, stopKine),
    },
    monitor: {
      timeout: '20s',
      interval: '10s',
      operations: [{ interval: '30s', depth: 10 }],
      run: (context) => withKine(context, monitorKine),
    },
    // The next monitor or stop uses the new values.
    'reload-agent': { timeout: '5s', run: () => success },
    preflight: { timeout: '10s', run: listNeeds },
    'validate-all': {
      timeout: '5s',
      run: (context) => withKine(context, () => Promise.resolve(success)),
    },
  },
});

function listNeeds({ parameters }: Asked): Outcome {
  const { user, log_file: logFile } = parameters;
  const { command } = withoutPassword(kineCommand(parameters));
  const { serverCert, serverKey, clientCa, monitorCert, monitorKey } =
    tlsFiles(parameters, command) ?? {};
  const files = (paths: readonly (string | undefined)[], reader?: string): readonly Need[] =>
    paths.flatMap((path) => (path === undefined ? [] : { kind: 'file', path, user: reader }));
  return needs(
    { kind: 'program', command, user },
    ...files([serverCert, serverKey, clientCa], user),
    ...files([monitorCert, monitorKey]),
    ...(logFile === undefined
      ? []
      : [{ kind: 'directory', path: dirname(logFile), user } as const]),
  );
}

function withKine(
  context: Asked,
  act: (context: Asked, settings: KineSettings) => Promise<Outcome>,
): Promise<Outcome> | Outcome {
  const { log_file: logFile } = context.parameters;
  const { command, password } = withoutPassword(kineCommand(context.parameters));
  const isStarting = context.task === 'start' || context.task === 'validate-all';
  const fault = isStarting ? findParameterFault(context.parameters, command) : undefined;
  if (fault !== undefined) return failed(fault, OCF.notConfigured);
  return act(context, {
    logFile,
    // `options` may override the parameters.
    endpoint: findKineOption(command, 'endpoint') ?? '',
    listenAddress: (findKineOption(command, 'listen-address') ?? '').replace(
      /^(?:tcp|https?):\/\//,
      '',
    ),
    tls: tlsFiles(context.parameters, command),
    databaseTimeoutMs: context.parameters.database_timeout,
    process: {
      command: withLogFile(command, logFile),
      env: passwordEnvironment(password ?? context.parameters.password),
      pidFile: `${context.stateFolder}/kine-${resourceFileName(context.resource, 'kine-.pid.new')}.pid`,
      user: context.parameters.user,
      isWholeResource: true,
      stopTimeoutMs: context.parameters.stop_timeout,
    },
  });
}

function findParameterFault(
  parameters: Asked['parameters'],
  command: readonly string[],
): string | undefined {
  if (/^postgres\w*:\/\/[^/@]*:[^/]*@/.test(parameters.endpoint))
    return 'endpoint contains a password; move it to the password parameter';
  const has = (option: string): boolean => findKineOption(command, option) !== undefined;
  if (has('server-cert-file') !== has('server-key-file'))
    return 'TLS needs both cert_file and key_file';
  if (has('trusted-ca-file') && !has('server-cert-file'))
    return 'client_ca_file needs cert_file and key_file';
  if ((parameters.monitor_cert_file === undefined) !== (parameters.monitor_key_file === undefined))
    return 'set both monitor_cert_file and monitor_key_file, or neither';
  return undefined;
}

function tlsFiles(
  parameters: Asked['parameters'],
  command: readonly string[],
): TlsFiles | undefined {
  const serverCert = findKineOption(command, 'server-cert-file');
  if (serverCert === undefined) return undefined;
  return {
    serverCert,
    serverKey: findKineOption(command, 'server-key-file'),
    clientCa: findKineOption(command, 'trusted-ca-file'),
    monitorCert: parameters.monitor_cert_file,
    monitorKey: parameters.monitor_key_file,
  };
}

function kineCommand(parameters: Asked['parameters']): readonly string[] {
  const { program, endpoint, listen_address: listenAddress, options } = parameters;
  const files = {
    'server-cert-file': parameters.cert_file,
    'server-key-file': parameters.key_file,
    'trusted-ca-file': parameters.client_ca_file,
  };
  const given = options.split(/\s+/).filter((word) => word !== '');
  const byDefault = (option: string, value: number): readonly string[] =>
    findKineOption(given, option) === undefined ? [`--${option}=${value}`] : [];
  const hasPool = hasDatabaseServer(findKineOption(given, 'endpoint') ?? endpoint);
  return [
    program,
    `--endpoint=${endpoint}`,
    `--listen-address=${listenAddress}`,
    ...Object.entries(files).flatMap(([option, path]) =>
      path === undefined ? [] : `--${option}=${path}`,
    ),
    // By default, Kine binds port 8080 on all addresses, so two instances on one node would conflict.
    ...byDefault('metrics-bind-address', 0),
    ...(hasPool ? byDefault(POOL_OPTION, POOL_SIZE) : []),
    ...given,
  ];
}

/** Redirects the command's output to `logFile`. The shell uses `exec`, so Kine remains a single process. */
function withLogFile(command: readonly string[], logFile: string | undefined): readonly string[] {
  if (logFile === undefined) return command;
  return ['sh', '-c', 'exec "$@" >>"$0" 2>&1', logFile, ...command];
}

function passwordEnvironment(password: string | undefined): Readonly<Record<string, string>> {
  return password === undefined ? {} : { PGPASSWORD: password };
}

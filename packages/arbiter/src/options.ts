/** Parses the command line of `holdfast arbiter`. */
import { fail, ok, type ProgramHelp, type Result } from '@holdfast/base';
import { parseProgramOptions } from '@holdfast/base/options';
import type { QdeviceTlsSupport } from '@holdfast/qdevice';

export type ArbiterOptions = {
  readonly folder: string;
  /** The address to listen on, or undefined for all addresses. */
  readonly listen: string | undefined;
  readonly port: number;
  readonly tls: QdeviceTlsSupport;
  /** If true, a cluster that has a certificate must use TLS. */
  readonly protectsEnrolled: boolean;
  readonly isClientCertRequired: boolean;
  readonly maxConnections: number;
  readonly socket: string;
};

export type ArbiterCommand =
  | { readonly kind: 'serve'; readonly options: ArbiterOptions }
  | { readonly kind: 'certificate'; readonly cluster: string; readonly options: ArbiterOptions }
  | { readonly kind: 'import'; readonly database: string; readonly options: ArbiterOptions }
  | {
      readonly kind: 'status';
      readonly cluster: string | undefined;
      readonly isJson: boolean;
      readonly options: ArbiterOptions;
    }
  | { readonly kind: 'help' };

const TLS_WORDS: Readonly<Record<string, QdeviceTlsSupport>> = {
  off: 'unsupported',
  on: 'supported',
  required: 'required',
};

const QNETD_DATABASE = '/etc/corosync/qnetd/nssdb';

export const ARBITER_HELP: ProgramHelp = {
  name: 'holdfast arbiter',
  summary: 'provide a tie-breaking vote to one partition of a split cluster',
  uses: [
    'holdfast arbiter [--port 5403] [--tls on|off|required] …',
    'holdfast arbiter certificate CLUSTER',
    'holdfast arbiter import [NSSDB]',
    'holdfast arbiter status [CLUSTER] [--json]',
  ],
  rows: [
    [
      'certificate',
      "print a key and certificate that authenticate the nodes of CLUSTER, and the server's CA certificate; creates the CA on first use",
    ],
    [
      'import',
      `import the certificates from the corosync-qnetd database (default: ${QNETD_DATABASE}), so that existing clusters do not need new ones; requires pk12util`,
    ],
    ['status', 'show which nodes are connected and which of them hold the vote'],
    ['--listen ADDRESS', 'listen only on this address (default: all addresses)'],
    ['--port PORT', 'TCP port (default: 5403)'],
    [
      '--tls on|off|required',
      'offer, disable or require TLS (default: require it of clusters that have a certificate)',
    ],
    [
      '--client-certificates on|off',
      "require TLS clients to present their cluster's certificate (default: on)",
    ],
    ['--max-connections N', 'connection limit; each node uses one (default: 2000)'],
    ['--folder DIR', 'directory for certificates and votes (default: /var/lib/holdfast-arbiter)'],
    ['--socket FILE', 'socket for status queries (default: /run/holdfast-arbiter/status.sock)'],
    ['-h, --help', 'show this help'],
  ],
};

export function parseCommand(argv: readonly string[]): Result<ArbiterCommand, string> {
  if (argv.includes('--help') || argv.includes('-h')) return ok({ kind: 'help' });
  const parsed = parseProgramOptions(
    argv,
    {
      '--listen': 'text',
      '--port': { from: 1, to: 65535 },
      '--tls': { oneOf: Object.keys(TLS_WORDS) },
      '--client-certificates': { oneOf: ['on', 'off'] },
      '--max-connections': { from: 1, to: 100_000 },
      '--folder': 'text',
      '--socket': 'text',
      '--json': 'flag',
    },
    { hasOperands: true },
  );
  if (!parsed.ok) return parsed;
  const { has, number, text, operands } = parsed.value;
  const options: ArbiterOptions = {
    folder: text('--folder') ?? '/var/lib/holdfast-arbiter',
    listen: text('--listen'),
    port: number('--port') ?? 5403,
    tls: TLS_WORDS[text('--tls') ?? 'on'] ?? 'supported',
    protectsEnrolled: text('--tls') === undefined,
    isClientCertRequired: text('--client-certificates') !== 'off',
    maxConnections: number('--max-connections') ?? 2000,
    socket: text('--socket') ?? '/run/holdfast-arbiter/status.sock',
  };
  return commandOf(operands, options, has('--json'));
}

function commandOf(
  [command, name, ...more]: readonly string[],
  options: ArbiterOptions,
  isJson: boolean,
): Result<ArbiterCommand, string> {
  if (more.length > 0) return fail(`unexpected arguments "${more.join(' ')}"`);
  if (command === undefined) return ok({ kind: 'serve', options });
  if (command === 'status') return ok({ kind: 'status', cluster: name, isJson, options });
  if (command === 'import') {
    return ok({ kind: 'import', database: name ?? QNETD_DATABASE, options });
  }
  if (command !== 'certificate') {
    return fail(`unknown command "${command}"; use certificate, import or status`);
  }
  if (name === undefined || name === '') {
    return fail('certificate requires a cluster name; use the value of totem.cluster_name');
  }
  return ok({ kind: 'certificate', cluster: name, options });
}

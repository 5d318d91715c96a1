/** The daemon's command line. */
import { isIP } from 'node:net';
import { fail, ok, type ProgramHelp, type Result } from '@holdfast/base';
import { parseProgramOptions } from '@holdfast/base/options';

export type HoldfastdOptions = {
  readonly root: string;
  /** This host's name in the nodelist. If undefined, the node is identified by its local address. */
  readonly node: string | undefined;
  /** The bind address of each link, if it differs from the nodelist. */
  readonly bind: readonly string[];
  readonly configuration: string | undefined;
  readonly isQuiet: boolean;
};

export const HOLDFASTD_HELP: ProgramHelp = {
  name: 'holdfastd',
  summary: 'Holdfast cluster node daemon',
  uses: [
    'holdfastd [--root DIR] [--node NAME] [--bind ADDRESS] [--config FILE] [--quiet] [--check [--json]]',
  ],
  rows: [
    ['--root DIR', 'use /etc, /var and /run under DIR (to run several nodes on one machine)'],
    ['--node NAME', "this node's name in the nodelist (default: the node with a local address)"],
    [
      '--bind ADDRESS',
      "listen on ADDRESS instead of this node's ring0_addr, which the other nodes use to reach it (for use behind NAT or in a container); with several links, give a comma-separated list",
    ],
    [
      '--config FILE',
      'read FILE instead of /etc/holdfast/corosync.conf or /etc/corosync/corosync.conf',
    ],
    [
      '--quiet',
      'print nothing on the terminal; everything is logged to /var/log/holdfast/holdfast.log',
    ],
    ['--check', 'check the configuration, the key, the watchdog and the shared disks, then exit'],
    ['--json', 'with --check, print the errors and warnings as one JSON object'],
    ['-h, --help', 'show this help'],
    ['-v, --version', 'show the version'],
  ],
};

type Invocation =
  | { readonly kind: 'run' | 'check' | 'check-json'; readonly options: HoldfastdOptions }
  | { readonly kind: 'help' }
  | { readonly kind: 'version' };

export function parseHoldfastdOptions(argv: readonly string[]): Result<Invocation, string> {
  const parsed = parseProgramOptions(
    argv,
    {
      '--root': 'text',
      '--node': 'text',
      '--bind': 'text',
      '--config': 'text',
      '--quiet': 'flag',
      '--check': 'flag',
      '--json': 'flag',
      '--help': 'flag',
      '--version': 'flag',
    },
    { short: { '--help': '-h', '--version': '-v' } },
  );
  if (!parsed.ok) return fail(`${parsed.fault} (see holdfastd --help)`);
  const { has, text } = parsed.value;
  const bind = text('--bind') ?? '';
  const wrong = bind.split(',').find((each) => each.trim() !== '' && isIP(each.trim()) === 0);
  if (wrong !== undefined)
    return fail(`--bind ${wrong}: not a valid IP address (see holdfastd --help)`);
  if (has('--help')) return ok({ kind: 'help' });
  if (has('--version')) return ok({ kind: 'version' });
  if (has('--json') && !has('--check'))
    return fail('--json requires --check (see holdfastd --help)');
  return ok({
    kind: has('--json') ? 'check-json' : has('--check') ? 'check' : 'run',
    options: {
      root: text('--root') ?? process.env['HOLDFAST_ROOT'] ?? '/',
      node: text('--node'),
      bind: bind.split(',').map((address) => address.trim()),
      configuration: text('--config'),
      isQuiet: has('--quiet'),
    },
  });
}

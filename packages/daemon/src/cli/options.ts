/** The daemon's command line. */
import { isIP } from 'node:net';
import { parseArgs } from 'node:util';
import { errorMessage, fail, ok, type ProgramHelp, type Result } from '@holdfast/base';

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
    'holdfastd [--root DIR] [--node NAME] [--bind ADDRESS] [--config FILE] [--quiet] [--check]',
  ],
  rows: [
    ['--root DIR', 'use /etc, /var and /run under DIR (to run several nodes on one machine)'],
    ['--node NAME', "this node's name in the nodelist (default: the node with a local address)"],
    [
      '--bind ADDRESS',
      "listen on ADDRESS instead of this node's ring0_addr, which the other nodes use to reach it (behind NAT, in a container); with several links, give a comma-separated list",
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
    ['-h, --help', 'show this help'],
    ['-v, --version', 'show the version'],
  ],
};

type Invocation =
  | { readonly kind: 'run' | 'check'; readonly options: HoldfastdOptions }
  | { readonly kind: 'help' }
  | { readonly kind: 'version' };

export function parseHoldfastdOptions(argv: readonly string[]): Result<Invocation, string> {
  let values;
  try {
    ({ values } = parseArgs({
      args: [...argv],
      options: {
        root: { type: 'string' },
        node: { type: 'string' },
        bind: { type: 'string', default: '' },
        config: { type: 'string' },
        quiet: { type: 'boolean' },
        check: { type: 'boolean' },
        help: { type: 'boolean', short: 'h' },
        version: { type: 'boolean', short: 'v' },
      },
    }));
  } catch (cause) {
    return fail(`${errorMessage(cause)} (see holdfastd --help)`);
  }
  const wrong = values.bind
    .split(',')
    .find((each) => each.trim() !== '' && isIP(each.trim()) === 0);
  if (wrong !== undefined)
    return fail(`--bind ${wrong}: not a valid IP address (see holdfastd --help)`);
  if (values.help === true) return ok({ kind: 'help' });
  if (values.version === true) return ok({ kind: 'version' });
  return ok({
    kind: values.check === true ? 'check' : 'run',
    options: {
      root: values.root ?? process.env['HOLDFAST_ROOT'] ?? '/',
      node: values.node,
      bind: values.bind.split(',').map((address) => address.trim()),
      configuration: values.config,
      isQuiet: values.quiet ?? false,
    },
  });
}

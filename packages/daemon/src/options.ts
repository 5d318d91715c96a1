/** The daemon's command line. */
import { isIP } from 'node:net';
import { parseArgs } from 'node:util';
import { errorMessage, fail, ok, type ProgramHelp, type Result } from '@holdfast/base';

export type HoldfastdOptions = {
  readonly root: string;
  /** This host's name in the nodelist; without it, the node whose address is here. */
  readonly node: string | undefined;
  /** Where to listen, link by link, where that is not what the nodelist says. */
  readonly bind: readonly string[];
  readonly configuration: string | undefined;
  readonly isQuiet: boolean;
};

export const HOLDFASTD_HELP: ProgramHelp = {
  name: 'holdfastd',
  summary: 'one node of a Holdfast cluster',
  uses: [
    'holdfastd [--root DIR] [--node NAME] [--bind ADDRESS] [--config FILE] [--quiet] [--check]',
  ],
  rows: [
    ['--root DIR', 'keep /etc, /var and /run under DIR (many nodes on one machine)'],
    ['--node NAME', 'which node of the nodelist this is (default: the one whose address is here)'],
    [
      '--bind ADDRESS',
      "listen there, and not on this node's ring0_addr, under which the others reach it (behind a NAT, in a container); with several links, one for each, with commas",
    ],
    [
      '--config FILE',
      'read FILE instead of /etc/holdfast/corosync.conf or /etc/corosync/corosync.conf',
    ],
    ['--quiet', 'say nothing on the terminal; everything is in /var/log/holdfast/holdfast.log'],
    ['--check', 'check the configuration, the key, the watchdog and the shared disks, then exit'],
    ['-h, --help', 'this text'],
    ['-v, --version', 'the version'],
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
    return fail(`${errorMessage(cause)} (holdfastd --help tells the options)`);
  }
  const wrong = values.bind
    .split(',')
    .find((each) => each.trim() !== '' && isIP(each.trim()) === 0);
  if (wrong !== undefined)
    return fail(`--bind ${wrong}: this is no IP address (holdfastd --help tells the options)`);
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

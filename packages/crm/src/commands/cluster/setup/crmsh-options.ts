/** The options of crmsh's `cluster init` and `cluster join`: their translation, or what to use instead. */
import { isIP } from 'node:net';
import { fail, ok, type Result } from '@holdfast/base';
import type { HostAddress } from '@holdfast/bootstrap';
import type { ShellCommand } from '../../../core/level.ts';
import {
  closeShell,
  type CrmShell,
  reportShellError,
  SHELL_EXIT_USAGE,
  type ShellExitCode,
} from '../../../core/shell.ts';
import type { NodeOptionsInput } from './options.ts';

const ALWAYS = 'accepted for compatibility with crmsh';

export const CRMSH_NODE_OPTIONS = [
  { name: '--yes', short: '-y', help: 'use the default answers instead of prompting' },
  { name: '--quiet', short: '-q', help: 'print only warnings and errors' },
  {
    name: '--watchdog',
    short: '-w',
    value: { name: 'DEVICE', kind: 'file' },
    help: 'watchdog device, if the fencing method needs one (default: /dev/watchdog0)',
  },
  { name: '--use-ssh-agent', help: `${ALWAYS}; the agent is always used` },
] as const;

export const INTERFACE_OPTION = {
  name: '--interface',
  value: { name: 'INTERFACE', kind: 'text' },
  isRepeated: true,
  help: 'use the address of this interface; repeat for each link',
} as const;

export const CRMSH_INIT_OPTIONS = [
  { ...INTERFACE_OPTION, short: '-i' },
  { name: '--ipv6', short: '-I', help: 'use the IPv6 address of each --interface' },
  { name: '--multi-heartbeats', short: '-M', help: 'require two links' },
  {
    name: '--sbd-device',
    short: '-s',
    value: { name: 'DISK', kind: 'file' },
    isRepeated: true,
    help: 'same as --fence sbd --fence-disk DISK; separate several disks with semicolons',
  },
  { name: '--enable-sbd', short: '-S', help: 'without --sbd-device, same as --fence watchdog' },
  {
    name: '--transport',
    short: '-t',
    value: { name: 'TRANSPORT', kind: ['knet', 'udpu'] },
    help: `${ALWAYS}; Holdfast has its own transport`,
  },
  { name: '--unicast', short: '-u', help: `${ALWAYS}; traffic is always unicast` },
  { name: '--no-overwrite-sshkey', help: `${ALWAYS}; SSH keys are never overwritten` },
  { name: '--skip-csync2-sync', short: '-x', help: `${ALWAYS}; csync2 is not used` },
] as const;

type CrmshInput = NodeOptionsInput & {
  readonly interface: readonly string[];
  readonly ipv6?: boolean;
  readonly multiHeartbeats?: boolean;
  readonly sbdDevice?: readonly string[];
  readonly enableSbd?: boolean;
};

type Translated = Pick<NodeOptionsInput, 'address' | 'fence' | 'fenceDisk'>;

/** Returns the values of Holdfast's own options that the given options amount to. */
export function translateCrmshOptions(
  input: CrmshInput,
  host: readonly HostAddress[],
): Result<Translated, string> {
  const address = linkAddresses(input, host);
  if (!address.ok) return address;
  const disks = (input.sbdDevice ?? []).flatMap((each) => each.split(';')).filter(Boolean);
  const implied = disks.length > 0 ? 'sbd' : input.enableSbd === true ? 'watchdog' : undefined;
  const { fence = implied, watchdog } = input;
  if (implied !== undefined && fence !== implied)
    return fail(`-s and -S select --fence ${implied}, which contradicts --fence ${fence ?? ''}`);
  if (watchdog?.startsWith('/') === false && watchdog !== 'stand-in')
    return fail(
      `--watchdog ${watchdog} is not the path of a device; load the driver (modprobe ${watchdog}), and specify its device, such as /dev/watchdog0`,
    );
  return ok({ address: address.value, fence, fenceDisk: [...input.fenceDisk, ...disks] });
}

function linkAddresses(
  input: CrmshInput,
  host: readonly HostAddress[],
): Result<readonly string[], string> {
  const addresses = [...input.address];
  for (const name of input.interface) {
    const address = isIP(name) === 0 ? addressOfInterface(host, name, input.ipv6) : ok(name);
    if (!address.ok) return address;
    addresses.push(address.value);
  }
  if (input.ipv6 === true && addresses.length === 0)
    return fail('--ipv6 needs the network: add -i INTERFACE or --address ADDRESS');
  if (input.multiHeartbeats === true && addresses.length < 2)
    return fail('--multi-heartbeats needs both networks: add -i INTERFACE -i INTERFACE');
  return ok(addresses);
}

/** Prefers IPv4 unless `isIpv6` is set. A link-local address cannot carry cluster traffic. */
function addressOfInterface(
  host: readonly HostAddress[],
  name: string,
  isIpv6 = false,
): Result<string, string> {
  const usable = host.filter(({ address }) => !/^fe80:/i.test(address));
  const own = usable.filter((each) => each.name === name).map(({ address }) => address);
  const ofFamily = (family: number): string | undefined =>
    own.find((each) => isIP(each) === family);
  const found = isIpv6 ? ofFamily(6) : (ofFamily(4) ?? ofFamily(6));
  if (found !== undefined) return ok(found);
  const known = usable.map((each) => `${each.name} (${each.address})`).join(', ');
  return fail(`interface ${name} has no ${isIpv6 ? 'IPv6 ' : ''}address; available: ${known}`);
}

/** Runs a setup in a shell that applies `--yes` and `--quiet`. */
export async function withSetupShell(
  shell: CrmShell,
  { yes, quiet }: { readonly yes: boolean; readonly quiet: boolean },
  run: (shell: CrmShell) => Promise<ShellExitCode>,
): Promise<ShellExitCode> {
  if (!yes && !quiet) return run(shell);
  const { ask, out, ...rest } = shell.io;
  const io = { ...rest, ...(!yes && ask && { ask }), out: quiet ? (): void => undefined : out };
  const own: CrmShell = { ...shell, io, client: undefined, connecting: undefined };
  try {
    return await run(own);
  } finally {
    closeShell(own);
  }
}

const SHARED_FILESYSTEM =
  'OCFS2, GFS2 and cluster LVM need Corosync\'s C libraries; for a replicated disk, use "crm setup service"';
const ADMIN_ADDRESS =
  'afterward, run: crm configure primitive admin-ip ocf:holdfast:address params ip=ADDRESS op monitor interval=10s';
const ONE_STEP = 'run the command without a stage; it resumes an interrupted setup';

/** The alternatives to the options and stages that Holdfast does not have, by spelling. */
const INSTEAD: readonly (readonly [spellings: string, instead: string])[] = [
  ['-N --nodes', 'create the cluster here, and run "crm cluster join -c HOST" on each other node'],
  ['-U --multicast', 'Holdfast always uses unicast; omit the option'],
  ['-A --admin-ip admin', ADMIN_ADDRESS],
  ['-o --ocfs2-device -g --gfs2-device -C --cluster-lvm2 -m --mount-point', SHARED_FILESYSTEM],
  ['ocfs2 gfs2 vgfs', SHARED_FILESYSTEM],
  ['ssh ssh_merge', '"crm cluster join" exchanges SSH keys; "crm cluster trust" repeats this'],
  ['csync2', 'csync2 is not used; "crm cluster copy FILE" copies a file to all nodes'],
  [
    'sbd',
    'use -s DISK without a stage; for a running cluster, use the stage watchdog or see docs/operate/watchdog.md',
  ],
  ['corosync cluster firewalld', ONE_STEP],
];

/** Wraps a command, so that an unsupported option or stage of crmsh is refused with its alternative. */
export function withCrmshAlternatives(command: ShellCommand): ShellCommand {
  const options = command.options ?? [];
  const takesValue = (word: string | undefined): boolean =>
    options.some(
      ({ name, short, value }) =>
        value !== undefined && (name === word || (short !== undefined && short === word)),
    );
  return {
    ...command,
    run: (shell, words) => {
      // Unless -c is given, the only argument of "join" is a host, which may have any name.
      const hasStages =
        command.names[0] === 'init' || words.some((each) => /^(-c|--cluster-node)/.test(each));
      for (const [at, word] of words.entries()) {
        if (takesValue(words[at - 1]) || (!hasStages && !word.startsWith('-'))) continue;
        const [spelling = ''] = word.split('=');
        const [, instead] = INSTEAD.find(([all]) => all.split(' ').includes(spelling)) ?? [];
        if (instead === undefined) continue;
        const text = `${command.names[0]}: crmsh's "${spelling}" is not supported: ${instead}`;
        return reportShellError(shell, text, SHELL_EXIT_USAGE);
      }
      return command.run(shell, words);
    },
  };
}

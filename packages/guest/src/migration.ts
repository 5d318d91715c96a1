/** Reaches libvirt on another node with the SSH keys that `crm cluster join` has exchanged. */
import {
  fail,
  LIVE_MIGRATION,
  ok,
  parseSshPeers,
  type Result,
  sameNodeName,
  shellLine,
  SSH_NODE_KEY_PATH,
  SSH_PEERS_PATH,
} from '@holdfast/base';
import { firstChild, parseXml } from '@holdfast/cib';
import {
  type GuestProblem,
  type GuestRunner,
  LIBVIRT_URI,
  scriptCommand,
  virshCommand,
  virshCommandAt,
} from './commands.ts';
import type { GuestDomain } from './domain.ts';
import { MIB } from './layout.ts';

/** The node's name does not have to be resolvable. */
export type GuestPeer = { readonly node: string; readonly address: string };

export type GuestPeerLogin = {
  readonly run: GuestRunner;
  /** A local command whose standard input and output are connected to the peer's libvirt. */
  readonly libvirtCommand: readonly string[];
};

const SSH_OPTIONS = [
  ...['BatchMode=yes', 'IdentitiesOnly=yes', 'LogLevel=ERROR', 'StrictHostKeyChecking=yes'],
  ...['UserKnownHostsFile=/dev/null', 'GlobalKnownHostsFile=/dev/null', 'HostKeyAlias=peer'],
  ...['ServerAliveInterval=5', 'ServerAliveCountMax=3'],
];

/** Allows the memory to be copied four times at 1 Gbit/s, while auto-convergence slows a busy guest down. */
export function guestMigrationTimeoutSeconds({ memoryBytes }: GuestDomain): number {
  return 60 * Math.ceil(2 + (4 * memoryBytes) / (100 * MIB) / 60);
}

/** Builds the commands for a peer, without logging in. */
export async function connectGuestPeer(
  run: GuestRunner,
  { node, address }: GuestPeer,
  timeoutSeconds = 5,
): Promise<Result<GuestPeerLogin, string>> {
  const record = await run(['cat', `/${SSH_PEERS_PATH}`]);
  const peer = parseSshPeers(record.ok ? record.value : '').find((each) =>
    sameNodeName(each.node, node),
  );
  if (peer === undefined || peer.hostKeys.length === 0)
    return fail(`the SSH host key of ${node} is unknown; run crm cluster trust`);
  const knownHosts = `KnownHostsCommand=/usr/bin/printf "peer %%s %%s\\n" ${peer.hostKeys.join(' ')}`;
  const command = (words: readonly string[]): readonly string[] => [
    ...['ssh', '-T', '-F', '/dev/null', '-i', `/${SSH_NODE_KEY_PATH}`],
    ...[...SSH_OPTIONS, knownHosts, `ConnectTimeout=${timeoutSeconds}`].map(
      (option) => `-o${option}`,
    ),
    ...['-l', peer.user, '-p', `${peer.port}`, '--', address],
    shellLine(...(peer.user === 'root' ? [] : ['sudo', '-n']), ...words),
  ];
  return ok({
    run: (words) => run(command(words)),
    libvirtCommand: command(['virt-ssh-helper', LIBVIRT_URI]),
  });
}

/** Checks one direction: from the host of `run` to the peer. */
export async function checkGuestMigration(
  run: GuestRunner,
  peer: GuestPeer,
): Promise<GuestProblem[]> {
  const problem = (reason: string): GuestProblem[] => [
    { code: LIVE_MIGRATION, message: `a live migration to ${peer.node} would fail: ${reason}` },
  ];
  const login = await connectGuestPeer(run, peer);
  if (!login.ok) return problem(login.fault);
  const query = scriptCommand(
    'virt-ssh-helper --version >/dev/null && "$@"',
    ...virshCommand('capabilities'),
  );
  const [local, remote] = await Promise.all([run(query), login.value.run(query)]);
  if (!remote.ok)
    return problem(
      `libvirt cannot be reached over SSH at ${peer.address} (${remote.fault}); check libvirt and the firewall there, or run crm cluster trust`,
    );
  return local.ok && hostUuid(local.value) === hostUuid(remote.value)
    ? problem(
        'libvirt reports the same UUID for both hosts; set a different host_uuid in /etc/libvirt/libvirtd.conf on each',
      )
    : [];
}

export async function checkLibvirtUri(run: GuestRunner, uri: string): Promise<GuestProblem[]> {
  const withoutPrompt = uri.includes('+ssh:')
    ? `${uri}${uri.includes('?') ? '&' : '?'}no_tty=1`
    : uri;
  const reached = await run(virshCommandAt(withoutPrompt, 'uri'));
  if (reached.ok) return [];
  return [
    {
      code: LIVE_MIGRATION,
      message: `a live migration would fail; ${shellLine('virsh', '-c', uri, 'uri')} must work as root without a prompt (${reached.fault})`,
    },
  ];
}

function hostUuid(capabilities: string): string | undefined {
  const root = parseXml(capabilities);
  const host = root.ok ? firstChild(root.value, 'host') : undefined;
  const [text] = (host && firstChild(host, 'uuid'))?.children ?? [];
  return text?.kind === 'text' ? text.text : undefined;
}

/** Parses a resource's settings from `drbdadm dump`, which has validated drbd.conf and expanded the shared settings. */
import { findOption, findResource, readStatements, type Statement } from './dump.ts';
import { describeLinkGaps, linkOf } from './link.ts';
import { assessSafety, type DrbdSafety } from './safety.ts';

export type DrbdConfVolume = {
  readonly volume: number;
  readonly minor: number;
  /** The backing disk. */
  readonly disk: string;
};

export type DrbdResource = {
  readonly name: string;
  /** The hosts that have a copy. Diskless hosts that count only for DRBD 9 quorum are excluded. */
  readonly hosts: readonly string[];
  /** The host to which `volumes` applies. */
  readonly host: string;
  readonly volumes: readonly DrbdConfVolume[];
  /**
   * Whether a primary that loses its peer stops acknowledging writes until the peer can no longer be promoted.
   * Otherwise, a peer that is promoted later may lack writes that were acknowledged in the meantime.
   */
  readonly isGuarded: boolean;
  /** The DRBD 9 node IDs of `hosts`. Like `safety`, absent from data cached by version 0.2.0. */
  readonly nodeIds?: readonly number[];
  readonly safety?: DrbdSafety;
  /** Set if the replication link is known to lack authentication, `verify-alg`, or its timers and rates. */
  readonly linkAdvice?: string | undefined;
  /** In tenths of a second. Absent if the configuration does not set it. */
  readonly pingTimeout?: number;
  /** The reason why the common section is missing. drbdadm omits it while any resource's local address is missing. */
  readonly commonFault?: string;
  /** The text of the resource without the common section and the secret, if it was read by name. */
  readonly definition?: string;
};

export type HostFacts = {
  /** The host's IP addresses, which select a `floating` section. */
  readonly addresses?: readonly string[];
  /** The major version of the loaded kernel module. */
  readonly version?: number | undefined;
};

/** Returns the resources that this host takes part in. `hostName` is the output of `uname -n`. */
export function parseDrbdConf(
  text: string,
  hostName: string,
  { addresses = [], version }: HostFacts = {},
): readonly DrbdResource[] {
  const statements = readStatements(text);
  const common = statements.filter(({ words }) => words[0] === 'common');
  const isLocal = ({ words }: Statement): boolean =>
    words[0] === 'on' ? words.includes(hostName, 1) : addresses.includes(floatingAddress(words));
  return statements.flatMap(({ words: [kind, name], block }) => {
    if (kind !== 'resource' || name === undefined) return [];
    const sections = block.filter(({ words }) => words[0] === 'on' || words[0] === 'floating');
    const own = sections.find(isLocal);
    if (own === undefined) return [];
    const volumesOn = (section: Statement): readonly DrbdConfVolume[] =>
      volumesOf([...block, ...section.block]);
    const nameOf = (section: Statement): string => {
      if (section.words[0] === 'floating') return floatingAddress(section.words);
      return section === own ? hostName : (section.words[1] ?? '');
    };
    const copies = sections.filter((each) => volumesOn(each).some(({ disk }) => disk !== 'none'));
    const nodeIds = copies.flatMap((each) => findOption(each.block, 'node-id') ?? []).map(Number);
    const safety = assessSafety({
      resource: block,
      common,
      hostCount: sections.length,
      // drbdadm prints node IDs only for DRBD 9.
      version: version ?? (nodeIds.length > 0 ? 9 : undefined),
    });
    const isGuarded = safety.risks.length === 0;
    const link = linkOf(block, common);
    const pingTimeout = link.tuning.get('ping-timeout');
    return [
      {
        name,
        hosts: copies.map(nameOf),
        host: nameOf(own),
        volumes: volumesOn(own),
        isGuarded,
        nodeIds,
        safety,
        linkAdvice: describeLinkGaps(name, link),
        ...(pingTimeout !== undefined && { pingTimeout: Number(pingTimeout) }),
      },
    ];
  });
}

/**
 * Returns the address of `floating ipv4 192.0.2.1:7788` or `floating ipv6 [fd00::1]:7788` in the form that `ip`
 * prints.
 */
function floatingAddress(words: readonly string[]): string {
  const address = (words.at(-1) ?? '').replace(/:\d+$/, '');
  const url = `http://${address}`;
  return address.startsWith('[') && URL.canParse(url)
    ? new URL(url).hostname.slice(1, -1)
    : address;
}

/** Returns a resource's active volumes under DRBD 8.4, parsed from `drbdsetup show`. */
export function parseKernelVolumes(text: string, name: string): readonly DrbdConfVolume[] {
  const resource = findResource(text, name);
  return volumesOf(resource?.block.find(({ words }) => words[0] === '_this_host')?.block ?? []);
}

/**
 * Returns the volumes. `device` and `disk` may be set per resource or per host, either inside a `volume` section or
 * directly if there is only one volume.
 */
function volumesOf(statements: readonly Statement[]): readonly DrbdConfVolume[] {
  const parts = new Map<number, readonly Statement[]>();
  for (const statement of statements) {
    const [name, value] = statement.words;
    if (value === undefined) continue;
    const [volume, more] = name === 'volume' ? [Number(value), statement.block] : [0, [statement]];
    if (name === 'volume' || name === 'device' || name === 'disk')
      parts.set(volume, [...(parts.get(volume) ?? []), ...more]);
  }
  return [...parts].flatMap(([volume, of]) => {
    const valueOf = (name: string): readonly string[] =>
      of.findLast(({ words }) => words[0] === name && words.length > 1)?.words.slice(1) ?? [];
    const minor = minorOf(valueOf('device'));
    return minor === undefined ? [] : [{ volume, minor, disk: valueOf('disk')[0] ?? '' }];
  });
}

/** Returns the minor number from `/dev/drbd0 minor 0`, `minor 0` or `/dev/drbd0`. */
function minorOf(device: readonly string[]): number | undefined {
  const [, digits] = /(?:minor |\/drbd)(\d+)$/.exec(device.join(' ')) ?? [];
  return digits === undefined ? undefined : Number(digits);
}

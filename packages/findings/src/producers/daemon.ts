/** The findings about what only the daemon knows: its ring, its subsystems, and the changes on its host. */
import {
  describeCibFault,
  unreadableOptionValues,
  verifyRuleTimeZone,
  type XmlElement,
} from '@holdfast/cib';
import type { Finding } from '@holdfast/ipc';
import type { FindingCode } from '../codes.ts';
import { newFinding } from '../finding.ts';

/** The sentences in which the subsystems describe their own problems. */
export type TextsByCode = Partial<Record<FindingCode, readonly string[]>>;

export type RingFacts = {
  /** The cipher in use, and the numbers of datagrams that could not be decrypted. */
  readonly sealing: {
    readonly cipher: string;
    readonly counters: { readonly otherMode: number; readonly otherKey: number };
  };
  readonly configured: { readonly cipher: string; readonly hash: string; readonly isWeak: boolean };
  readonly paths: readonly {
    readonly peer: number;
    readonly link: number;
    readonly datagramBytes: number;
    readonly isNarrow: boolean;
  }[];
  readonly protocol: {
    readonly version: number;
    readonly newest: number;
    readonly older: readonly number[];
    readonly apart: readonly { readonly id: number; readonly isOursTooOld: boolean }[];
  };
  readonly nameOf: (id: number) => string;
};

/** `node` is null if the problems concern the cluster. */
export function findingsOfTexts(texts: TextsByCode, node: string | null): readonly Finding[] {
  return Object.entries(texts).flatMap(([code, all]) =>
    all.map((text) => newFinding(code as FindingCode, text, { node })),
  );
}

export function ringFindings(ring: RingFacts, node: string): readonly Finding[] {
  const texts = {
    ...cipherWarnings(ring),
    'rejected-datagrams': datagramWarnings(ring),
    'link-mtu': ring.paths
      .filter(({ isNarrow }) => isNarrow)
      .map(
        ({ peer, link, datagramBytes }) =>
          `link ${link} to ${ring.nameOf(peer)} is dropping large packets: only datagrams of up to ${datagramBytes} bytes are getting through; check for a smaller MTU along the path (a tunnel or switch)`,
      ),
    'versions-differ': protocolWarnings(ring),
  };
  return [...encryptionFindings(ring, node), ...findingsOfTexts(texts, node)];
}

function encryptionFindings({ sealing }: RingFacts, node: string): readonly Finding[] {
  const text =
    'cluster traffic is neither encrypted nor authenticated, so anyone on this network can read it, join the cluster and control it';
  const fix = 'crm cluster encrypt';
  return sealing.cipher === 'off' ? [newFinding('unencrypted', text, { node, fix })] : [];
}

export function valueFindings(cib: XmlElement): readonly Finding[] {
  const texts = {
    'time-zone': verifyRuleTimeZone(cib).map(describeCibFault),
    'invalid-value': valueWarnings(cib),
  };
  return findingsOfTexts(texts, null);
}

/** Weak encryption settings are accepted, but always produce a warning. */
function cipherWarnings({ sealing, configured }: RingFacts): TextsByCode {
  const { cipher, hash, isWeak } = configured;
  const text = `crypto_cipher: ${cipher} with crypto_hash: ${hash} is weak and is ignored; traffic is encrypted with ${sealing.cipher}`;
  return isWeak && sealing.cipher !== 'off' ? { 'weak-cipher': [text] } : {};
}

function datagramWarnings({ sealing: { cipher, counters } }: RingFacts): readonly string[] {
  const warnings: string[] = [];
  if (counters.otherMode > 0)
    warnings.push(
      `${counters.otherMode} datagrams were received ${cipher === 'off' ? 'encrypted, but this node has encryption disabled' : 'unencrypted, but this node has encryption enabled'}: secauth must be the same on all nodes`,
    );
  if (counters.otherKey > 0)
    warnings.push(
      `${counters.otherKey} datagrams were encrypted with an unknown key: a node has a different authkey`,
    );
  return warnings;
}

/** Maximum number of invalid option values to show; `crm verify` lists all of them. */
const VALUES_SHOWN = 5;

function valueWarnings(cib: XmlElement): readonly string[] {
  const faults = unreadableOptionValues(cib).map(describeCibFault);
  const rest = faults.length - VALUES_SHOWN;
  const more = rest > 0 ? [`${rest} more values are invalid; run crm verify for details`] : [];
  return [...faults.slice(0, VALUES_SHOWN), ...more];
}

/** Warns about nodes that still need an upgrade, and about nodes whose protocol version is incompatible. */
function protocolWarnings({ protocol, nameOf }: RingFacts): readonly string[] {
  const { version, newest, older, apart } = protocol;
  const behind = older.map(nameOf).join(', ');
  const waits = `the ring will use protocol version ${version} instead of ${newest} until these nodes are upgraded: ${behind}`;
  return [
    ...(older.length === 0 ? [] : [waits]),
    ...apart.map(({ id, isOursTooOld }) => {
      const where = isOursTooOld ? 'this node' : nameOf(id);
      return `cannot form a ring with ${nameOf(id)}: it has no protocol version in common with this node; upgrade Holdfast on ${where}`;
    }),
  ];
}

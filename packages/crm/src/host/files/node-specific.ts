/** Recognizes settings that differ between the nodes on purpose, and must therefore not be copied. */
import { createPrivateKey, X509Certificate } from 'node:crypto';
import { withoutCommentLines } from '@holdfast/base';
import type { ClusterHost } from '../cluster-hosts.ts';

type Identity = Pick<ClusterHost, 'name' | 'address'>;

/** The contents of one file on the source and on the destination. */
export type TextPair = readonly [string, string];

const IDENTIFIER =
  /^\W*(?:export )?\w*(?:(?:node|host|server|broker|instance|router|member)[_.-]?id|node[_.-]?name)\b.*/gim;

/** Returns the files whose versions each describe their own node, and the keys of such certificates. */
export function findNodeSpecific(
  nodes: readonly [Identity, Identity],
  files: ReadonlyMap<string, TextPair>,
): readonly string[] {
  const own = [...files].filter(([, texts]) => describesItsNode(nodes, texts));
  const certificates = own.flatMap(([, texts]) =>
    texts.flatMap((text) => certificateIn(text) ?? []),
  );
  const keys = [...files].filter(([, texts]) =>
    texts.some((text) => certificates.some((each) => isKeyOf(each, text))),
  );
  return [...new Set([...own, ...keys].map(([path]) => path))];
}

function describesItsNode(nodes: readonly [Identity, Identity], texts: TextPair): boolean {
  const [here, there] = [describedText(texts[0]), describedText(texts[1])];
  const [ownIds, otherIds] = [here, there].map((text) => text.match(IDENTIFIER)?.join());
  if (ownIds !== undefined && otherIds !== undefined && ownIds !== otherIds) return true;
  // A file that names both nodes alike, such as a list of backends, is shared.
  const lean = (text: string, words: (node: Identity) => readonly string[]): number =>
    countMentions(text, words(nodes[0])) - countMentions(text, words(nodes[1]));
  const address = (node: Identity): readonly string[] => [node.address];
  const either = (node: Identity): readonly string[] => [
    node.name.replace(/\.[a-z].*/i, ''),
    node.address,
  ];
  // The source's name alone proves little, because the service may have the same one.
  return (
    (lean(there, either) < 0 && lean(here, either) >= 0) ||
    (lean(here, address) > 0 && lean(there, address) <= 0)
  );
}

function describedText(text: string): string {
  const certificate = certificateIn(text);
  if (certificate !== undefined)
    return `${certificate.subject} ${certificate.subjectAltName ?? ''}`;
  return holdsPrivateKey(text) ? '' : withoutCommentLines(text);
}

function countMentions(text: string, names: readonly string[]): number {
  const words = names.map((each) => each.replace(/\W/g, '\\$&'));
  return text.match(new RegExp(`(?<![a-z\\d])(${words.join('|')})(?![a-z\\d])`, 'gi'))?.length ?? 0;
}

/** Covers PEM and JSON Web Keys. */
export function holdsPrivateKey(text: string): boolean {
  return /PRIVATE KEY-----|"kty"/.test(text);
}

function certificateIn(text: string): X509Certificate | undefined {
  try {
    return new X509Certificate(text);
  } catch {
    return undefined;
  }
}

function isKeyOf(certificate: X509Certificate, text: string): boolean {
  try {
    return certificate.checkPrivateKey(createPrivateKey(text));
  } catch {
    return false;
  }
}

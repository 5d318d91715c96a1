/** The settings that authenticate a replication link and allow an online verification. */
import {
  everyStatement,
  findOption,
  findResource,
  readStatements,
  type Statement,
} from './dump.ts';

/** DRBD refuses a connection unless these options are equal on both hosts. */
export const DRBD_LINK_OPTIONS = ['cram-hmac-alg', 'shared-secret', 'verify-alg'] as const;

/** Distribution kernels have this digest built in, and allow it in FIPS mode. */
export const DRBD_DIGEST = 'sha256';

export type DrbdLinkOption = (typeof DRBD_LINK_OPTIONS)[number];

export type DrbdLink = {
  /** The options that have a value. They include the secret, so a link must not be printed or stored. */
  readonly options: ReadonlyMap<DrbdLinkOption, string>;
  /** The `ADDRESS:PORT` of all hosts. An IPv6 address has no brackets. */
  readonly endpoints: readonly string[];
  /** Whether exactly two hosts are defined, with neither a proxy nor a lower resource. */
  readonly isDirectPair: boolean;
  readonly hasNodeIds: boolean;
};

/** Reads a resource's link from the output of `drbdadm dump` or `drbdsetup show`. */
export function parseDrbdLink(text: string, name: string): DrbdLink {
  const common = readStatements(text).filter(({ words }) => words[0] === 'common');
  return linkOf(findResource(text, name)?.block ?? [], common);
}

export function linkOf(block: readonly Statement[], common: readonly Statement[]): DrbdLink {
  const byPrecedence = [
    ...block.filter(({ words }) => words[0]?.startsWith('connection') === true),
    ...block,
    ...common,
  ];
  const options = DRBD_LINK_OPTIONS.map(
    (option) => [option, findOption(byPrecedence, option) ?? ''] as const,
  );
  const lines = everyStatement(block).map(({ words }) => words.join(' '));
  return {
    options: new Map(options.filter(([, value]) => value !== '')),
    endpoints: lines.flatMap(
      (line) => / ipv[46] (\S+:\d+)$/.exec(line)?.[1]?.replace(/[[\]]/g, '') ?? [],
    ),
    hasNodeIds: findOption(block, 'node-id') !== undefined,
    isDirectPair:
      lines.filter((line) => /^(on|floating) /.test(line)).length === 2 &&
      !lines.some((line) => /^(proxy|stacked-on-top-of) | via proxy /.test(line)),
  };
}

/** Returns what the link lacks and how to add it, or undefined if it lacks nothing. */
export function describeLinkGaps(
  name: string,
  { options, isDirectPair }: DrbdLink,
): string | undefined {
  const gaps = [
    ...(options.has('cram-hmac-alg') && options.has('shared-secret')
      ? []
      : ['does not authenticate its peer']),
    ...(options.has('verify-alg') ? [] : ['has no verify-alg']),
  ];
  const fix = isDirectPair
    ? `run crm volume secure ${name}`
    : `set ${DRBD_LINK_OPTIONS.join(', ')} on all of its hosts`;
  return gaps.length === 0 ? undefined : `${name} ${gaps.join(' and ')}; ${fix}`;
}

/** The settings that authenticate a replication link, allow an online verification, and set its timers and rates. */
import {
  everyStatement,
  findOption,
  findResource,
  readStatements,
  type Statement,
} from './dump.ts';
import { DRBD_TUNING, type DrbdTuning, findMissingDrbdTuning } from './tuning.ts';

/** DRBD refuses a connection unless these options are equal on both hosts. */
export const DRBD_LINK_OPTIONS = ['cram-hmac-alg', 'shared-secret', 'verify-alg'] as const;

/** Distribution kernels have this digest built in, and allow it in FIPS mode. */
export const DRBD_DIGEST = 'sha256';

export type DrbdLinkOption = (typeof DRBD_LINK_OPTIONS)[number];

export type DrbdLink = {
  /** The options that have a value. They include the secret, so a link must not be printed or stored. */
  readonly options: ReadonlyMap<DrbdLinkOption, string>;
  readonly tuning: DrbdTuning;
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
  const valuesOf = <Name extends string>(names: readonly Name[]): ReadonlyMap<Name, string> =>
    new Map(
      names
        .map((option) => [option, findOption(byPrecedence, option) ?? ''] as const)
        .filter(([, value]) => value !== ''),
    );
  const lines = everyStatement(block).map(({ words }) => words.join(' '));
  return {
    options: valuesOf(DRBD_LINK_OPTIONS),
    tuning: valuesOf(DRBD_TUNING.map(({ option }) => option)),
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
export function describeLinkGaps(name: string, link: DrbdLink): string | undefined {
  const gaps = [describeSecurityGaps(name, link), describeTuningGaps(name, link)];
  return gaps.filter((each) => each !== undefined).join('; ') || undefined;
}

/** The command changes only the two nodes, and a larger resource may need other values. */
function describeTuningGaps(name: string, { tuning, isDirectPair }: DrbdLink): string | undefined {
  const missing = findMissingDrbdTuning(tuning);
  const effects = [
    ...(missing.some(({ section }) => section === 'disk') ? ['copy slowly'] : []),
    ...(missing.some(({ section }) => section === 'net') ? ['notice a lost peer late'] : []),
  ];
  return isDirectPair && effects.length > 0
    ? `${name} has DRBD's defaults, which ${effects.join(' and ')}; run crm setup update ${name}`
    : undefined;
}

function describeSecurityGaps(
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

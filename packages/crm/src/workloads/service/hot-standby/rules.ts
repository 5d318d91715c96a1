/** Determines which services can be a hot standby, and makes their check test the node's own instance. */
import { isIPv6 } from 'node:net';
import { bracketIpv6, checkedHostOf, isTimerUnit, parseCheck, parseDuration } from '@holdfast/base';
import { isSameAddress } from '@holdfast/base/addresses';
import { HOT_STANDBY_LIMIT_MS_MIN, isOwnHost } from '@holdfast/status';
import {
  type AnyAnswers,
  type Given,
  ifGiven,
  NONE,
  type Questions,
  refused,
} from '../../common/answers.ts';
import type { ApplicationAnswers } from '../../common/application.ts';
import { proposedCheck } from '../../common/checks.ts';
import { replaceAddress } from '../../common/setting-updates.ts';
import { hasDisk } from '../../volume/answers.ts';

export type HotStandbyAnswers = ApplicationAnswers &
  Given<{ hotStandbyLimit: string; replicationNetwork: string }>;

export const HAS_DISK =
  'a hot standby runs on both nodes, but only one of them can mount a replicated disk';
export const HAS_COMPANION =
  'a hot standby runs on both nodes, so it cannot follow another resource';

export function isHotStandby({ hotStandby }: Pick<ApplicationAnswers, 'hotStandby'>): boolean {
  return hotStandby === 'yes';
}

export function hotStandbyQuestions(answers: HotStandbyAnswers): Questions<HotStandbyAnswers> {
  const limit = ifGiven(answers, [
    { option: 'hotStandbyLimit', text: 'Time limit of the check', check: findLimitError } as const,
  ]);
  if (!isHotStandby(answers)) return limit;
  const storage = [
    ...(hasDisk(answers) ? (['disk'] as const) : []),
    ...(['mount', 'data', 'copyFrom', 'replicationNetwork'] as const),
  ];
  return [
    ...refused(answers, storage, `${HAS_DISK}; omit this option or --hot-standby`),
    ...refused(answers, ['with'], `${HAS_COMPANION}; omit this option or --hot-standby`),
    ...limit,
  ];
}

function findLimitError(text: string): string | undefined {
  const limit = parseDuration(text);
  return limit.ok && limit.value >= HOT_STANDBY_LIMIT_MS_MIN && /[a-z]$/.test(text)
    ? undefined
    : `expected a duration of at least ${HOT_STANDBY_LIMIT_MS_MIN}ms with its unit, such as 500ms or 2s`;
}

/** The answers must have the result of `localCheck`. */
export function findHotStandbyErrors(answers: HotStandbyAnswers): readonly string[] {
  const { address = [], service = [], hotStandbyLimit } = answers;
  if (!isHotStandby(answers))
    return hotStandbyLimit === undefined
      ? []
      : ['--hot-standby-limit applies only to a hot standby; add --hot-standby, or omit it'];
  return [
    ...(address.length === 0 ? ['only the address of a hot standby moves; add --address'] : []),
    ...service
      .filter(isTimerUnit)
      .map((unit) => `${unit} would run its job on both nodes; set it up as a separate service`),
    ...findLocalCheckErrors(answers),
  ].map((error) => `--hot-standby: ${error}`);
}

function findLocalCheckErrors(answers: HotStandbyAnswers): readonly string[] {
  const { check = NONE, ready = NONE, address = [] } = answers;
  if (check === NONE)
    return [
      `the address goes to a node whose check passes; add one, such as --check ${proposedCheck(answers)}`,
    ];
  return Object.entries({ check, ready }).flatMap(([option, text]) => {
    const host = foreignHostOf(text, address);
    return host === undefined
      ? []
      : `each node must check its own instance, but --${option} contacts ${host}; use localhost instead`;
  });
}

function foreignHostOf(check: string, addresses: readonly string[]): string | undefined {
  const target = parseCheck(check);
  if (!target.ok) return undefined;
  if (target.value.kind === 'command')
    return addresses.find((each) => replaceAddress(check, each, '') !== check);
  const host = checkedHostOf(target.value);
  return isOwnHost(host) ? undefined : host;
}

/** Replaces a floating address, at which the standby would reach the other node, with the loopback address. */
export function localCheck(check: string, addresses: readonly string[]): string {
  const target = parseCheck(check);
  if (!target.ok || target.value.kind === 'command') return check;
  const host = checkedHostOf(target.value);
  if (!addresses.some((each) => isSameAddress(each, host))) return check;
  const loopback = bracketIpv6(isIPv6(host) ? '::1' : '127.0.0.1');
  return check.trim().replace(/^(\w+:\/\/)?(\[[^\]]*\]|[^:/#?]+)/, `$1${loopback}`);
}

export function withLocalCheck<Answers extends ApplicationAnswers>(answers: Answers): Answers {
  const { check, ready, address = [] } = answers;
  return {
    ...answers,
    check: check && localCheck(check, address),
    ready: ready && localCheck(ready, address),
  };
}

export function storedCheck(check: string, { hotStandby, address }: AnyAnswers): string {
  return hotStandby === 'yes' && typeof address === 'object' ? localCheck(check, address) : check;
}

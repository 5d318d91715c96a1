/** Validates option values and describes problems to the user. */
import { formatDuration, parseCheck, parseDuration, parseScore } from '@holdfast/base';
import type { CibFault } from '../fault.ts';
import { parseDurationLeniently } from '../model/literals.ts';
import { type CibOption, type OptionType, parseOptionValue } from './option.ts';

export type OptionValueFault = Pick<CibFault, 'severity' | 'what'>;

/** `expectation` describes a valid value. It is set for errors only. */
type Diagnosis = OptionValueFault & { readonly expectation?: string };

/**
 * Returns the problem with a value, or undefined if the value is valid. `error` means that the cluster cannot parse
 * the value or would misread it. `warning` means that the cluster would interpret the value slightly differently from
 * how it is written.
 */
export function optionValueFault(
  option: Pick<CibOption, 'type' | 'oldWords'>,
  value: string,
): OptionValueFault | undefined {
  const fault = diagnoseValue(option, value);
  return fault && { severity: fault.severity, what: fault.what };
}

function diagnoseValue(
  option: Pick<CibOption, 'type' | 'oldWords'>,
  value: string,
): Diagnosis | undefined {
  const { type } = option;
  if (value === '#default' || option.oldWords.has(value.toLowerCase())) return undefined;
  switch (type) {
    case 'duration':
    case 'duration-or-auto':
      return type === 'duration-or-auto' && /^\s*-\d+$/.test(value)
        ? undefined
        : durationFault(value);
    case 'integer':
      return /^[+-]?\d+$/.test(value) ? undefined : expected('an integer');
    case 'score':
      return parseScore(value).ok ? undefined : expected('a number, INFINITY or -INFINITY');
    case 'check':
      return checkFault(value);
    case 'boolean':
    case 'paths':
    case 'positive-integer':
    case 'role':
    case 'text':
    case 'time-zone':
    default:
      return parseOptionValue(option, value) === undefined ? expected(wordsOf(type)) : undefined;
  }
}

/** Describes the expected value, or returns undefined if the value is valid or causes only a warning. */
export function expectedOptionValue(option: CibOption, value: string): string | undefined {
  return diagnoseValue(option, value)?.expectation;
}

function expected(what: string): Diagnosis {
  return { severity: 'error', what: `expected ${what}`, expectation: what };
}

function wordsOf(type: OptionType): string {
  if (type === 'boolean') return 'true or false';
  if (type === 'positive-integer') return 'an integer from 1 to 999999999';
  if (type === 'time-zone')
    return 'a time zone such as Europe/Berlin, UTC or +09:00; see timedatectl list-timezones';
  if (type === 'paths') return 'absolute paths without wildcards, such as /etc/nginx';
  if (type === 'role') return 'one of Started, Stopped, Promoted, Unpromoted';
  return typeof type === 'string' ? type : `one of ${type.join(', ')}`;
}

function checkFault(value: string): Diagnosis | undefined {
  const parsed = parseCheck(value);
  if (!parsed.ok) return { ...expected('a port, a URL or a command'), what: parsed.fault };
  const words = parsed.value.kind === 'command' ? parsed.value.command : [];
  return words.some((word) => /^(\|\|?|&&|;)$/.test(word))
    ? expected("one command, because no shell is run; use sh -c '…'")
    : undefined;
}

function durationFault(value: string): Diagnosis | undefined {
  const counted = parseDurationLeniently(value);
  if (counted === undefined) return expected('a duration such as 20s or 2min');
  const meant = parseDuration(value);
  if (meant.ok && meant.value === counted) return undefined;
  const taken = counted === 0 ? 'nothing' : formatDuration(counted);
  if (!meant.ok) {
    return expected(`one number and one unit, such as 90s; this value would be read as ${taken}`);
  }
  const what = `fractions are dropped, so this is read as ${taken}; write ${meant.value}ms`;
  return { severity: 'warning', what };
}

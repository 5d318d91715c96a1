/**
 * Handles the warnings in an agent's result: parses them from an executable's stderr, masks secrets, and limits their
 * number and length.
 */
import type { OperationWarning } from '@holdfast/executor';
import { printableLine } from './printable-text.ts';

export const WARNING_PREFIX = 'holdfast-warning:';

const WARNINGS_MAX = 8;
const CODE_MAX = 64;
const MESSAGE_MAX = 500;

/**
 * Parses lines of the form `holdfast-warning:CODE:[harmless:]MESSAGE`. If the message is missing, the code is used
 * as the message.
 */
export function parseAgentWarnings(stderr: string): readonly OperationWarning[] {
  if (!stderr.includes(WARNING_PREFIX)) return [];
  return stderr
    .split('\n')
    .filter((line) => line.startsWith(WARNING_PREFIX))
    .map((line) => {
      const [code = '', ...rest] = line.slice(WARNING_PREFIX.length).split(':');
      return rest.length > 1 && rest[0] === 'harmless'
        ? { code, message: rest.slice(1).join(':'), harmless: true }
        : { code, message: rest.join(':') };
    });
}

/** Validates, masks and truncates warnings. `warnings` is untrusted, because a plugin may be plain JavaScript. */
export function cleanAgentWarnings(
  warnings: unknown,
  mask: (text: string) => string,
): readonly OperationWarning[] {
  if (!Array.isArray(warnings)) return [];
  const clean = (value: unknown, limit: number): string =>
    typeof value === 'string' ? printableLine(mask(value), limit) : '';
  const byCode = new Map<string, OperationWarning>();
  for (const warning of warnings as readonly (Partial<Record<string, unknown>> | null)[]) {
    const code = clean(warning?.['code'], CODE_MAX) || 'warning';
    if (byCode.size === WARNINGS_MAX && !byCode.has(code)) break;
    byCode.set(code, {
      code,
      message: clean(warning?.['message'], MESSAGE_MAX) || code,
      ...(warning?.['harmless'] === true && { harmless: true }),
    });
  }
  return [...byCode.values()];
}

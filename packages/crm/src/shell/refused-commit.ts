/** A commit that the shell refuses never reaches the daemon: it is told, for `crm explain commit`. */
import { redactSecretValues } from '@holdfast/base';
import { cibSecretValues } from '@holdfast/cib';
import { fetchPrivateNames } from './private-parameters.ts';
import { callDaemonFromShell, type ConfigureDraft, type CrmShell } from './shell.ts';
import { typedWordsOfChange } from './typed-words.ts';

/** More than the daemon keeps. */
const REASONS_MAX = 16;

/** A daemon that does not take it, being older or for access rules, changes nothing for the user. */
export async function recordRefusedCommit(
  shell: CrmShell,
  { cib }: ConfigureDraft,
  code: 'invalid' | 'stale',
  reasons: readonly string[],
): Promise<void> {
  if (shell.cibFile !== undefined) return;
  const secrets = cibSecretValues(cib, await fetchPrivateNames(shell, [cib]));
  await callDaemonFromShell(shell, 'cib.refused', {
    code,
    reasons: reasons.slice(0, REASONS_MAX).map((text) => redactSecretValues(text, secrets)),
    words: redactSecretValues(await typedWordsOfChange(shell, cib), secrets),
    user: shell.options.user,
  });
}

/**
 * Notifies the daemon of commits that the shell itself rejects, so that `crm explain commit` can show them. The daemon
 * would otherwise never see these commits.
 */
import { cibMessageMasker } from '@holdfast/cib';
import { fetchPrivateNames } from './private-parameters.ts';
import { callDaemonFromShell, type ConfigureDraft, type CrmShell } from '../shell.ts';
import { typedWordsOfChange } from './recorded-commands.ts';

/** This limit is higher than the number of reasons that the daemon retains. */
const REASONS_MAX = 16;

/** Reports a rejected commit. Errors, such as an ACL denial, are ignored. */
export async function recordRefusedCommit(
  shell: CrmShell,
  { cib }: ConfigureDraft,
  code: 'invalid' | 'stale',
  reasons: readonly string[],
): Promise<void> {
  if (shell.cibFile !== undefined) return;
  const mask = cibMessageMasker(cib, await fetchPrivateNames(shell, [cib]));
  await callDaemonFromShell(shell, 'cib.refused', {
    code,
    reasons: reasons.slice(0, REASONS_MAX).map(mask),
    words: mask(await typedWordsOfChange(shell, cib)),
    user: shell.options.user,
  });
}

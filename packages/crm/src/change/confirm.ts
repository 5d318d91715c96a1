/** Obtains the user's consent to a plan. */
import { fail, ok, type Result } from '@holdfast/base';
import { askConfirmation, type CrmShell } from '../core/shell.ts';

export type Consent = {
  readonly yes: boolean;
  readonly overwrite: readonly string[];
};

/**
 * Each loss must be confirmed with its own token, which names the node and the content. Neither `--yes` nor `--force`
 * does that, because a script that passes them may have been written for other disks.
 */
export async function confirmPlan(
  shell: CrmShell,
  losses: readonly DataLoss[],
  { yes, overwrite }: Consent,
): Promise<Result<undefined, readonly string[]>> {
  const unconfirmed = losses.filter(({ token }) => !overwrite.includes(token));
  const { ask, confirm } = shell.io;
  if (unconfirmed.length > 0 && ask === undefined) {
    const options = unconfirmed.map(({ token }) => `--overwrite ${token}`).join(' ');
    return fail([
      `nothing was changed, because the plan replaces data; to confirm, add ${options}`,
    ]);
  }
  for (const { description, token } of unconfirmed) {
    const typed = await ask?.(`${description}.\nType ${token} to confirm: `, { isSecret: false });
    if (typed?.trim() !== token) return fail([`nothing was changed; ${token} was not confirmed`]);
  }
  if (yes || (await askConfirmation(shell, 'Apply this plan?'))) return ok(undefined);
  return fail([
    `nothing was changed${confirm === undefined ? '; to apply the plan, add --yes' : ''}`,
  ]);
}

/** Existing data that a plan replaces. */
export type DataLoss = {
  readonly description: string;
  /** The text that the user must enter to confirm. It names the node and the content. */
  readonly token: string;
};

/** Shows a plan, and obtains the user's consent to it. */
import { fail, ok, type Result } from '@holdfast/base';
import type { CrmShell } from '../core/shell.ts';
import { printOutline, printPlan } from './plan-text.ts';
import type { ChangePlan } from './plan.ts';

export type Consent = {
  readonly yes: boolean;
  readonly overwrite: readonly string[];
};

/** This precedes the question, because scripts wait for the released ending of a prompt. */
const DETAILS_HINT = '[d: details] ';

/** A plan that is about to be applied is outlined. The whole plan is shown on request, and if consent is missing. */
export async function presentPlan(
  shell: CrmShell,
  plan: ChangePlan,
  { yes = false, overwrite = [] }: Partial<Consent>,
): Promise<Result<undefined, string>> {
  const { confirm } = shell.io;
  const question = yes ? null : questionOf(shell, plan);
  const isAgreed = question === null;
  const showDetails = (): void => {
    printPlan(shell, plan);
  };
  if (isAgreed ? isOutlined(plan, overwrite) : confirm !== undefined) printOutline(shell, plan);
  else printPlan(shell, plan);
  const confirmed = await confirmLosses(
    shell,
    plan,
    overwrite,
    isAgreed ? undefined : confirm && showDetails,
  );
  if (!confirmed.ok || isAgreed) return confirmed;
  if (confirm === undefined) return refuseWithoutConsent(plan);
  return (await confirm(`${DETAILS_HINT}${question}`, undefined, showDetails))
    ? ok(undefined)
    : fail('nothing was changed');
}

function isOutlined(
  { summary, steps, losses = [] }: ChangePlan,
  overwrite: readonly string[],
): boolean {
  return (
    summary !== undefined &&
    steps.length > 0 &&
    losses.every(({ token }) => overwrite.includes(token))
  );
}

function refuseWithoutConsent({ consentOption = '--yes' }: ChangePlan): Result<undefined, string> {
  return fail(`nothing was changed; to apply the plan, add ${consentOption}`);
}

function questionOf(
  { options }: CrmShell,
  { steps, question = 'Apply this plan?', consentOption }: ChangePlan,
): string | null {
  return steps.length === 0 || (options.isForced && consentOption === undefined) ? null : question;
}

/**
 * Each loss must be confirmed with its own token, which names the node and the content. Neither `--yes` nor `--force`
 * does that, because a script that passes them may have been written for other disks.
 */
async function confirmLosses(
  { io: { ask } }: CrmShell,
  { losses = [] }: Pick<ChangePlan, 'losses'>,
  overwrite: readonly string[],
  showDetails?: () => void,
): Promise<Result<undefined, string>> {
  const unconfirmed = losses.filter(({ token }) => !overwrite.includes(token));
  if (unconfirmed.length > 0 && ask === undefined) {
    const options = unconfirmed.map(({ token }) => `--overwrite ${token}`).join(' ');
    return fail(`nothing was changed, because the plan replaces data; to confirm, add ${options}`);
  }
  const hint = showDetails === undefined ? '' : DETAILS_HINT;
  for (const { description, token } of unconfirmed) {
    const typed = await askToken(
      ask,
      `${description}.\n${hint}Type ${token} to confirm`,
      showDetails,
    );
    if (typed !== token) return fail(`nothing was changed; ${token} was not confirmed`);
  }
  return ok(undefined);
}

async function askToken(
  ask: CrmShell['io']['ask'],
  prompt: string,
  showDetails?: () => void,
): Promise<string | undefined> {
  for (;;) {
    const typed = (await ask?.(`${prompt}: `, { isSecret: false }))?.trim();
    if (typed !== 'd' || showDetails === undefined) return typed;
    showDetails();
  }
}

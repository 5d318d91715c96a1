/** Formats a plan for the user to review. */
import { maskSecretsInMessage } from '@holdfast/base';
import { type CrmShell, printShellWarning } from '../core/shell.ts';
import type { ChangePlan, PlanEntry } from './plan.ts';

export const DRY_RUN_TEXT = 'This was a dry run; nothing was changed.\n';

const INDENT = '     ';
const OUTLINE_TITLES_MAX = 8;

/** Masks the texts of a plan for the screen, for `--json` and for the record. The steps still use the real values. */
export function maskPlan(plan: ChangePlan): ChangePlan {
  const { steps, warnings = [], notes, summary, text } = plan;
  return {
    ...plan,
    steps: steps.map((step) => ({
      ...step,
      title: maskSecretsInMessage(step.title),
      details: maskLines(step.details),
    })),
    warnings: warnings.map(maskSecretsInMessage),
    notes: notes?.map(maskSecretsInMessage),
    ...(summary && { summary: maskLines(summary) }),
    ...(text !== undefined && { text: maskSecretsInMessage(text) }),
  };
}

/** A plan may list thousands of files. One search of all lines is much faster than a search of each. */
function maskLines(lines: readonly string[]): readonly string[] {
  const text = lines.join('\n');
  return maskSecretsInMessage(text) === text ? lines : lines.map(maskSecretsInMessage);
}

export function formatEntries(entries: readonly PlanEntry[], from = 0): string {
  const lines = entries.flatMap(({ title, details }, index) =>
    index < from
      ? []
      : [
          `${String(index + 1).padStart(2)}. ${title}`,
          ...details.map((line) => `${INDENT}${line}`),
        ],
  );
  return `${lines.join('\n')}\n`;
}

/** Prints every step with its commands. The worst effects are repeated at the end, because they have scrolled away. */
export function printPlan(shell: CrmShell, plan: ChangePlan): void {
  const { steps, from, losses = [] } = plan;
  const numbered =
    steps.length === 0
      ? 'Nothing needs to be changed.\n'
      : `\nPlan:\n${formatEntries(steps, from)}\n`;
  shell.io.out(plan.text ?? numbered);
  printRemarks(shell, plan);
  for (const { description, token } of losses)
    printShellWarning(shell, `${description} (confirm with --overwrite ${token})`);
  printIndented(shell, impactsOf(plan));
}

/** Prints what a user must know before the question. The disks that are erased and the services that stop come last. */
export function printOutline(shell: CrmShell, plan: ChangePlan): void {
  const { change, steps, from = 0, losses = [] } = plan;
  const titles = steps.slice(from).map(({ title }) => title);
  const omitted = titles.length - OUTLINE_TITLES_MAX;
  const [headline = '', ...lines] = plan.summary ?? [
    `crm ${change.kind} for ${change.subject}:`,
    ...(omitted > 1
      ? [...titles.slice(0, OUTLINE_TITLES_MAX), `and ${omitted} more steps`]
      : titles),
  ];
  printRemarks(shell, plan);
  shell.io.out(`\n${headline}\n`);
  printIndented(shell, [
    ...lines,
    ...impactsOf(plan),
    ...losses.map(({ description }) => `REPLACE DATA: ${description}.`),
  ]);
}

function impactsOf({ steps, from = 0 }: ChangePlan): readonly string[] {
  return [...new Set(steps.slice(from).flatMap(({ impact }) => impact ?? []))];
}

function printRemarks(shell: CrmShell, { notes = [], warnings = [] }: ChangePlan): void {
  for (const note of notes) shell.io.out(`${note}\n`);
  for (const warning of warnings) printShellWarning(shell, warning);
}

function printIndented({ io }: CrmShell, lines: readonly string[]): void {
  for (const line of lines) io.out(`  ${line}\n`);
}

/** Returns the fields that `--json` has for a plan. */
export function planFields(plan: ChangePlan): Readonly<Record<string, unknown>> {
  const { change, steps, from = 0, losses = [], warnings = [] } = plan;
  return {
    subject: change.subject,
    steps: steps
      .slice(from)
      .map(({ title, details, impact = null }) => ({ title, details, impact })),
    losses,
    warnings,
  };
}

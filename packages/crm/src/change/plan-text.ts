/** Formats a plan for the user to review. */

export type PlanEntry = { readonly title: string; readonly details: readonly string[] };

const INDENT = '     ';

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

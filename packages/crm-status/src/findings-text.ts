/** Words the list of findings for the status and the dashboard. */
import {
  type FindingCode,
  findingRule,
  findingsFrom,
  findingText,
  isWarningFinding,
} from '@holdfast/findings';
import type { Finding } from '@holdfast/ipc';

/** The codes for which the status works out causes and remedies, by the topic of the explanation. */
export const EXPLAINED_CODES = {
  silence: ['member-silent'],
  quorum: ['no-quorum', 'quorum-ignored'],
  nodes: ['member-offline', 'member-unclean', 'standby-on-fail', 'fencing-failed'],
  disks: ['state-unwritable'],
  links: ['link-down'],
  resources: ['resource-down', 'fence-device-down', 'resource-failed', 'past-failure'],
  restarts: ['resource-failing', 'instance-failing'],
  alerts: ['alert-failed'],
} satisfies Record<string, readonly FindingCode[]>;

const EXPLAINED: ReadonlySet<string> = new Set(Object.values(EXPLAINED_CODES).flat());

/** The status shows these in its summary, or under "Standby and Maintenance". */
const SHOWN_ELSEWHERE: ReadonlySet<string> = new Set<FindingCode>([
  'no-dc',
  'member-standby',
  'maintenance-mode',
]);

/** Returns true if the finding belongs under "What Is Wrong", which may need a scheduler run. */
export function isExplainedFinding({ code, agentCode }: Finding): boolean {
  return EXPLAINED.has(code) || agentCode !== undefined;
}

/** Returns the warnings, and every other finding that has no place in the status. */
export function warningLines(findings: readonly Finding[]): readonly string[] {
  const rest = findingsFrom('minor', findings)
    .filter((each) => !isWarningFinding(each) && !isExplainedFinding(each))
    .filter(({ code }) => !SHOWN_ELSEWHERE.has(code))
    .filter(({ impact, isCause }) => impact !== 'no-failover' || isCause !== true);
  return [...findings.filter(isWarningFinding), ...rest].map(findingText);
}

/** The order in which these labels are printed. */
const LABEL_ORDER = [
  'no DC',
  'no quorum',
  'offline node',
  'standby node',
  'failed resource',
  'silent node',
  'resource down',
  'resource warning',
  'failed alert',
  'not ready for failover',
];

/** Returns the warnings of `crm status simple`, which contain only codes and IDs. */
export function briefWarnings(findings: readonly Finding[]): readonly string[] {
  const shown = findingsFrom('minor', findings).filter(
    ({ code }) => findingRule(code).isSetting !== true,
  );
  const causes = new Set(shown.filter(({ isCause }) => isCause).map(({ code }) => code));
  const all = new Set([
    ...shown.flatMap(briefWarning),
    ...(causes.size === 0 ? [] : [`not ready for failover (${[...causes].join(' ')})`]),
  ]);
  const rank = (text: string): number =>
    [...LABEL_ORDER, ''].findIndex((label) => text.startsWith(label));
  return [...all].sort((a, b) => rank(a) - rank(b));
}

function briefWarning({ code, subject, node, agentCode, isCause }: Finding): readonly string[] {
  const place = `${subject === '' ? '' : `: ${subject}`}${node === null ? '' : ` on ${node}`}`;
  if (agentCode !== undefined) return [`resource warning${place} (${agentCode})`];
  const { label } = findingRule(code);
  return label === undefined && isCause === true ? [] : [`${label ?? code}${place}`];
}

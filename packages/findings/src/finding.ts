/** Creates findings and filters them by impact. */
import { maskSecretsInMessage } from '@holdfast/base';
import type { Finding } from '@holdfast/ipc';
import {
  FINDING_IMPACTS,
  type FindingCode,
  type FindingImpact,
  findingRule,
  type FindingRule,
} from './codes.ts';

export type FindingDetails = Partial<Omit<Finding, 'code' | 'impact' | 'text'>>;

const IMPACTS = Object.keys(FINDING_IMPACTS);

export function newFinding(code: FindingCode, text: string, details: FindingDetails = {}): Finding {
  const { impact } = findingRule(code);
  return {
    code,
    subject: '',
    node: null,
    impact,
    text: maskSecretsInMessage(text),
    fix: null,
    sinceMs: null,
    isAccepted: false,
    ...details,
  };
}

export function effectiveImpact({ impact, isAccepted }: Finding): FindingImpact {
  return isAccepted ? 'advice' : impact;
}

function rankOf(finding: Finding): number {
  return IMPACTS.indexOf(effectiveImpact(finding));
}

/** Returns the findings that have this impact or a more severe one, the most severe first. */
export function findingsFrom(
  impact: FindingImpact,
  findings: readonly Finding[],
): readonly Finding[] {
  return findings
    .filter((each) => rankOf(each) <= IMPACTS.indexOf(impact))
    .sort((a, b) => rankOf(a) - rankOf(b));
}

/** Returns the findings for which the heartbeat and `crm cluster health` fail. */
export function alarmingFindings(findings: readonly Finding[]): readonly Finding[] {
  return findingsFrom('attention', findings);
}

/** Returns true if one command removes both findings, such as a node in standby and the failover that it prevents. */
export function isSameProblem(one: Finding, other: Finding): boolean {
  const keyOf = ({ fix, text, change }: Finding): string =>
    fix !== null && (change !== undefined || fix.startsWith('crm ')) ? fix : text;
  return keyOf(one) === keyOf(other);
}

/** Keeps the first finding of each problem. */
export function distinctProblems(findings: readonly Finding[]): readonly Finding[] {
  return findings.filter(
    (each, at) => findings.findIndex((other) => isSameProblem(other, each)) === at,
  );
}

/** Returns the findings about tests that have no result, except the accepted ones. */
export function unexaminedFindings(findings: readonly Finding[]): readonly Finding[] {
  return findingsFrom('unproven', findings).filter(
    ({ code }) => findingRule(code).isUnexamined === true,
  );
}

/** Returns the findings about checks and monitors that cannot tell whether a running service works. */
export function inconclusiveFindings(findings: readonly Finding[]): readonly Finding[] {
  return unexaminedFindings(findings).filter(({ code }) => findingRule(code).hidesOutages === true);
}

export function findingBlocks(
  { code }: Pick<Finding, 'code'>,
  action: NonNullable<FindingRule['blocks']>[number],
): boolean {
  return findingRule(code).blocks?.includes(action) === true;
}

/** Returns true for a cause that matters only after a particular failure, and not for a planned move. */
export function isLatentCause({ code }: Pick<Finding, 'code'>): boolean {
  return findingRule(code).isLatent === true;
}

export function isWarningFinding({ code }: Pick<Finding, 'code'>): boolean {
  return findingRule(code).isWarning === true;
}

export function findingText({ text, fix }: Pick<Finding, 'text' | 'fix'>): string {
  return fix === null ? text : `${text}; fix: ${fix}`;
}

/** The output of `crm analyze --json`. The field names are a stable interface. */
import type { Analysis, Plan, Row } from '../analyze.ts';

export function analysisJson(analysis: Analysis): object {
  const { rows, pairs, weakPoints, findings, assumptions, limitations } = analysis;
  return {
    unsafe: analysis.isUnsafe,
    complete: limitations.length === 0,
    placement: Object.fromEntries(analysis.placement),
    rows: rows.map(rowJson),
    pairs: pairs?.map(rowJson) ?? null,
    singlePointsOfFailure: weakPoints.map((point) => ({
      rows: point.rows.map(({ label }) => label),
      problem: point.problem,
      fix: point.fix,
    })),
    findings: findings.map(({ kind, isUnsafe, node, text, fix }) => ({
      kind,
      unsafe: isUnsafe,
      node,
      problem: text,
      fix,
    })),
    assumptions,
    notAnalyzed: limitations,
  };
}

export function storyJson({ assumptions, limitations }: Plan, row: Row): object {
  return { ...rowJson(row), events: row.story, assumptions, notAnalyzed: limitations };
}

function rowJson({ label, failures, outcome, runs }: Row): object {
  return {
    row: label,
    id: failures.map(({ id }) => id).join('+'),
    failures: failures.map(({ title }) => title),
    verdict: outcome.verdict,
    cause: outcome.cause ?? null,
    recoveryMs: outcome.recoveryMs ?? null,
    moved: outcome.hasMoved,
    movesAfterReboot: outcome.movesAfterReboot,
    unavailable: outcome.unavailable,
    switchedOff: outcome.switchedOff,
    unconfirmed: outcome.unconfirmed,
    runs,
  };
}

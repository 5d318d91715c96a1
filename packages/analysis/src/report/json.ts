/** The output of `crm analyze --json`. The field names are a stable interface. */
import type { Analysis, Plan, Row, WeakPoint } from '../analyze.ts';
import { stepsOf } from '../failures.ts';

export function analysisJson(analysis: Analysis): object {
  const { rows, pairs, weakPoints, findings, assumptions, limitations } = analysis;
  return {
    unsafe: analysis.isUnsafe,
    complete: limitations.length === 0,
    placement: Object.fromEntries(analysis.placement),
    rows: rows.map(rowJson),
    pairs: pairs?.map(rowJson) ?? null,
    singlePointsOfFailure: weakPoints.map(problemJson),
    restarts: analysis.restarts.map(rowJson),
    restartProblems: analysis.restartProblems.map(problemJson),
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

function problemJson({ rows, problem, fix }: WeakPoint): object {
  return { rows: rows.map(({ label }) => label), problem, fix };
}

function rowJson({ label, failures, outcome, network, runs }: Row): object {
  return {
    row: label,
    id: failures.map(({ id }) => id).join('+'),
    failures: stepsOf(failures).map(({ title }) => title),
    verdict: outcome.verdict,
    cause: outcome.cause ?? null,
    recoveryMs: outcome.recoveryMs ?? null,
    moved: outcome.hasMoved,
    movesAfterReboot: outcome.movesAfterReboot,
    unavailable: outcome.unavailable,
    switchedOff: outcome.switchedOff,
    unconfirmed: outcome.unconfirmed,
    network: network.effects,
    runs,
  };
}

/** Finds a decision by name, regardless of its age, together with the surrounding events. */
import { ok, type Result } from '@holdfast/base';
import { parseReportWindow } from '../report/time-window.ts';
import type { CrmShell } from '../../core/shell.ts';
import { readClusterHistory } from './fetch.ts';
import { findDecision } from './find-decision.ts';
import type { ClusterDecision, ClusterHistory } from './merge.ts';

const AROUND_MS = 15 * 60_000;

export async function findDecisionWithEvents(
  shell: CrmShell,
  name: string | undefined,
  isLocal: boolean,
): Promise<
  Result<{ readonly decision: ClusterDecision; readonly history: ClusterHistory }, string>
> {
  const window = parseReportWindow(undefined, undefined, shell.io.now());
  if (!window.ok) return window;
  const history = await readClusterHistory(shell, window.value, isLocal);
  const found = findDecision(history.decisions, name);
  if (!found.ok) return found;
  const { atMs } = found.value;
  if (atMs - AROUND_MS >= window.value.fromMs) return ok({ decision: found.value, history });
  const around = { fromMs: atMs - AROUND_MS, toMs: atMs + AROUND_MS };
  const older = await readClusterHistory(shell, around, isLocal);
  const again = findDecision(older.decisions, found.value.name);
  return again.ok ? ok({ decision: again.value, history: older }) : again;
}

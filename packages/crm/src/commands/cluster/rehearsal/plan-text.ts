/** Formats the plan of a rehearsal. */
import { listOf } from '@holdfast/base';
import type { RehearsalRound } from '@holdfast/ipc';

const CHECKS_LISTED = 3;

export function rehearsalPlanText(rounds: readonly RehearsalRound[]): string {
  const steps = rounds.flatMap(stepsOf).map((step, index) => `  ${index + 1}. ${step}\n`);
  const cycle = rounds.some(({ devices }) => devices.length > 0)
    ? 'When this host is power-cycled, your session ends; the rehearsal continues, and crm status shows the result.\n'
    : '';
  return `Plan:\n${steps.join('')}${interruptionText(rounds)}\n${cycle}`;
}

function interruptionText(rounds: readonly RehearsalRound[]): string {
  const moves = rounds.flatMap((round) => round.moves);
  const cold = moves.filter(({ isLive }) => isLive !== true).map(({ resource }) => resource);
  if (cold.length === moves.length) return 'Each move interrupts the services.';
  return cold.length === 0
    ? 'Each move is a live migration.'
    : `The moves interrupt ${listOf([...new Set(cold)])}; the other services migrate live.`;
}

function checksText(checks: RehearsalRound['checks']): string {
  return checks.length > CHECKS_LISTED
    ? `${checks.length} checks of the services and their ports (--dry-run --json lists them)`
    : listOf(checks.map(({ label }) => label));
}

function stepsOf({
  node,
  peer,
  moves,
  checks,
  devices,
  remaining,
  watchdog,
}: RehearsalRound): readonly string[] {
  const moved = moves.map(
    ({ resource, task, to }) =>
      `${task === 'promote' ? 'the promoted role of ' : ''}${resource} to ${to}`,
  );
  const stopped = remaining.length === 0 ? '' : ` This interrupts ${listOf(remaining)} on ${node}.`;
  const cycles = devices.map(
    (device) =>
      `${device === watchdog ? `Let the watchdog RESET ${node}` : `Power ${node} OFF and on with ${device}`}, and wait until it rejoins.${stopped}`,
  );
  if (moves.length === 0) return cycles;
  return [
    `Move ${listOf(moved)}.`,
    checks.length === 0
      ? 'Rely on the monitors, because no client check could be derived. To add one, use --check or set service-check.'
      : `From ${node}, try ${checksText(checks)}.`,
    ...cycles,
    `Move back to ${node}${checks.length === 0 ? '' : `, and repeat the checks from ${peer}`}.`,
  ];
}

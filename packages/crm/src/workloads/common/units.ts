/** Hands a systemd unit over to the cluster. */
import { shellLine } from '@holdfast/base';
import type { HostStep } from './plan.ts';

type UnitState = { readonly node: string; readonly isEnabled: boolean; readonly isActive: boolean };

/** Returns the steps that disable and stop the unit, as far as that is necessary. */
export function releaseUnitSteps(
  unit: string,
  { node, isEnabled, isActive }: UnitState,
): readonly HostStep[] {
  const actions = [
    ...(isEnabled ? [['disable', 'enable'] as const] : []),
    ...(isActive ? [['stop', 'start'] as const] : []),
  ];
  if (actions.length === 0) return [];
  return [
    {
      kind: 'commands',
      node,
      title: `${actions.map(([action]) => action).join(' and ')} ${unit}, because the cluster takes over its job`,
      impact: isActive ? `STOP ${unit} on ${node}; from now on, the cluster starts it.` : undefined,
      commands: actions.map(([action]) => shellLine('systemctl', action, unit)),
      undo: actions.map(([, reverse]) => shellLine('systemctl', reverse, unit)),
    },
  ];
}

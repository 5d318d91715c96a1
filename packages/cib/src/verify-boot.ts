/** Finds cluster-managed services that a node's init system also starts. */
import { everyResource } from './every-resource.ts';
import type { CibFault } from './fault.ts';
import type { Configuration } from './model.ts';
import { metaOption } from './typed-options.ts';
import { metaAttributesOf } from './merged-attributes.ts';

/** Warns about managed resources that are among `units`, the units that systemd starts at boot on `node`. */
export function verifyCibBootUnits(
  configuration: Configuration,
  node: string,
  units: readonly string[],
): readonly CibFault[] {
  return [...everyResource(configuration.resources)].flatMap((each): readonly CibFault[] => {
    if (each.kind !== 'primitive' || !['systemd', 'service'].includes(each.agent.class)) return [];
    const { type } = each.agent;
    const unit = units.find((name) => name === type || name === `${type}.service`);
    if (unit === undefined || !metaOption(metaAttributesOf(configuration, each), 'is-managed'))
      return [];
    const what = `systemd starts this service on ${node} at every boot, even if it is running elsewhere; on that node, run: systemctl disable ${unit}`;
    return [{ severity: 'warning', element: each.id, attribute: 'type', value: type, what }];
  });
}

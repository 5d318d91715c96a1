/** Finds resources that use a DRBD device without being tied to the promotion of its volume. */
import type { AgentName } from '@holdfast/base';
import type { CibFault } from '../fault.ts';
import { everyResource } from '../model/every-resource.ts';
import type { Configuration, Resource } from '../model/model.ts';
import { mergeNvSets } from '../options/merge-nvsets.ts';
import { metaAttributesOf } from '../options/merged-attributes.ts';
import { metaOption } from '../options/typed-options.ts';
import { dependenciesOf, promotionOf } from './dependencies.ts';

export type UntiedVolumeUser = {
  readonly resource: string;
  /** The problem as a clause, and the commands that add the missing constraints. */
  readonly text: string;
  readonly commands: readonly string[];
};

type Volume = {
  readonly clone: string;
  readonly primitive: string;
  readonly agent: AgentName;
  readonly name: string;
  /** The parameter `drbdconf` of `ocf:linbit:drbd`. */
  readonly file: string | undefined;
  readonly isManaged: boolean;
  /** If true, the other copy belongs to another cluster. */
  readonly hasOneInstance: boolean;
};

const DEVICE = /^\/dev\/drbd(?:\/by-res\/([^/]+))?/;

export function verifyVolumeUsers(configuration: Configuration): readonly CibFault[] {
  return untiedVolumeUsers(configuration).map(({ resource: element, text, commands }) => ({
    severity: 'warning',
    element,
    attribute: '',
    value: '',
    what: `${text}; run ${commands.join(' and ')}`,
  }));
}

/** A device without a promotable clone is not reported, because DRBD 9 can promote it automatically. */
export function untiedVolumeUsers(configuration: Configuration): readonly UntiedVolumeUser[] {
  const volumes = configuredVolumes(configuration);
  if (volumes.length === 0) return [];
  return configuration.resources.flatMap((top) =>
    [...everyResource([top])].flatMap((user) => {
      const device = DEVICE.exec(parameterOf(user, 'device') ?? parameterOf(user, 'path') ?? '');
      if (device === null) return [];
      // A minor number does not show which volume it belongs to, so any of them will do.
      const candidates = volumes.filter(({ name }) => (device[1] ?? name) === name);
      const dependencies = dependenciesOf(configuration, user.id);
      const [best] = candidates
        .map(({ clone, primitive }) => ({
          clone,
          missing: (['colocation', 'order'] as const).filter(
            (kind) => !dependencies[kind].has(promotionOf(primitive)),
          ),
        }))
        .sort((a, b) => a.missing.length - b.missing.length);
      if (best === undefined || best.missing.length === 0) return [];
      const clone = candidates.length > 1 && best.missing.length > 1 ? 'VOLUME' : best.clone;
      const commands = {
        colocation: `crm configure colocation ${top.id}-with-${clone} inf: ${top.id} ${clone}:Promoted`,
        order: `crm configure order ${clone}-before-${top.id} Mandatory: ${clone}:promote ${top.id}:start`,
      };
      return {
        resource: user.id,
        text: `${user.id} uses ${device.input}, but no ${best.missing.join(' or ')} constraint ties it to the promotion of ${clone === 'VOLUME' ? `its VOLUME (${candidates.map((each) => each.clone).join(' or ')})` : clone}, so its start can fail`,
        commands: best.missing.map((kind) => commands[kind]),
      };
    }),
  );
}

/** Returns the promotable resources that manage a DRBD resource. `name` is the name in drbd.conf. */
export function configuredVolumes(configuration: Configuration): readonly Volume[] {
  return configuration.resources.flatMap((top) => volumesIn(configuration, top));
}

function volumesIn(configuration: Configuration, top: Resource): readonly Volume[] {
  if (top.kind !== 'clone' || !top.promotable) return [];
  return [...everyResource([top.child])].flatMap((each) => {
    const name = parameterOf(each, 'drbd_resource');
    if (name === undefined || each.kind !== 'primitive') return [];
    const meta = metaAttributesOf(configuration, each, {}, [top.child, top]);
    return {
      ...{ clone: top.id, primitive: each.id, agent: each.agent, name },
      file: parameterOf(each, 'drbdconf'),
      isManaged: metaOption(meta, 'is-managed') && !metaOption(meta, 'maintenance'),
      hasOneInstance: meta.get('clone-max') === '1',
    };
  });
}

function parameterOf({ instance }: Resource, name: string): string | undefined {
  return mergeNvSets(instance).get(name);
}

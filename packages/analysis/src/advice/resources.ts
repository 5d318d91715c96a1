/** Gives advice for the outcomes that depend on the settings of resources: double ownership, stops and placement. */
import { listOf, MINUS_INFINITY } from '@holdfast/base';
import {
  clusterOption,
  dataProtectionOf,
  deleteConstraintsCommand,
  type LocationConstraint,
  mergeNvSets,
  nodeOption,
  OUTDATED_COPY_ADVICE,
} from '@holdfast/cib';
import type { Design } from '../design/design.ts';
import { onFailOf, type DesignPrimitive } from '../design/services.ts';
import { shortListOf } from '../text.ts';
import { enableFencing, type Fix } from './fixes.ts';
import { type Advice, inspect, manual, type Situation, wiringAdvice } from './situation.ts';

export function adviseTwoOwners(situation: Situation): Advice {
  const { design, failure } = situation;
  const ignoring = design.services.filter((service) => onFailOf(service, 'stop') === 'ignore');
  if (failure.fault.kind === 'stop-failure' && ignoring.length > 0)
    return {
      problem: 'A failed stop counts as a success, so the resource starts a second time.',
      fix: fenceAfterFailedStop(ignoring),
    };
  if (!isFencingEnabled(design))
    return {
      problem:
        'Fencing is disabled, so a node starts resources that are still running on the node that it has lost.',
      fix: enableFencing(design),
    };
  const impatient = design.services.filter(({ meta }) =>
    /^(nothing|quorum)$/i.test(meta.get('requires') ?? ''),
  );
  if (impatient.length > 0)
    return {
      problem: `The "requires" setting of ${shortListOf(impatient.map(({ id }) => id))} allows a start before the lost node is fenced.`,
      fix: {
        text: 'Require fencing.',
        commands: impatient.map(({ id }) => `crm resource meta ${id} set requires fencing`),
      },
    };
  const miswired = wiringAdvice(situation);
  if (miswired !== undefined) return miswired;
  if (!clusterOption(design.configuration, 'startup-fencing'))
    return {
      problem: 'A node that boots alone assumes that the others run nothing.',
      fix: {
        text: 'Enable startup fencing.',
        commands: ['crm configure property startup-fencing=true'],
      },
    };
  return inspect(situation, 'A resource is active on two nodes.');
}

export function adviseFailedStop(situation: Situation): Advice {
  const { design } = situation;
  const problem =
    'After a failed stop, the resource is blocked until you repair it and run "crm resource cleanup".';
  if (!isFencingEnabled(design)) return { problem, fix: enableFencing(design) };
  const blocking = design.services.filter(
    (service) => (onFailOf(service, 'stop') ?? 'fence') !== 'fence',
  );
  if (blocking.length === 0) return inspect(situation, problem);
  return { problem, fix: fenceAfterFailedStop(blocking) };
}

function fenceAfterFailedStop(services: readonly DesignPrimitive[]): Fix {
  return {
    text: 'Fence the node after a failed stop.',
    commands: setOnFail(services, 'stop', 'fence'),
  };
}

export function advisePlacement({ design, outcome, failure }: Situation): Advice {
  const { nodes, constraints } = design.configuration;
  const down = design.services.filter(({ id }) => outcome.unavailable.includes(id));
  const problem = `No remaining node may run ${shortListOf(outcome.unavailable)}.`;
  const passive = down.filter((service) =>
    /^(ignore|block|stop)$/.test(onFailOf(service, 'monitor') ?? ''),
  );
  if (failure.fault.kind === 'service-crash' && passive.length > 0)
    return {
      problem: 'The "on-fail" setting of the monitor prevents recovery.',
      fix: {
        text: 'Restart the resource after a failure.',
        commands: setOnFail(passive, 'monitor', 'restart'),
      },
    };
  const standby = nodes
    .filter(({ attributes }) => nodeOption(mergeNvSets(attributes), 'standby'))
    .map(({ name }) => name);
  if (standby.length > 0)
    return {
      problem,
      fix: {
        text: `End the standby of ${listOf(standby)}.`,
        commands: standby.map((name) => `crm node online ${name}`),
      },
    };
  const bans = constraints
    .filter((each) => each.kind === 'location' && isBan(each, down))
    .map(({ id }) => id);
  const deletion = deleteConstraintsCommand(design.configuration, bans);
  if (deletion !== undefined)
    return {
      problem,
      fix: {
        text: 'Remove the location constraint, unless the restriction is intended.',
        commands: [deletion],
      },
    };
  const fence = constraints.find(
    (each) => bans.includes(each.id) && dataProtectionOf(each) === 'outdated-copy',
  );
  if (fence !== undefined)
    return {
      problem: `${problem} DRBD has added the constraint ${fence.id}, because a copy may be outdated.`,
      fix: manual(
        `Keep the constraint, because an outdated copy that is promoted loses the writes that it lacks. Instead, ${OUTDATED_COPY_ADVICE}.`,
      ),
    };
  const [first = ''] = outcome.unavailable;
  return {
    problem,
    fix: {
      text: 'Allow the resource on another node. This command shows what restricts it.',
      commands: [`crm explain ${first}`],
    },
  };
}

function isBan(
  { what, score, rules }: LocationConstraint,
  services: readonly DesignPrimitive[],
): boolean {
  const isAffected =
    what.kind === 'resource' && services.some(({ id, top }) => what.id === id || what.id === top);
  const isStatic = ({ expressions }: LocationConstraint['rules'][number]): boolean =>
    expressions.every((each) => each.kind !== 'attribute' || each.attribute === '#uname');
  return (
    isAffected &&
    (score === MINUS_INFINITY ||
      rules.some((rule) => /^-inf/i.test(rule.score ?? '') && isStatic(rule)))
  );
}

function isFencingEnabled({ configuration }: Design): boolean {
  return clusterOption(configuration, 'stonith-enabled');
}

function setOnFail(
  services: readonly DesignPrimitive[],
  operation: string,
  value: string,
): readonly string[] {
  return services.map(({ id }) => `crm configure set ${id}.${operation}.on-fail ${value}`);
}

/** Selects the change that removes a single point of failure, from the cause of the outage and the design. */
import { MINUS_INFINITY } from '@holdfast/base';
import { clusterOption, type LocationConstraint, mergeNvSets, nodeOption } from '@holdfast/cib';
import type { Design } from '../design/design.ts';
import { onFailOf, type Service } from '../design/services.ts';
import type { Failure } from '../failures.ts';
import type { Finding } from '../findings.ts';
import type { Cause, Outcome } from '../run/outcome.ts';
import { listOf, shortListOf } from '../text.ts';
import {
  addFencingDelay,
  addLink,
  addSecondMethod,
  enableFencing,
  type Fix,
  hasArbitrator,
} from './fixes.ts';

export type Advice = { readonly problem: string; readonly fix: Fix };

export type Situation = {
  readonly design: Design;
  readonly findings: readonly Finding[];
  /** The node that runs the most services, and that should therefore win a fence race. */
  readonly busiest: Design['nodes'][number];
  readonly failure: Failure;
  readonly outcome: Outcome;
};

const ADVISERS: Readonly<Record<Cause, (situation: Situation) => Advice>> = {
  'two-owners': adviseTwoOwners,
  'mutual-fencing': ({ design, busiest }) => ({
    problem: 'Both nodes fence each other at the same time.',
    fix: addFencingDelay(design, busiest),
  }),
  'wrong-node-fenced': (situation) =>
    wiringAdvice(situation) ?? inspect(situation, 'Fencing switches off the wrong node.'),
  'fencing-loop': adviseLoop,
  unsettled: (situation) => inspect(situation, 'The cluster never reaches a stable state.'),
  'no-power': ({ design }) => ({
    problem: 'Every node loses power.',
    fix: manual(
      design.nodes.length === 1
        ? 'Add a second node.'
        : 'Connect the nodes to separate power sources, or give each node a second supply from another source.',
    ),
  }),
  'no-node-left': (situation) =>
    situation.design.nodes.length === 1
      ? { problem: 'The cluster has only one node.', fix: manual('Add a second node.') }
      : inspect(situation, 'No node is left running.'),
  'fencing-blocked': adviseBlocked,
  'waiting-for-all': adviseQuorum,
  'no-quorum': adviseQuorum,
  'not-monitored': ({ design }) => {
    const ids = design.services.filter(({ monitorMs }) => monitorMs === 0).map(({ id }) => id);
    return {
      problem: `The cluster does not notice a crash of ${shortListOf(ids)}.`,
      fix: {
        text: 'Add a recurring monitor.',
        commands: ids.map((id) => `crm configure monitor ${id} 10s`),
      },
    };
  },
  'failed-stop': adviseFailedStop,
  'no-eligible-node': advisePlacement,
};

export function advise(situation: Situation): Advice | undefined {
  const { cause, unconfirmed } = situation.outcome;
  if (cause !== undefined) return ADVISERS[cause](situation);
  if (unconfirmed.length === 0) return undefined;
  const problem =
    'The resources continue, but the lost node cannot be fenced. Resources that run there would not be recovered.';
  return { problem, fix: adviseBlocked(situation).fix };
}

function manual(text: string): Fix {
  return { text, commands: [] };
}

function inspect({ failure }: Situation, problem: string): Advice {
  return {
    problem,
    fix: manual(`Run this command again with --show ${failure.id} to see the sequence of events.`),
  };
}

function isFencingEnabled({ configuration }: Design): boolean {
  return clusterOption(configuration, 'stonith-enabled');
}

function wiringAdvice({ findings }: Situation): Advice | undefined {
  const finding = findings.find(({ isUnsafe }) => isUnsafe);
  return finding && { problem: finding.text, fix: finding.fix };
}

function setOnFail(
  services: readonly Service[],
  operation: string,
  value: string,
): readonly string[] {
  return services.map(({ id }) => `crm configure set ${id}.${operation}.on-fail ${value}`);
}

function adviseTwoOwners(situation: Situation): Advice {
  const { design, failure } = situation;
  const ignoring = design.services.filter((service) => onFailOf(service, 'stop') === 'ignore');
  if (failure.fault.kind === 'stop-failure' && ignoring.length > 0)
    return {
      problem: 'A failed stop counts as a success, so the resource starts a second time.',
      fix: {
        text: 'Fence the node after a failed stop.',
        commands: setOnFail(ignoring, 'stop', 'fence'),
      },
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
  if (
    wiringAdvice(situation) === undefined &&
    !clusterOption(design.configuration, 'startup-fencing')
  )
    return {
      problem: 'A node that boots alone assumes that the others run nothing.',
      fix: {
        text: 'Enable startup fencing.',
        commands: ['crm configure property startup-fencing=true'],
      },
    };
  return wiringAdvice(situation) ?? inspect(situation, 'A resource is active on two nodes.');
}

function changeQuorum(text: string, option: string): Fix {
  return {
    text,
    commands: [`crm corosync set quorum.${option} 1`, 'crm corosync push', 'crm corosync reload'],
  };
}

function adviseLoop(situation: Situation): Advice {
  const { configuration, conf } = situation.design;
  const problem = 'A fenced node boots and fences the other node, which then does the same.';
  const waitsForAll = conf.quorum.waitForAll ?? conf.quorum.twoNode;
  const isIgnored = clusterOption(configuration, 'no-quorum-policy') === 'ignore';
  if (waitsForAll && !isIgnored)
    return inspect(situation, 'A node is fenced or reset again and again.');
  const needsTwoNode =
    conf.nodes.length === 2 && !conf.quorum.twoNode && !hasArbitrator(situation.design);
  const commands = [
    ...(needsTwoNode ? ['crm corosync set quorum.two_node 1'] : []),
    ...(waitsForAll ? [] : changeQuorum('', 'wait_for_all').commands),
    ...(isIgnored ? ['crm configure property no-quorum-policy=stop'] : []),
  ];
  return { problem, fix: { text: 'Make a node that boots alone wait for the others.', commands } };
}

function adviseBlocked(situation: Situation): Advice {
  const { design, outcome } = situation;
  const unprotected = enableFencing(design);
  const hasWatchdogs = design.hosts.some(({ watchdogMs }) => watchdogMs !== undefined);
  if (unprotected.commands.length > 1 && !hasWatchdogs)
    return { problem: `No device can fence ${listOf(outcome.unconfirmed)}.`, fix: unprotected };
  if (situation.failure.fault.kind === 'hardware' && outcome.unpowered.length === 0)
    return {
      problem: 'The nodes lose each other and their fence devices at the same time.',
      fix: addLink(design),
    };
  const reason = outcome.unconfirmed.every((node) => outcome.unpowered.includes(node))
    ? 'No fence device can confirm that a node without power is off'
    : 'The lost node cannot be fenced';
  return {
    problem: `${reason}, so recovery waits for "crm fence confirm".`,
    fix: addSecondMethod(design),
  };
}

function adviseQuorum({ design, outcome }: Situation): Advice {
  const { nodes, conf } = design;
  if (outcome.isArbitratorLost)
    return {
      problem: 'The nodes lose each other and the arbitrator at the same time, so none has quorum.',
      fix: manual(
        'Give the arbitrator a host, a power source and a network path that the nodes and their links do not depend on.',
      ),
    };
  if (nodes.length === 2 && !hasArbitrator(design) && !conf.quorum.twoNode)
    return {
      problem: 'One of two nodes does not have quorum.',
      fix: changeQuorum(
        'Enable two-node mode, or add an arbitrator. Two-node mode needs working fencing.',
        'two_node',
      ),
    };
  if (outcome.unpowered.length > 1)
    return {
      problem: 'Too many nodes lose power together for the others to have quorum.',
      fix: manual(
        'Distribute the nodes over independent power sources, so that each supplies less than half of the votes.',
      ),
    };
  return {
    problem: 'The nodes lose contact with each other, and no partition has quorum.',
    fix: addLink(design),
  };
}

function adviseFailedStop(situation: Situation): Advice {
  const { design } = situation;
  const problem =
    'After a failed stop, the resource is blocked until you repair it and run "crm resource cleanup".';
  if (!isFencingEnabled(design)) return { problem, fix: enableFencing(design) };
  const blocking = design.services.filter(
    (service) => (onFailOf(service, 'stop') ?? 'fence') !== 'fence',
  );
  if (blocking.length === 0) return inspect(situation, problem);
  return {
    problem,
    fix: {
      text: 'Fence the node after a failed stop.',
      commands: setOnFail(blocking, 'stop', 'fence'),
    },
  };
}

function advisePlacement({ design, outcome, failure }: Situation): Advice {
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
  if (bans.length > 0)
    return {
      problem,
      fix: {
        text: 'Remove the location constraint, unless the restriction is intended.',
        commands: [`crm configure delete ${bans.join(' ')}`],
      },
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

function isBan({ what, score, rules }: LocationConstraint, services: readonly Service[]): boolean {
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

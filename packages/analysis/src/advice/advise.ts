/** Selects the change that removes a single point of failure, from the cause of the outage and the design. */
import { listOf } from '@holdfast/base';
import type { Cause } from '../run/outcome.ts';
import { seconds, shortListOf } from '../text.ts';
import {
  addFencingDelay,
  addLink,
  addSecondMethod,
  enableFencing,
  hasArbitrator,
  nodesWithoutDevice,
  quorumOptionCommands,
  waitAfterBootCommands,
} from './fixes.ts';
import { adviseFailedStop, advisePlacement, adviseTwoOwners } from './resources.ts';
import { type Advice, inspect, manual, type Situation, wiringAdvice } from './situation.ts';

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
  'no-node-left': adviseNoNodeLeft,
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
  'operation-timeout': ({
    design: {
      layout: { times },
    },
  }) => ({
    problem: 'An operation takes longer than its timeout.',
    fix: manual(
      `Give each start and promote a timeout well above ${seconds(times.start)}, and each stop and demote one well above ${seconds(times.stop)}.`,
    ),
  }),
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

function adviseLoop(situation: Situation): Advice {
  const commands = waitAfterBootCommands(situation.design);
  if (commands.length === 0)
    return inspect(situation, 'A node is fenced or reset again and again.');
  return {
    problem: 'A fenced node boots and fences the other node, which then does the same.',
    fix: { text: 'Make a node that boots alone wait for the others.', commands },
  };
}

function adviseNoNodeLeft(situation: Situation): Advice {
  const { design, failure, outcome } = situation;
  if (design.nodes.length === 1)
    return { problem: 'The cluster has only one node.', fix: manual('Add a second node.') };
  if (failure.fault.kind !== 'hardware' || design.layout.diskPaths.length === 0)
    return inspect(situation, 'No node is left running.');
  const problem = 'A node that loses its peer and the shared disks together resets itself.';
  const ownPower = manual(
    'Give the shared disks a power source that no node depends on, or use three disks with separate sources.',
  );
  return { problem, fix: outcome.unpowered.length === 0 ? addLink(design) : ownPower };
}

function adviseBlocked(situation: Situation): Advice {
  const { design, outcome } = situation;
  const hasWatchdogs = design.hosts.some(({ watchdogMs }) => watchdogMs !== undefined);
  if (nodesWithoutDevice(design).length > 0 && !hasWatchdogs)
    return {
      problem: `No device can fence ${listOf(outcome.unconfirmed)}.`,
      fix: enableFencing(design),
    };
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
      fix: {
        text: 'Enable two-node mode, or add an arbitrator. Two-node mode needs working fencing.',
        commands: quorumOptionCommands(['two_node']),
      },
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

/** Operator actions that leave the configuration alone. */
import { between, type Host, pick, withRelease, type World } from '@holdfast/world';
import { OPERATOR_USER } from '../run/operator.ts';
import { votesOf } from '../scenario/scenario.ts';
import { send } from './configuration-actions.ts';
import { startDaemonAfterward } from './host-faults.ts';
import { RELOAD } from './reloads.ts';
import {
  type Action,
  AFTER_LOSS,
  AFTER_MOVE,
  drawLongDuration,
  drawPrimitive,
  type StepKind,
  type StepKinds,
} from './step-kind.ts';

/** Defines a cleanup. Half of them are limited to one resource, and the value `node` limits one to the step's node. */
function cleanup(verb: string, isOnlyFailed: boolean): StepKind {
  return {
    weight: 7,
    isExplainable: true,
    causes: AFTER_MOVE,
    methods: ['resource.cleanup'],
    draw: (drawing) => ({
      ...(drawing.random.chance(1, 2) && drawPrimitive(drawing)),
      value: pick(drawing.random, ['all', 'all', 'node']),
    }),
    apply: (action) => {
      const { target: resource, value } = action.step;
      const node = value === 'node' ? action.host.name : undefined;
      send(action, `${verb} ${resource ?? 'all resources'} on ${node ?? 'all nodes'}`, {
        kind: 'cleanup',
        resource,
        node,
        isOnlyFailed,
      });
    },
  };
}

/** Confirms that a node is off, but only if that is true. The operator's word is void if the node boots meanwhile. */
function confirmOff({ world, operator, peer, waivers }: Action): void {
  const target = world.hosts.find((host) => !host.isPowered());
  const terminal = operator.terminal(peer);
  if (target === undefined || terminal === undefined) return;
  let isAnswered = false;
  world.emit('confirmed-off', { node: target.name, at: world.now() });
  world.on('daemon-started', ({ node }) => {
    if (node === target.name && !isAnswered)
      waivers.waive('one-owner', `${node} has booted while an operator confirms that it is off`);
  });
  operator.send(
    terminal,
    `confirm that ${target.name} is off`,
    { kind: 'confirm-fenced', node: target.name, by: OPERATOR_USER },
    () => {
      isAnswered = true;
    },
  );
  // Clearing the history must not affect the confirmation, or any fencing that is still pending.
  operator.send(terminal, 'clear the fencing history', {
    kind: 'clear-fence-history',
    node: undefined,
  });
}

/** Returns the members of the host's view if no other node runs a daemon or a service, and undefined otherwise. */
function membersIfAlone(world: World, host: Host | undefined): readonly Host[] | undefined {
  const view = host?.daemon?.node.controller.view;
  if (view?.kind !== 'agreed') return undefined;
  const absent = world.hosts.filter(({ id }) => !view.members.includes(id));
  const isIdle = absent.every(
    ({ daemon, services }) => daemon === undefined && services.active().length === 0,
  );
  return isIdle && absent.length > 0
    ? world.hosts.filter((each) => !absent.includes(each))
    : undefined;
}

/** Returns true if the host's ring has all nodes. An override then has no effect, or is refused. */
function isComplete({ hosts }: World, { daemon }: Host): boolean {
  return daemon?.isCurrent() === true && daemon.node.quorum.members.length === hosts.length;
}

/**
 * Defines an override of quorum. A careful operator first checks on site that the absent nodes are not running. With a
 * value, the operator checks nothing, and `expect` sets that number of votes.
 */
function quorumOverride(kind: 'unblock' | 'expect'): StepKind {
  return {
    weight: 8,
    causes: AFTER_LOSS,
    methods: [`quorum.${kind}`],
    draw: ({ random, cluster }) =>
      random.chance(1, 4) ? { value: String(between(random, 1, votesOf(cluster))) } : {},
    apply: ({ world, cluster, operator, peer, waivers, durability, step }) => {
      const terminal = operator.terminal(peer);
      const members = membersIfAlone(world, terminal);
      if (terminal?.daemon === undefined || (members ?? step.value) === undefined) return;
      if (!isComplete(world, terminal)) {
        for (const guarantee of ['one-quorum', 'no-lone-fencing'] as const)
          waivers.waive(guarantee, 'an operator overrides quorum');
        durability.onQuorumOverride(terminal.daemon.node.controller.store.root);
        if (members === undefined) waivers.waive('one-owner', 'the absent nodes may be running');
      }
      for (const { name } of world.hosts.filter((host) => members?.includes(host) === false))
        world.emit('confirmed-off', { node: name, at: world.now() });
      const present = members?.map(({ id }) => id);
      const votes = Number(step.value ?? votesOf(cluster, present));
      if (kind === 'unblock') operator.send(terminal, 'quorum unblock', { kind });
      else operator.send(terminal, `quorum expected ${votes}`, { kind, votes });
    },
  };
}

export const CLUSTER_ACTIONS: StepKinds = {
  cleanup: cleanup('clean up', true),
  refresh: cleanup('refresh', false),
  'fail-resource': {
    weight: 3,
    causes: AFTER_MOVE,
    methods: ['resource.fail'],
    draw: drawPrimitive,
    apply: (action) => {
      const {
        host,
        step: { target = '' },
      } = action;
      send(action, `mark ${target} as failed on ${host.name}`, {
        kind: 'fail-resource',
        resource: target,
        node: host.name,
      });
    },
  },
  'stop-daemon': {
    weight: 12,
    isExplainable: true,
    causes: ['stop', 'demote', 'leave', 'leave', 'view-change', 'start'],
    methods: ['cluster.stop'],
    draw: drawLongDuration,
    apply: (action) => {
      if (action.host.daemon !== undefined)
        action.operator.send(action.host, 'stop the daemon', { kind: 'stop' });
      startDaemonAfterward(action);
    },
  },
  /** Installs the current release on every node. It takes effect when a daemon is next started. */
  upgrade: {
    weight: 40,
    suits: (cluster) => cluster.hasPreviousRelease === true,
    apply: ({ world }) => {
      world.log('operator', 'installs the current release');
      for (const host of world.hosts) host.settings = withRelease(host.settings, 'current');
    },
  },
  reload: RELOAD,
  fence: {
    weight: 4,
    isExplainable: true,
    causes: AFTER_LOSS,
    methods: ['fence.request'],
    draw: ({ random }) => ({ value: pick(random, ['reboot', 'off']) }),
    apply: (action) => {
      const how = action.step.value === 'off' ? 'off' : 'reboot';
      send(action, `fence ${action.host.name} (${how})`, {
        kind: 'fence',
        node: action.host.name,
        action: how,
      });
    },
  },
  drill: {
    weight: 2,
    isExplainable: true,
    methods: ['fence.drill'],
    apply: (action) => {
      send(action, `test the fencing of ${action.host.name}`, {
        kind: 'drill',
        node: action.host.name,
        device: undefined,
      });
    },
  },
  'confirm-off': {
    weight: 6,
    isExplainable: true,
    causes: ['decision', 'start', 'promote'],
    methods: ['fence.confirm', 'fence.cleanup'],
    apply: confirmOff,
  },
  unblock: quorumOverride('unblock'),
  'expect-votes': quorumOverride('expect'),
  'set-transient-attribute': {
    weight: 2,
    isExplainable: true,
    methods: ['attribute.update', 'attribute.refresh'],
    // A refresh makes dampened values take effect at once, which the check of the dampening would report.
    draw: ({ random, cluster }) => ({
      value: pick(random, cluster.hasAttributeAgents === true ? ['1', '2'] : ['1', '2', 'refresh']),
    }),
    apply: (action) => {
      const {
        host,
        step: { value },
      } = action;
      const set = { kind: 'set', name: { exact: 'load' }, node: host.name, value } as const;
      send(action, `load=${value ?? ''} on ${host.name}`, {
        kind: 'update-attributes',
        update: value === 'refresh' ? { kind: 'refresh' } : set,
      });
    },
  },
  'set-secret': {
    weight: 2,
    methods: ['resource.secret'],
    draw: drawPrimitive,
    apply: (action) => {
      const secret = { resource: action.step.target ?? '', parameter: 'password', value: 'secret' };
      send(action, `set a secret of ${secret.resource}`, {
        kind: 'write-secret',
        isForMembers: true,
        ...secret,
      });
    },
  },
  'review-lost-changes': {
    weight: 2,
    isExplainable: true,
    apply: (action) => {
      send(action, 'mark the replaced configurations as reviewed', {
        kind: 'see-lost-configurations',
      });
    },
  },
};

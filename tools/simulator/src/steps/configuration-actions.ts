/** Operator actions that change the configuration. The operator enters each command on `step.peer`, if possible. */
import { resourceId } from '@holdfast/base';
import { newXmlElement, setCibClusterProperty } from '@holdfast/cib';
import type { OperatorRequest } from '@holdfast/controller';
import { between, pick } from '@holdfast/world';
import { primitiveElement } from '../cluster/cib.ts';
import { OPERATOR_USER } from '../run/operator.ts';
import {
  type ClusterDesign,
  isFencedByWatchdog,
  isMajority,
  isPromotable,
  type Step,
  topIdOf,
} from '../scenario/scenario.ts';
import { type CibEdit, putObject, renamePrimitive, setResourceValue } from './cib-edits.ts';
import {
  type Action,
  AFTER_MOVE,
  type Drawing,
  drawLongDuration,
  drawPrimitive,
  type StepKind,
  type StepKinds,
} from './step-kind.ts';

/** The resource that operators add and delete. */
const EXTRA = 'extra';

export function edit({ operator, peer }: Action, description: string, change: CibEdit): void {
  const terminal = operator.terminal(peer);
  if (terminal !== undefined) operator.edit(terminal, description, change);
}

/** Sends a request through the preferred node or, if its daemon does not respond, through another one. */
export function send(
  { operator, peer }: Action,
  description: string,
  request: Parameters<Action['operator']['send']>[2],
): void {
  const terminal = operator.terminal(peer);
  if (terminal !== undefined) operator.send(terminal, description, request);
}

/** Draws a resource. For a promotable clone, the value `promoted` limits a move or ban to that role. */
function drawResource(drawing: Drawing): Partial<Step> {
  const resource = pick(drawing.random, drawing.cluster.resources);
  return {
    target: topIdOf(resource),
    ...(isPromotable(resource) && drawing.random.chance(2, 3) && { value: 'promoted' }),
    ...drawLongDuration(drawing),
  };
}

function nodeAttribute({ host }: Action, name: string, value: string): OperatorRequest {
  return {
    kind: 'set-attribute',
    node: host.name,
    name,
    value,
    lifetime: 'forever',
    user: OPERATOR_USER,
  };
}

/** Defines a step that sets a node attribute to `on`, and later to `off`. */
function nodeState(name: string): Omit<StepKind, 'weight'> {
  return {
    causes: AFTER_MOVE,
    methods: ['node.attribute'],
    draw: drawLongDuration,
    apply: (action) => {
      const set = (value: string): void => {
        send(action, `${name} ${action.host.name} ${value}`, nodeAttribute(action, name, value));
      };
      set('on');
      action.afterward(() => {
        set('off');
      });
    },
  };
}

/** Defines a step that changes the CIB, and later undoes the change. `change` is called with false for the latter. */
export function temporary(
  description: string,
  change: (action: Action, isOn: boolean) => CibEdit,
): Omit<StepKind, 'weight'> {
  return {
    causes: AFTER_MOVE,
    methods: ['cib.change'],
    draw: drawResource,
    apply: (action) => {
      const text = description
        .replace('RESOURCE', action.step.target ?? '')
        .replace('NODE', action.host.name);
      edit(action, text, change(action, true));
      action.afterward(() => {
        edit(action, `undo: ${text}`, change(action, false));
      });
    },
  };
}

function location(score: string): (action: Action, isOn: boolean) => CibEdit {
  return ({ step: { target = '', value }, host }, isOn) => {
    const role = value === 'promoted' && { role: 'Promoted' };
    const id = score.startsWith('-') ? `cli-ban-${target}-on-${host.name}` : `cli-prefer-${target}`;
    return putObject(
      'constraints',
      id,
      isOn
        ? newXmlElement('rsc_location', { id, rsc: target, node: host.name, score, ...role })
        : undefined,
    );
  };
}

export function meta(name: string, value: string): (action: Action, isOn: boolean) => CibEdit {
  return ({ step }, isOn) =>
    setResourceValue(step.target ?? '', 'meta_attributes', name, isOn ? value : null);
}

/** Wraps a change after which the cluster may be unable to stop a resource before what it depends on. */
function unmanaging(change: (action: Action, isOn: boolean) => CibEdit): typeof change {
  return (action, isOn) => {
    action.waivers.waive('stop-order', 'a resource is unmanaged');
    return change(action, isOn);
  };
}

/** Returns a service that has no dependencies in either direction, if there is one. */
export function independentService({ resources }: ClusterDesign): string | undefined {
  return resources.find(
    ({ id, kind, after }) =>
      kind === 'service' && after === undefined && resources.every((other) => other.after !== id),
  )?.id;
}

/** Renames a resource. Under either name, its agent controls the same service. */
function rename({ world, cluster }: Action, isOn: boolean): CibEdit {
  const id = independentService(cluster) ?? '';
  const alias = `${id}-renamed`;
  world.agentModels.set(alias, (run) => {
    world.serviceModel({ ...run, op: { ...run.op, resource: resourceId(id) } });
  });
  return isOn ? renamePrimitive(id, alias) : renamePrimitive(alias, id);
}

function setPolicy(action: Action, value: string): void {
  const { cluster, operator, peer, waivers } = action;
  const terminal = operator.terminal(peer);
  if (terminal === undefined) return;
  if (value === 'ignore') waivers.waive('no-lone-fencing', 'quorum is ignored');
  const check = (storedOn: readonly (number | string)[]): void => {
    if (value === 'ignore' && isFencedByWatchdog(cluster) && !isMajority(cluster, storedOn))
      waivers.waive('one-owner', 'quorum is ignored in a partition without a majority');
  };
  const view = terminal.daemon?.node.controller.view;
  check(view?.kind === 'agreed' ? view.members : []);
  operator.edit(
    terminal,
    `no-quorum-policy=${value}`,
    (cib) => setCibClusterProperty(cib, 'no-quorum-policy', value),
    {
      onAnswer: (answer) => {
        check(answer.kind === 'receipt' ? answer.receipt.storedOn : []);
      },
    },
  );
}

export const CONFIGURATION_ACTIONS: StepKinds = {
  /** Adds a value whose fate the durability check follows. The step's value selects the kind of request. */
  write: {
    weight: 24,
    isExplainable: true,
    causes: ['flush', 'flush', 'commit'],
    methods: ['node.attribute', 'cib.change', 'cib.replace'],
    draw: ({ random }) => ({ value: pick(random, ['attribute', 'change', 'replace']) }),
    apply: (action) => {
      const { operator, durability, host, step } = action;
      const terminal = operator.terminal(host);
      if (terminal === undefined) return;
      const { name, onAnswer } = durability.track(
        step.value === 'attribute' ? host.name : undefined,
      );
      const options = { isReplacement: step.value === 'replace', onAnswer };
      if (step.value === 'attribute')
        operator.send(terminal, `set ${name}`, nodeAttribute(action, name, 'set'), onAnswer);
      else
        operator.edit(
          terminal,
          `set ${name}`,
          (cib) => setCibClusterProperty(cib, name, 'set'),
          options,
        );
    },
  },
  /** Commits a change that is rolled back unless it is confirmed in time. */
  'commit-confirmed': {
    weight: 3,
    causes: ['flush', 'commit'],
    methods: ['cib.confirm'],
    draw: drawLongDuration,
    apply: (action) => {
      const terminal = action.operator.terminal(action.peer);
      const change: CibEdit = (cib) =>
        setCibClusterProperty(cib, 'dc-deadtime', `${20 + (action.step.atMs % 100)}s`);
      if (terminal !== undefined)
        action.operator.edit(terminal, 'commit confirmed', change, { confirmWithinMs: 15_000 });
      action.afterward(() => {
        send(action, 'confirm', { kind: 'confirm-changes', user: OPERATOR_USER });
      });
    },
  },
  standby: { weight: 10, isExplainable: true, ...nodeState('standby') },
  'node-maintenance': { weight: 5, ...nodeState('maintenance') },
  maintenance: {
    weight: 8,
    ...temporary(
      'maintenance-mode=true',
      (_, isOn) => (cib) => setCibClusterProperty(cib, 'maintenance-mode', isOn ? 'true' : null),
    ),
    draw: drawLongDuration,
  },
  unmanage: {
    weight: 5,
    ...temporary('unmanage RESOURCE', unmanaging(meta('is-managed', 'false'))),
  },
  'stop-resource': { weight: 5, ...temporary('stop RESOURCE', meta('target-role', 'Stopped')) },
  move: { weight: 8, ...temporary('move RESOURCE to NODE', location('INFINITY')) },
  ban: { weight: 6, ...temporary('ban RESOURCE from NODE', location('-INFINITY')) },
  'add-resource': {
    weight: 4,
    ...temporary(`add ${EXTRA}`, (_, isOn) =>
      putObject(
        'resources',
        EXTRA,
        isOn ? primitiveElement(EXTRA, { kind: 'service', monitorS: 10 }) : undefined,
      ),
    ),
    draw: drawLongDuration,
  },
  rename: {
    weight: 5,
    suits: (cluster) => independentService(cluster) !== undefined,
    ...temporary('rename a resource', rename),
    draw: drawLongDuration,
  },
  'delete-node': {
    weight: 4,
    causes: ['flush', 'decision'],
    apply: (action) => {
      const { host, durability } = action;
      durability.onNodeDeletion(host.name);
      edit(action, `delete the node ${host.name}`, putObject('nodes', String(host.id)));
    },
  },
  'change-parameter': {
    weight: 5,
    causes: AFTER_MOVE,
    draw: (drawing) => ({
      ...drawPrimitive(drawing),
      value: String(between(drawing.random, 1, 999)),
    }),
    apply: (action) => {
      const { target = '', value = '' } = action.step;
      edit(
        action,
        `set port=${value} for ${target}`,
        setResourceValue(target, 'instance_attributes', 'port', value),
      );
    },
  },
  /** With a duration, the policy is set to `stop` afterward. */
  'no-quorum-policy': {
    weight: 6,
    causes: ['flush', 'commit'],
    draw: ({ random }) => ({
      value: pick(random, ['stop', 'stop', 'ignore', 'ignore', 'freeze', 'demote', 'suicide']),
    }),
    apply: (action) => {
      setPolicy(action, action.step.value ?? 'stop');
      if (action.step.forMs === undefined) return;
      action.afterward(() => {
        setPolicy(action, 'stop');
      });
    },
  },
};

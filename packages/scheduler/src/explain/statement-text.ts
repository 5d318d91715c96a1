/** Generates the text of a cause from its statement. */
import { ownValue } from '@holdfast/base';
import type {
  CauseStatement,
  ExplainedNodeState,
  NodeLocalStatement,
  SchedulerRule,
} from './statement.ts';

const INFINITE = 1_000_000;

type Statement<Kind extends CauseStatement['kind']> = Extract<
  CauseStatement,
  { readonly kind: Kind }
>;

export function statementText(statement: CauseStatement): string {
  switch (statement.kind) {
    case 'rule':
      return RULES[statement.rule](statement.subject ?? '');
    case 'constraint':
      return constraintText(statement);
    case 'option':
      return `${statement.name}=${statement.value} for ${statement.owner}`;
    case 'property':
      return `${statement.name}=${statement.value}`;
    case 'fencing-without-device':
      return 'stonith-enabled=true, but no fence device is available';
    case 'no-quorum':
      return `this partition does not have quorum, and no-quorum-policy=${statement.policy}`;
    case 'node-score':
      return `score of node ${statement.node}`;
    case 'health':
      return `health of ${statement.node}`;
    case 'discovery-disabled':
      return `resource-discovery-enabled=false on ${statement.node}`;
    case 'connection':
      return `it requires ${statement.resource}`;
    case 'fence-limit':
      return `${statement.resource} has caused repeated fencing`;
    case 'failed-operations':
      return failuresText(statement);
    case 'colocation':
      return colocationText(statement);
    case 'preferences':
      return preferencesText(statement);
    case 'order':
      return orderText(statement);
    case 'opt-in':
    case 'promotion-score':
    case 'no-promotion-score':
    case 'other-instance':
    case 'capacity':
    case 'fail-count':
    case 'fence-reason':
      return nodeLocalText(statement);
    case 'node-state':
      return `${statement.node} ${NODE_STATES[statement.state]}${reasonText(statement.because)}`;
    case 'unfenced':
      return `${statementText(statement.cause)}; ${statementText(statement.because)}`;
    case 'unmanaged':
      return unmanagedText(statement);
    case 'via-colocation':
      return `${statementText(statement.cause)}, via colocation ${statement.id}`;
    case 'via-constraint':
      return `${statementText(statement.cause)}, via constraint ${statement.id}`;
    case 'reference':
      return `${statementText(statement.cause)} (see crm explain ${statement.resource})`;
  }
}

export function statementsText(statements: readonly CauseStatement[]): string {
  return statements.map(statementText).join('; ');
}

export function formatScheduleScore(score: number): string {
  if (score >= INFINITE) return 'INFINITY';
  return score <= -INFINITE ? '-INFINITY' : String(score);
}

const RULES: Readonly<Record<SchedulerRule, (subject: string) => string>> = {
  'further-obstacles': () => 'other conditions also prevent this',
  'no-fence-device': () => 'no fence device is available',
  'never-joined': () => 'it has not joined since the cluster started',
  'not-connected': (node) => `${node} is not connected yet`,
  'no-connection': (node) => `${node} has no connection resource`,
  'link-down': (place) => `the link of ${place} is down`,
  'link-unsteady': (place) => `the link of ${place} has failed recently`,
  'fast-check': (place) => `${place} is not passing its fast check, as another node does`,
  'address-conflict': (id) => `another host uses the address of ${id}, so it could not start again`,
  'replication-down': (id) => `the replication link of ${id} is down`,
  'migration-canceled': (id) => `the last live migration of ${id} was canceled`,
  'migration-unfinished': (id) => `the live migration of ${id} must be completed first`,
  'not-a-node': (node) => `${node} is not configured as a node`,
  'being-shut-down': (node) => `${node} is being shut down`,
  removed: () => 'it is no longer configured',
  'removed-and-kept': () => 'it is no longer configured, and stop-removed-resources=false',
  'was-unmanaged': () => 'it was unmanaged',
  'no-eligible-node': () => 'it has no eligible node',
  'not-on-remote-node': () => 'it cannot run on a remote node',
  'not-outside-guest': () => 'a resource inside a bundle or guest cannot run outside it',
  'promotion-score-pending': (id) => `the promotion score of ${id} does not apply there yet`,
  'not-promotable': () => 'it is not eligible for promotion',
  'promotion-postponed': () =>
    'it was chosen for promotion, but the promotion is not part of this transition',
  'order-loop': () => 'order constraints form a loop; run crm verify to list them',
  'stop-unrunnable': () => 'the stop action cannot run on its node',
  'awaits-action': (action) => `it is waiting for ${action}, which cannot run`,
};

const NODE_STATES: Readonly<Record<ExplainedNodeState, string>> = {
  'must-be-fenced': 'must be fenced first',
  'would-be-fenced': 'would be fenced',
  lost: 'is lost and has not been confirmed off',
  offline: 'is offline',
  pending: 'has not joined yet',
  'shutting-down': 'is shutting down',
  standby: 'is on standby',
  maintenance: 'is in maintenance',
};

function reasonText(because: CauseStatement | undefined): string {
  return because === undefined ? '' : `: ${statementText(because)}`;
}

function ticketText(ticket: Statement<'constraint'>['ticket']): string {
  const state = ticket?.isGranted === true ? 'in standby' : 'not granted';
  return `${ticket === undefined ? 'its ticket' : `ticket ${ticket.name}`} is ${state}`;
}

/** The suggested command grants the ticket, so the text that precedes it states the risk. */
function grantRiskText(ticket: Statement<'constraint'>['ticket']): string {
  return ticket?.isGranted === false
    ? ' (granting it while another site holds it can corrupt data)'
    : '';
}

function constraintText({ id, effect, ticket, unset = [] }: Statement<'constraint'>): string {
  if (unset.length > 0)
    return `constraint ${id} (unset node attribute${unset.length > 1 ? 's' : ''} ${unset.join(', ')})`;
  if (effect === undefined) return `constraint ${id}`;
  switch (effect) {
    case 'ticket':
      return `ticket constraint ${id}: ${ticketText(ticket)}${grantRiskText(ticket)}`;
    case 'ticket-freeze':
      return `ticket constraint ${id}: ${ticketText(ticket)}, and loss-policy=freeze${grantRiskText(ticket)}`;
    case 'exclusive-discovery':
      return `constraint ${id} restricts it to other nodes with resource-discovery=exclusive`;
    case 'outdated-copy':
      return `constraint ${id}, which DRBD added because the copy may be outdated (see crm volume status)`;
  }
}

const ON_FAIL = {
  stop: ', and the on-fail policy is stop',
  standby: ', and on-fail=standby',
  block: ', and recovery is blocked until an administrator intervenes',
} as const;

function failuresText({ operations, onFail }: Statement<'failed-operations'>): string {
  const texts = new Set(operations.map(({ key, node }) => `${key} failed on ${node}`));
  return `${[...texts].join(', ')}${onFail === undefined ? '' : ON_FAIL[onFail]}`;
}

function colocationText(statement: Statement<'colocation'>): string {
  const { constraint, group, primary } = statement;
  const placement = placementText(statement);
  if (group !== undefined) return `group ${group}: ${primary} ${placement}`;
  const tie = constraint === undefined ? 'it must run' : `colocation ${constraint}`;
  return `${tie} with ${primary}, which ${placement}`;
}

const ROLE_ON = { Promoted: 'promoted on', Unpromoted: 'assigned the Unpromoted role on' } as const;

function placementText({ placement, isHypothetical = false }: Statement<'colocation'>): string {
  switch (placement.kind) {
    case 'stopped':
      return isHypothetical ? 'would be stopped' : 'is stopped';
    case 'blocked':
      return isHypothetical ? 'could not start' : 'cannot start';
    case 'unassigned': {
      const { role, isLosingRole } = placement;
      const actual = isLosingRole === true ? 'will not be' : 'is not';
      const lacking = role === undefined ? 'assigned to' : ROLE_ON[role];
      return `${isHypothetical ? 'would not be' : actual} ${lacking} any node`;
    }
    case 'assigned': {
      const { role, nodes, isReached } = placement;
      const actual = isReached ? 'is' : 'is meant to be';
      const state = role === undefined ? '' : `${role.toLowerCase()} `;
      return `${isHypothetical ? 'would be' : actual} ${state}${placeText(nodes?.join(', '))}`;
    }
  }
}

function placeText(node: string | undefined): string {
  return node === undefined ? 'there' : `on ${node}`;
}

function preferencesText({ constraint, group, resource }: Statement<'preferences'>): string {
  const preferences = `the preferences of ${resource}`;
  if (constraint !== undefined) return `colocation ${constraint}, through ${preferences}`;
  return group === undefined
    ? `it follows ${preferences}`
    : `group ${group}, through ${preferences}`;
}

const ORDERED: Readonly<Record<string, string>> = {
  stop: 'stops',
  promote: 'is promoted',
  demote: 'is demoted',
};

function orderText({ id, resource = 'it', task, first = 'others' }: Statement<'order'>): string {
  return `order ${id}: ${resource} ${ownValue(ORDERED, task) ?? 'starts'} after ${first}`;
}

function nodeLocalText(statement: NodeLocalStatement): string {
  const place = placeText(statement.node);
  const otherNode = statement.node === undefined ? '' : ` ${place}`;
  switch (statement.kind) {
    case 'opt-in':
      return `symmetric-cluster=false, and no constraint allows ${statement.resource} ${place}`;
    case 'promotion-score':
      return `promotion score of ${statement.resource}${otherNode}`;
    case 'no-promotion-score':
      return `no promotion score of ${statement.resource}${otherNode}`;
    case 'other-instance':
      return `another instance is ${place}`;
    case 'capacity':
      return `the utilization of ${statement.resources.join(', ')} exceeds the remaining capacity ${place}`;
    case 'fail-count': {
      const { count, resource, threshold } = statement;
      const limit = threshold === undefined ? '' : `, migration-threshold ${threshold}`;
      return `fail-count ${formatScheduleScore(count)} of ${resource} ${place}${limit}`;
    }
    case 'fence-reason': {
      const { code, resource = 'a resource', reason } = statement;
      if (code === 'resource-failed') return `${resource} failed ${place}`;
      return code === 'resource-active' ? `${resource} is thought to be active ${place}` : reason;
    }
  }
}

function unmanagedText({ resource, task, because }: Statement<'unmanaged'>): string {
  const wait = task === undefined ? '' : `it is waiting for the ${task} of ${resource}, and `;
  return `${wait}${resource} is unmanaged${reasonText(because)}`;
}

/** Builds the CIBs of small clusters and formats the scheduler's decisions as text. */
import t from 'tap';
import { assert, epochMs, type EpochMs, milliseconds } from '@holdfast/base';
import { type Cib, readCib } from '@holdfast/cib';
import type { GraphAction } from '@holdfast/transition';
import { schedule, type Schedule } from '@holdfast/scheduler';

/**
 * The operation history of a resource, in execution order. Examples of entries:
 * - `start 0`, `stop 1`, `probe 7`, `monitor/10000 0`, `migrate_to:haone:hatwo 0`: an operation and its exit code.
 * - `start pending`: an operation in progress.
 * - `monitor/10000 8=8`: the value after `=` is the expected exit code.
 * - `!monitor/10000 1`: the entry is kept as the last failure.
 */
export type Done = readonly string[];

export type NodeShape = {
  readonly is: 'online' | 'lost' | 'left' | 'unseen' | 'joining' | 'remote';
  readonly attributes?: Readonly<Record<string, string>>;
  readonly capacity?: Readonly<Record<string, string>>;
  readonly transient?: Readonly<Record<string, string>>;
  /** True for a remote node that was fenced and has not been reconnected since. */
  readonly fenced?: boolean;
  /**
   * Operation history by resource. For an agent other than the default, add its type, provider and class to the key,
   * as in `b-0 remote pacemaker` or `s fence_scsi - stonith`.
   */
  readonly has?: Readonly<Record<string, Done>>;
};

export type Shape = {
  readonly properties?: Readonly<Record<string, string>>;
  readonly resources?: string;
  readonly constraints?: string;
  /** Default meta attributes for all resources. */
  readonly defaults?: Readonly<Record<string, string>>;
  readonly nodes: Readonly<Record<string, NodeShape>>;
  /** The `ticket_state` elements. */
  readonly tickets?: string;
  readonly quorate?: boolean;
};

const ticketsOf = ({ tickets }: Shape): string =>
  tickets === undefined ? '' : `<tickets>${tickets}</tickets>`;

/** Digests of an empty parameter list, and of a recurring operation with the default timeout (A2.11.2). */
const PLAIN_DIGEST = 'f2317cad3d54cec5d7d7aa7d0bf35cf8';
const RECURRING_DIGEST = '4811cef7f7f94e3a35a70be7916cb2fd';

/** The current time in tests, in seconds since the Unix epoch. */
export const NOW_SECONDS = 1_700_000_000;

export function primitive(id: string, body = ''): string {
  return `<primitive id="${id}" class="ocf" provider="heartbeat" type="Dummy">${body}</primitive>`;
}

export function meta(id: string, values: Readonly<Record<string, string>>): string {
  return `<meta_attributes id="${id}-meta">${pairs(`${id}-meta`, values)}</meta_attributes>`;
}

export function parameters(id: string, values: Readonly<Record<string, string>>): string {
  return `<instance_attributes id="${id}-par">${pairs(`${id}-par`, values)}</instance_attributes>`;
}

export function monitor(id: string, interval = '10s'): string {
  return `<operations><op id="${id}-mon" name="monitor" interval="${interval}"/></operations>`;
}

export function group(id: string, members: readonly string[], body = ''): string {
  return `<group id="${id}">${body}${members.map((member) => primitive(member)).join('')}</group>`;
}

/** History of a resource on the node where it was started. `STOPPED` is for nodes where a probe found it stopped. */
export const RUNS: Done = ['start 0'];
export const STOPPED: Done = ['probe 7'];

function pairs(id: string, values: Readonly<Record<string, string>>): string {
  return Object.entries(values)
    .map(([name, value]) => `<nvpair id="${id}-${name}" name="${name}" value="${value}"/>`)
    .join('');
}

export function cibText(shape: Shape): string {
  const nodes = Object.entries(shape.nodes);
  const configured = nodes.map(([name, { is, attributes = {}, capacity }], index) => {
    if (is === 'remote') return '';
    const id = `nodes-${index + 1}`;
    const room =
      capacity === undefined
        ? ''
        : `<utilization id="${id}-room">${pairs(`${id}-room`, capacity)}</utilization>`;
    return `<node id="${index + 1}" uname="${name}"><instance_attributes id="${id}">${pairs(id, attributes)}</instance_attributes>${room}</node>`;
  });
  return `<cib validate-with="pacemaker-3.9" admin_epoch="0" epoch="1" num_updates="0" have-quorum="${shape.quorate === false ? '0' : '1'}">
<configuration>
<crm_config><cluster_property_set id="cib-bootstrap-options">${pairs('o', { 'have-watchdog': 'true', ...shape.properties })}</cluster_property_set></crm_config>
<nodes>${configured.join('')}</nodes>
<resources>${shape.resources ?? ''}</resources>
<constraints>${shape.constraints ?? ''}</constraints>
<rsc_defaults>${meta('defaults', shape.defaults ?? {})}</rsc_defaults>
</configuration>
<status>${nodes.map(([name, node], index) => nodeState(name, node, index + 1)).join('')}${ticketsOf(shape)}</status>
</cib>`;
}

const STATES = {
  online: 'in_ccm="true" crmd="online" join="member" expected="member"',
  joining: 'in_ccm="true" crmd="online" join="pending" expected="member"',
  lost: 'in_ccm="false" crmd="offline" join="down" expected="member"',
  left: 'in_ccm="false" crmd="offline" join="down" expected="down"',
  remote: 'remote_node="true"',
} as const;

function nodeState(name: string, node: NodeShape, id: number): string {
  if (node.is === 'unseen') return '';
  const transient = `<transient_attributes id="${id}"><instance_attributes id="status-${id}">${pairs(`status-${id}`, node.transient ?? {})}</instance_attributes></transient_attributes>`;
  const history = Object.entries(node.has ?? {}).map(([what, done]) => {
    const [resource = '', type = 'Dummy', provider = 'heartbeat', kind = 'ocf'] = what.split(' ');
    const from = provider === '-' ? '' : ` provider="${provider}"`;
    const ops = done.map((what, index) => operation(resource, what, index + 1));
    return `<lrm_resource id="${resource}" class="${kind}"${from} type="${type}">${ops.join('')}</lrm_resource>`;
  });
  return `<node_state id="${id}" uname="${name}" ${STATES[node.is]}${node.fenced === true ? ' node_fenced="1"' : ''}>${transient}<lrm id="${id}"><lrm_resources>${history.join('')}</lrm_resources></lrm></node_state>`;
}

function operation(resource: string, what: string, call: number): string {
  const isLastFailure = what.startsWith('!');
  const [name = '', ended = '0', given] = what.replace('!', '').split(' ');
  const [end = '', expected = '0'] = ended.split('=');
  const [full = '', interval = '0'] = name.replace('probe', 'monitor').split('/');
  const [task = '', source = '', target = ''] = full.split(':');
  const ends = source === '' ? '' : ` migrate_source="${source}" migrate_target="${target}"`;
  const digest = given ?? (interval === '0' ? PLAIN_DIGEST : RECURRING_DIGEST);
  const id = isLastFailure
    ? `${resource}_last_failure_0`
    : `${resource}_${task}_${interval}_${call}`;
  const isPending = end === 'pending';
  const rc = isPending ? '193' : end;
  const isFine = ['0', '7', '75', expected].includes(end);
  const status = isPending ? '-1' : isFine ? '0' : '4';
  return `<lrm_rsc_op id="${id}" operation_key="${resource}_${task}_${interval}" operation="${task}" interval="${interval}" call-id="${isPending ? '-1' : String(call)}" rc-code="${rc}" op-status="${status}" transition-key="${call}:1:${expected}:x"${ends}${digest === '' ? '' : ` op-digest="${digest}"`} last-rc-change="${NOW_SECONDS - 100 + call}"/>`;
}

export function read(shape: Shape): Cib {
  const found = readCib(cibText(shape));
  assert(found.ok, 'the CIB of a test is one');
  return found.value.cib;
}

export function decide(shape: Shape, now: EpochMs = epochMs(NOW_SECONDS * 1000)): Schedule {
  return schedule({ cib: read(shape), now, explain: true });
}

/** Returns the actions in a valid execution order, with each action after those that it depends on. */
function inOrder(actions: readonly GraphAction[]): readonly GraphAction[] {
  const left = [...actions].sort((a, b) => a.id - b.id);
  const done = new Set<number>();
  const known = new Set(left.map(({ id }) => id));
  const ordered: GraphAction[] = [];
  while (left.length > 0) {
    const index = left.findIndex(({ after }) =>
      after.every((id) => done.has(id) || !known.has(id)),
    );
    const [action] = left.splice(Math.max(0, index), 1);
    if (action === undefined) break;
    done.add(action.id);
    ordered.push(action);
  }
  return ordered;
}

/** Returns true for a pseudo-action without a node, which only synchronizes other actions. */
function isRendezvous(action: GraphAction): boolean {
  return action.kind === 'pseudo' && action.node === undefined;
}

/** Returns the actions that an action waits for, following dependencies through synchronizing pseudo-actions. */
function realInputs(
  { after }: GraphAction,
  byId: ReadonlyMap<number, GraphAction>,
): readonly GraphAction[] {
  const found = new Set<GraphAction>();
  for (const id of after) {
    const input = byId.get(id);
    if (input === undefined) continue;
    if (!isRendezvous(input)) found.add(input);
    else for (const each of realInputs(input, byId)) found.add(each);
  }
  return [...found];
}

/** Schedules the cluster and returns one line per action, such as `start web on haone after fence hatwo`. */
export function say(shape: Shape): readonly string[] {
  const all = inOrder(decide(shape).graph.actions);
  const byId = new Map(all.map((action) => [action.id, action]));
  const actions = all.filter((action) => !isRendezvous(action));
  return actions.map((action) => {
    const after = realInputs(action, byId).map(nameOf).sort();
    return `${nameOf(action)}${after.length === 0 ? '' : ` after ${after.join(', ')}`}`;
  });
}

export function nameOf(action: GraphAction): string {
  switch (action.kind) {
    case 'resource': {
      const isProbe = action.task === 'monitor' && action.intervalMs === milliseconds(0);
      const task = isProbe ? 'probe' : action.task;
      return `${task} ${action.resource} on ${action.node}`;
    }
    case 'cancel':
      return `cancel ${action.task}/${action.intervalMs} of ${action.resource} on ${action.node}`;
    case 'fence':
      return `fence ${action.target}`;
    case 'shutdown':
      return `let ${action.node} go`;
    case 'forget':
      return `forget ${action.what} of ${action.resource} on ${action.node}`;
    case 'pseudo':
      return action.node === undefined
        ? `${action.task} of ${action.resource}`
        : `${action.task} of ${action.resource} on ${action.node} is implied`;
  }
}

/** A test case with a cluster and the actions that an operator expects for it. */
export type Behaviour = {
  readonly why: string;
  readonly shape: Shape;
  readonly decided: readonly string[];
};

export function proveAll(behaviours: readonly Behaviour[]): void {
  for (const { why, shape, decided } of behaviours) {
    void t.test(why, (t) => {
      t.same(say(shape), decided);
      t.end();
    });
  }
}

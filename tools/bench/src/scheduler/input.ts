/** Generates CIBs of a given size. */

export const STATES = ['fresh', 'steady', 'failover'] as const;
/** Fresh clusters in which each group or clone depends on the previous one. */
type BenchChain = 'groups' | 'clones';
export type BenchState = (typeof STATES)[number] | BenchChain;
export type BenchSize = { readonly n: number; readonly nodes: number; readonly state: BenchState };

export const CHAINS: readonly BenchSize[] = [
  { n: 1600, nodes: 8, state: 'groups' },
  { n: 400, nodes: 8, state: 'clones' },
  { n: 200, nodes: 16, state: 'clones' },
];

export function isChain(state: BenchState): state is BenchChain {
  return state === 'groups' || state === 'clones';
}

type Making = {
  readonly resources: string[];
  readonly constraints: string[];
  /** Node index of each primitive, or -1 if it runs on every node. */
  readonly placed: Map<string, number>;
};

export function benchCib({ n, nodes, state }: BenchSize): string {
  const making: Making = { resources: [], constraints: [], placed: new Map() };
  if (isChain(state)) addChain(making, n, state);
  else addBlocks(making, n, nodes);
  const names = Array.from({ length: nodes }, (_, index) => `node${index + 1}`);
  return [
    '<cib crm_feature_set="3.16.1" validate-with="pacemaker-3.7" epoch="1" num_updates="1" admin_epoch="0" have-quorum="1" dc-uuid="2" execution-date="1700000000">',
    '<configuration><crm_config><cluster_property_set id="cib-bootstrap-options"><nvpair id="p1" name="stonith-enabled" value="false"/></cluster_property_set></crm_config>',
    `<nodes>${names.map((name, index) => `<node id="${index + 1}" uname="${name}"/>`).join('')}</nodes>`,
    `<resources>${making.resources.join('\n')}</resources>`,
    `<constraints>${making.constraints.join('\n')}</constraints>`,
    '<rsc_defaults><meta_attributes id="d"><nvpair id="d1" name="resource-stickiness" value="1"/></meta_attributes></rsc_defaults>',
    `</configuration><status>${names.map((name, index) => nodeState(making, name, index, state)).join('\n')}</status></cib>\n`,
  ].join('\n');
}

/** Adds blocks of 20 resources, each with a group of five, a chain of four, an interleaved clone and ten primitives. */
function addBlocks(making: Making, n: number, nodes: number): void {
  for (let from = 0; from < n; from += 20) addBlock(making, from, Math.min(20, n - from), nodes);
}

const MEMBERS = 8;

function addChain(making: Making, n: number, of: BenchChain): void {
  const { resources, constraints } = making;
  const size = of === 'groups' ? MEMBERS : 1;
  for (let from = 0; from < n; from += size) {
    const members = Array.from({ length: size }, (_, at) => primitive(making, from + at, 0));
    resources.push(
      of === 'groups'
        ? `<group id="c${from}">${members.join('')}</group>`
        : interleaved(`c${from}`, members.join('')),
    );
    if (from === 0) continue;
    constraints.push(
      `<rsc_order id="o${from}" first="c${from - size}" then="c${from}"/>`,
      `<rsc_colocation id="k${from}" rsc="c${from}" with-rsc="c${from - size}" score="INFINITY"/>`,
    );
  }
}

function interleaved(id: string, inner: string): string {
  return `<clone id="${id}"><meta_attributes id="${id}-m"><nvpair id="${id}-i" name="interleave" value="true"/></meta_attributes>${inner}</clone>`;
}

function resourceId(number: number): string {
  return `r${String(number).padStart(5, '0')}`;
}

function primitive(making: Making, number: number, node: number): string {
  const id = resourceId(number);
  making.placed.set(id, node);
  return `<primitive id="${id}" class="ocf" provider="pacemaker" type="Dummy"><operations><op id="${id}-m" name="monitor" interval="10s"/></operations></primitive>`;
}

function addBlock(making: Making, from: number, count: number, nodes: number): void {
  // The group, the chain and the ten primitives of each block take turns on the nodes.
  const nodeAt = (turn: number): number => ((from / 20) * 12 + turn) % nodes;
  const { resources, constraints } = making;
  const isWhole = count === 20;
  const single = (at: number): void => {
    const [number, node] = [from + at, nodeAt(isWhole ? at - 8 : at)];
    resources.push(primitive(making, number, node));
    if (at % 10 >= 3) return;
    constraints.push(
      `<rsc_location id="l${number}" rsc="${resourceId(number)}" node="node${node + 1}" score="${50 + (number % 100)}"/>`,
    );
  };
  for (let at = isWhole ? 10 : 0; at < count; at += 1) single(at);
  if (!isWhole) return;
  const members = [0, 1, 2, 3, 4].map((at) => primitive(making, from + at, nodeAt(0))).join('');
  resources.push(`<group id="g${from}">${members}</group>`);
  for (const at of [5, 6, 7, 8]) {
    resources.push(primitive(making, from + at, nodeAt(1)));
    if (at === 5) continue;
    const [a, b] = [from + at - 1, from + at].map(resourceId);
    constraints.push(
      `<rsc_colocation id="c-${b ?? ''}" rsc="${b ?? ''}" with-rsc="${a ?? ''}" score="INFINITY"/>`,
      `<rsc_order id="o-${b ?? ''}" first="${a ?? ''}" then="${b ?? ''}"/>`,
    );
  }
  const inner = primitive(making, from + 9, -1);
  resources.push(interleaved(`c${from}`, inner));
  constraints.push(
    `<rsc_order id="oc${from}" first="c${from}" then="g${from}"/>`,
    `<rsc_colocation id="cc${from}" rsc="g${from}" with-rsc="c${from}" score="INFINITY"/>`,
  );
}

const RUN = 'aaaaaaaa-bbbb-cccc-dddd-eeeeeeeeeeee';
const DIGEST = 'f2317cad3d54cec5d7d7aa7d0bf35cf8';
const MONITOR_DIGEST = '4811cef7f7f94e3a35a70be7916cb2fd';

function entry(id: string, task: string, intervalMs: number, rc: number): string {
  const key = `1:1:${rc}:${RUN}`;
  const digest = intervalMs === 0 ? DIGEST : MONITOR_DIGEST;
  return `<lrm_rsc_op id="${id}_${task}_${intervalMs}" operation_key="${id}_${task}_${intervalMs}" operation="${task}" crm_feature_set="3.16.1" transition-key="${key}" transition-magic="0:${rc};${key}" call-id="${intervalMs + 1}" rc-code="${rc}" op-status="0" interval="${intervalMs}" last-rc-change="1699990000" op-digest="${digest}"/>`;
}

function nodeState(making: Making, name: string, index: number, state: BenchState): string {
  const isGone = state === 'failover' && index === 0;
  const standing = isGone
    ? 'in_ccm="false" crmd="offline" join="down" expected="down"'
    : 'in_ccm="true" crmd="online" join="member" expected="member"';
  const open = `<node_state id="${index + 1}" uname="${name}" ${standing}>`;
  if (isGone || state === 'fresh' || isChain(state)) return `${open}</node_state>`;
  const histories = [...making.placed].map(([id, home]) => {
    const runs = home === -1 || home === index;
    const entries = runs
      ? `${entry(id, 'start', 0, 0)}${entry(id, 'monitor', 10_000, 0)}`
      : entry(id, 'monitor', 0, 7);
    return `<lrm_resource id="${id}" class="ocf" provider="pacemaker" type="Dummy">${entries}</lrm_resource>`;
  });
  return `${open}<lrm id="${index + 1}"><lrm_resources>${histories.join('\n')}</lrm_resources></lrm></node_state>`;
}

/** Random changes to the operation history of nodes: different results, different locations and fail counts. */
import { below, elements, loosen, tighten, type Tree } from '../tree.ts';
import {
  type Change,
  element,
  freshId,
  idOf,
  nameOf,
  nodeStates,
  pick,
  type Scene,
  setTransient,
  topResources,
} from './scene.ts';

export const historyChanges: readonly Change[] = [
  { name: 'a failed result', make: (scene) => result(scene, ['1', '2', '5', '6', '9'], '4') },
  { name: 'a result too late', make: (scene) => result(scene, ['1'], '2') },
  { name: 'found stopped', make: (scene) => result(scene, ['7'], '0') },
  { name: 'found running', make: (scene) => result(scene, ['0', '8'], '0') },
  { name: 'an operation under way', make: (scene) => result(scene, ['193'], '-1') },
  { name: 'a failure counted', make: countFailure },
  { name: 'other parameters when started', make: changeDigest },
  { name: 'a history moved', make: moveHistory },
  { name: 'a history on a second node', make: (scene) => moveHistory(scene, true) },
  { name: 'a history forgotten', make: forget },
  { name: 'a migration', make: migrate },
  { name: 'a newer operation', make: addResult },
];

/** Returns the time at which the scheduler runs. */
function nowOf({ root }: Scene): number {
  return Number(root.attributes.get('execution-date'));
}

type History = { readonly state: Tree; readonly list: Tree; readonly entry: Tree };

function histories(scene: Scene): readonly History[] {
  return nodeStates(scene).flatMap((state) =>
    below(state)
      .filter(({ tree }) => tree.name === 'lrm_resource')
      .map(({ tree, parent }) => ({ state, list: parent, entry: tree })),
  );
}

function result(scene: Scene, codes: readonly string[], status: string): boolean {
  const history = pick(scene, histories(scene));
  const op = pick(scene, elements(history?.entry ?? element('', {}), 'lrm_rsc_op'));
  if (op === undefined) return false;
  const code = pick(scene, codes) ?? '';
  op.attributes.set('rc-code', code).set('op-status', status);
  if (status === '-1') op.attributes.set('call-id', '-1');
  if (scene.chance.chance(1, 2)) op.attributes.set('last-rc-change', String(nowOf(scene) - 100));
  const key = op.attributes.get('transition-key');
  if (key !== undefined) op.attributes.set('transition-magic', `${status}:${code};${key}`);
  return true;
}

function countFailure(scene: Scene): boolean {
  const history = pick(scene, histories(scene));
  if (history === undefined) return false;
  const id = idOf(history.entry).replace(/:\d+$/, '');
  const of = pick(scene, ['monitor_10000', 'start_0', 'stop_0']) ?? '';
  const count = pick(scene, ['1', '3', 'INFINITY']) ?? '';
  const at = String(nowOf(scene) - (pick(scene, [10, 1000, 100_000]) ?? 0));
  setTransient(scene, history.state, `fail-count-${id}#${of}`, count);
  setTransient(scene, history.state, `last-failure-${id}#${of}`, at);
  return true;
}

function changeDigest(scene: Scene): boolean {
  const history = pick(scene, histories(scene));
  const op = pick(scene, elements(history?.entry ?? element('', {}), 'lrm_rsc_op'));
  if (op === undefined) return false;
  const digest = '0123456789abcdef0123456789abcdef';
  op.attributes.set('op-digest', digest);
  op.attributes.delete('op-secure-digest');
  if (scene.chance.chance(1, 3)) {
    op.attributes.set('op-force-restart', ' state ').set('op-restart-digest', digest);
  }
  return true;
}

/**
 * Moves or copies a resource's history to another node, as if the resource had been moved manually or started twice.
 */
function moveHistory(scene: Scene, isCopied = false): boolean {
  const history = pick(scene, histories(scene));
  const to = pick(
    scene,
    nodeStates(scene).filter((state) => state !== history?.state),
  );
  const list = to === undefined ? undefined : below(to).find(isList)?.tree;
  if (history === undefined || to === undefined || list === undefined) return false;
  const { entry, list: from } = history;
  list.children = list.children.filter((child) => 'kind' in child || idOf(child) !== idOf(entry));
  const copy = loosen(tighten(entry));
  for (const op of elements(copy, 'lrm_rsc_op')) op.attributes.set('on_node', nameOf(to));
  list.children.push(copy);
  if (!isCopied) from.children = from.children.filter((child) => child !== entry);
  return true;
}

function isList({ tree }: { readonly tree: Tree }): boolean {
  return tree.name === 'lrm_resources';
}

function forget(scene: Scene): boolean {
  const history = pick(scene, histories(scene));
  if (history === undefined) return false;
  history.list.children = history.list.children.filter((child) => child !== history.entry);
  return true;
}

type Result = {
  readonly task: string;
  readonly code?: string;
  readonly more?: Readonly<Record<string, string>>;
};

/** Appends a result that is newer than all others. */
function push(scene: Scene, entry: Tree, { task, code = '0', more = {} }: Result): void {
  const calls = elements(entry, 'lrm_rsc_op').map((op) => Number(op.attributes.get('call-id')));
  const call = String(Math.max(0, ...calls.filter((each) => Number.isFinite(each))) + 1);
  const key = `1:1:0:${freshId(scene)}`;
  const status = code === '0' ? '0' : '4';
  // Set `on_node` on all entries or on none. Entries that appear to come from different nodes are sorted by a
  // different rule (A2.6.4).
  const [neighbour] = elements(entry, 'lrm_rsc_op');
  const node =
    neighbour === undefined ? more['migrate_target'] : neighbour.attributes.get('on_node');
  entry.children.push(
    element('lrm_rsc_op', {
      id: `${idOf(entry)}_${task}_0_${freshId(scene)}`,
      ...{ operation_key: `${idOf(entry)}_${task}_0`, operation: task, interval: '0' },
      ...{ 'call-id': call, 'rc-code': code, 'op-status': status },
      ...{ 'transition-key': key, 'transition-magic': `${status}:${code};${key}` },
      ...{ crm_feature_set: '3.16.1', 'last-rc-change': String(nowOf(scene) - 50) },
      ...(node === undefined ? {} : { on_node: node }),
      ...more,
    }),
  );
}

function addResult(scene: Scene): boolean {
  const history = pick(scene, histories(scene));
  if (history === undefined) return false;
  const task = pick(scene, ['start', 'stop', 'monitor', 'promote', 'demote']) ?? '';
  const code = pick(scene, ['0', '0', '1', '7']) ?? '';
  push(scene, history.entry, { task, code });
  return true;
}

/** Records a migration to another node, with a random result on the target. Clone instances are not migrated. */
function migrate(scene: Scene): boolean {
  const movable = new Set(
    topResources(scene)
      .flatMap((each) => (each.name === 'group' ? elements(each, 'primitive') : [each]))
      .filter(({ name }) => name === 'primitive')
      .map(idOf),
  );
  const history = pick(
    scene,
    histories(scene).filter(({ entry }) => movable.has(idOf(entry))),
  );
  const to = pick(
    scene,
    nodeStates(scene).filter((state) => state !== history?.state),
  );
  const list = to === undefined ? undefined : below(to).find(isList)?.tree;
  if (history === undefined || to === undefined || list === undefined) return false;
  const { entry, state } = history;
  const more = { migrate_source: nameOf(state), migrate_target: nameOf(to) };
  const code = pick(scene, ['0', '0', '1']) ?? '';
  push(scene, entry, { task: 'migrate_to', code, more });
  if (scene.chance.chance(1, 3)) return true;
  const other = element(entry.name, Object.fromEntries(entry.attributes));
  list.children = list.children.filter((child) => 'kind' in child || idOf(child) !== idOf(entry));
  list.children.push(other);
  push(scene, other, { task: 'migrate_from', code: pick(scene, ['0', '0', '1']) ?? '', more });
  return true;
}

/**
 * Translates a recorded CIB to the syntax that the installed `crm_simulate` (2.1.5) understands. Both schedulers get
 * the same text, and Holdfast treats the old and new names alike (docs/internals/spec/scheduler-b.md, B0.3 and B10.3).
 */
import { below, elements, type Tree } from '../tree.ts';

const OLDER_NAMES: ReadonlyMap<string, string> = new Map([
  ['fencing-enabled', 'stonith-enabled'],
  ['fencing-action', 'stonith-action'],
  ['fencing-timeout', 'stonith-timeout'],
  ['stop-removed-resources', 'stop-orphan-resources'],
  ['cancel-removed-actions', 'stop-orphan-actions'],
]);

/** The newest feature set that 2.1.5 accepts. Below 3.0.13, it would read failures under their legacy names. */
const FEATURE_SET = '3.16.1';
const SCHEMA = 'pacemaker-3.9';

/** Translates `root` in place. */
export function speakOlder(root: Tree): void {
  root.attributes.set('crm_feature_set', FEATURE_SET);
  if (/^pacemaker-[34]\./.test(root.attributes.get('validate-with') ?? '')) {
    root.attributes.set('validate-with', SCHEMA);
  }
  for (const { tree } of below(root)) {
    const name = tree.attributes.get('name') ?? '';
    if (tree.name === 'nvpair') tree.attributes.set('name', OLDER_NAMES.get(name) ?? name);
  }
  for (const { tree } of below(root)) if (tree.name === 'lrm_resource') nameOperations(tree);
  fenceTogether(root);
}

/**
 * Adds `operation_key` to old history entries that lack it. Otherwise 2.1.5 identifies the operation by the entry's
 * ID.
 */
function nameOperations(history: Tree): void {
  for (const { attributes } of elements(history, 'lrm_rsc_op')) {
    if (attributes.has('operation_key')) continue;
    const [task, interval] = [attributes.get('operation'), attributes.get('interval')];
    const key = `${history.attributes.get('id') ?? ''}_${task ?? ''}_${interval ?? '0'}`;
    attributes.set('operation_key', key);
  }
}

/** Sets `concurrent-fencing=true` unless it is configured, because the default is true now but was false in 2.1.5. */
function fenceTogether(root: Tree): void {
  const options = below(root).find(({ tree }) => tree.name === 'crm_config')?.tree;
  if (options === undefined) return;
  const all = below(options).map(({ tree }) => tree);
  if (all.some(({ attributes }) => attributes.get('name') === 'concurrent-fencing')) return;
  let [set] = elements(options, 'cluster_property_set');
  if (set === undefined) {
    set = {
      name: 'cluster_property_set',
      attributes: new Map([['id', 'compare-options']]),
      children: [],
    };
    options.children.push(set);
  }
  set.children.push({
    name: 'nvpair',
    attributes: new Map([
      ['id', 'compare-concurrent-fencing'],
      ['name', 'concurrent-fencing'],
      ['value', 'true'],
    ]),
    children: [],
  });
}

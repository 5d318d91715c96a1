/** The deliberate differences. Each key is the subject of a row in docs/reference/compatibility.md. */
import { effectOf } from './effect.ts';
import type { Comparison } from './judge.ts';

const PRIMITIVES: Readonly<Record<string, readonly string[]>> = {
  ...{ shop: ['till', 'cart'], box: ['boxed'], dbs: ['db'], 'db:0': ['db'] },
  ...{ pools: ['one', 'two'], pool: ['one', 'two'] },
};

function valueOf({ words }: Comparison, option: string): string {
  return words.includes(option) ? (words[words.lastIndexOf(option) + 1] ?? '') : '';
}

const has = ({ words }: Comparison, ...options: readonly string[]): boolean =>
  options.some((option) => words.includes(option));

/** Returns true if both programs succeeded, and every change that only one of them made matches `pattern`. */
function differsOnlyIn({ ours, theirs }: Comparison, pattern: RegExp): boolean {
  const only = (one: readonly string[], other: readonly string[]): boolean =>
    one.every((fact) => other.includes(fact) || pattern.test(fact));
  return (
    theirs.code === 0 && only(ours.changes, theirs.changes) && only(theirs.changes, ours.changes)
  );
}

function reachesAllMembers(call: Comparison): boolean {
  const name = valueOf(call, '-p') + valueOf(call, '-d');
  const members = PRIMITIVES[valueOf(call, '-r')] ?? (has(call, '--recursive') ? [] : undefined);
  if (
    members === undefined ||
    !differsOnlyIn(call, new RegExp(` meta_attributes (conditional )?${name}=`))
  )
    return false;
  const value = valueOf(call, '-v');
  if (has(call, '-d'))
    return members.every(
      (id) => !new RegExp(`"${id}-meta_attributes(-\\d)?-${name}"`).test(call.ours.cib),
    );
  const facts = effectOf(call.ours.cib, call.ours.nowMs);
  const conditional = `#${valueOf(call, '-r').replace(':0', '')} meta_attributes conditional ${name}=${value}`;
  // Such a change does not give the members a predictable value. Pacemaker differs only for clones.
  if (/^(value\+|#default)/.test(value) || facts.some((fact) => fact.endsWith(conditional)))
    return differsOnlyIn(call, /#(dbs?|pools?|one|two) /);
  return members.every((id) => facts.includes(`primitive#${id} meta_attributes ${name}=${value}`));
}

/** Returns true if only Pacemaker refuses a move to a node that has an unpromoted instance of the promotable clone. */
function refusesUnpromotedNode(call: Comparison): boolean {
  const isPromotable = valueOf(call, '-r') === 'db' && call.ours.cib.includes('name="promotable"');
  const states = call.cib.split('<node_state ');
  const target = states.slice(1).find((state) => state.includes(`uname="${valueOf(call, '-N')}"`));
  const isUnpromoted = target?.includes('operation_key="db_start_0"') === true;
  return isPromotable && isUnpromoted && call.theirs.code === 108 && call.ours.code === 0;
}

export const KNOWN_DIFFERENCES: Readonly<Record<string, (call: Comparison) => boolean>> = {
  'a meta-attribute of a group, clone or bundle': reachesAllMembers,
  'a resource that has a value in several sets': (call) =>
    call.ours.stderr.includes('in several sets') &&
    differsOnlyIn(call, new RegExp(` ${valueOf(call, '-p')}${valueOf(call, '-d')}=`)),
  'a new value for the primitive of a bundle': (call) =>
    valueOf(call, '-r') === 'boxed' && has(call, '-p') && call.theirs.code === 105,
  'a new utilization for a cloned primitive': (call) =>
    /^db(:0)?$/.test(valueOf(call, '-r')) && has(call, '-z') && call.theirs.code === 78,
  'moving a running group': (call) =>
    /^(shop|pools?)$/.test(valueOf(call, '-r')) &&
    has(call, '--move', '--ban') &&
    (/active in 2 locations|Multiple items/.test(call.theirs.stderr) ||
      (has(call, '--force') && differsOnlyIn(call, /#cli-ban-/))),
  'moving a cloned resource by its own name': (call) =>
    /^(db|pool|one|two)$/.test(valueOf(call, '-r')) &&
    has(call, '--move', '--ban') &&
    (differsOnlyIn(call, /#cli-ban-/) || refusesUnpromotedNode(call)),
  'repeating a move or ban with another lifetime': (call) =>
    has(call, '--move', '--ban') &&
    (call.theirs.code === 78 || differsOnlyIn(call, /^-rsc_location#cli-.*\/rule/)) &&
    call.ours.changes.some((fact) => /^-rsc_location#cli-.* @(end|node)=/.test(fact)),
  '`--clear --expired` with `--node`': (call) =>
    has(call, '--expired') &&
    has(call, '-N') &&
    differsOnlyIn(call, /^-rsc_location#cli-/) &&
    call.ours.changes.some((fact) => fact.includes('@end=in -')),
  '`--clear --promoted` on a promotable clone': (call) =>
    has(call, '--clear') &&
    has(call, '--promoted') &&
    differsOnlyIn(call, /^-rsc_location#cli-\w+-dbs/),
  "`crm_attribute --delete` with the `--id` of another node's attribute": (call) =>
    has(call, '-D') &&
    has(call, '-i') &&
    /^right/i.test(valueOf(call, '--node')) &&
    differsOnlyIn(call, /^.(node|transient_attributes)#1 /),
  '`crm_attribute --update` with both `--pattern` and `--id`': (call) =>
    ['-v', '-P', '-i'].every((option) => has(call, option)) &&
    differsOnlyIn(call, /^.transient_attributes#/),
  '`crm_attribute --utilization --lifetime reboot`': (call) =>
    has(call, '-z') && valueOf(call, '-l').toLowerCase() === 'reboot',
  'an argument of `crm_master` or `crm_standby` that is empty or contains a space': ({
    program,
    words,
  }) => /^crm_(master|standby)$/.test(program) && words.some((word) => /^$| /.test(word)),
  '`cibadmin --create` in a section that does not exist': (call) =>
    has(call, '--create') &&
    call.theirs.code === 70 &&
    /^(alerts|rsc_defaults)$/.test(valueOf(call, '-o')),
  '`cibadmin --create --xpath`': (call) =>
    has(call, '--create') && has(call, '--xpath') && call.theirs.code === 78,
};

export function knownDifference(call: Comparison): string | undefined {
  if (call.ours.code !== 0) return undefined;
  const found = Object.entries(KNOWN_DIFFERENCES).find(([, applies]) => applies(call));
  return found && `listed: ${found[0]}`;
}

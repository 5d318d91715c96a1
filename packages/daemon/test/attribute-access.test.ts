/** Tests that ACLs apply to transient attributes like any other part of the status section. */
import { nodeName } from '@holdfast/base';
import { valueOf } from '@holdfast/base/test/value-of.js';
import {
  aclPermissionsFor,
  type CibNodeState,
  formatXml,
  readCib,
  readConfiguration,
} from '@holdfast/cib';
import type { MethodName, RpcFault } from '@holdfast/ipc';
import t from 'tap';
import { apiAccessRefusal } from '#src/api/access/access.js';
import {
  parseApiChange,
  parseConfiguration,
  readApiChange,
  readApiReplacement,
} from '#src/api/configuration/changes.js';
import {
  attributeUpdateRefusal,
  nodeAttributeRefusal,
  nodePowerChangeRefusal,
  visibleAttributes,
} from '#src/api/access/attribute-access.js';
import { composeCib, type CibReading } from '#src/api/configuration/cib-document.js';
import { PAIR_CONF } from './support/pair-conf.js';
import { readingOf } from './support/acl-reading.js';

const rule = (kind: string, xpath: string): string =>
  `<acl_permission id="${kind}-${xpath.length}" kind="${kind}" xpath="${xpath}"/>`;

function accessOf({ root }: CibReading) {
  return {
    kind: 'rules',
    permissions: aclPermissionsFor(root, { name: 'ann', groups: [] }),
  } as const;
}

function refusalOf(reading: CibReading, method: MethodName): RpcFault | undefined {
  return apiAccessRefusal(accessOf(reading), method, () => composeCib(reading));
}

/**
 * Returns a table with two published attributes on each node, and `color`, which is still dampened and not in the
 * CIB.
 */
function tableOf({ cib }: CibReading) {
  const nodes = cib.status.nodes.map((state): CibNodeState => {
    const transientAttributes = { size: `big-${state.name}`, password: 'open-sesame' };
    return { ...state, transientAttributes, unpublishedAttributes: { color: 'red' } };
  });
  const attributes = new Map([
    ['color', { delayMs: 5000, changes: 1, isPrivate: false, isUtilization: false }],
  ]);
  return { nodes: new Map(nodes.map((state) => [state.name, state])), attributes };
}

const STATUS = '/cib/status';
const ON_HA2 = "//node_state[@uname='ha2']";
const COLOR = "//status//nvpair[@name='color']";

void t.test('attribute updates are checked against the ACLs', (t) => {
  const rows = [
    { rules: rule('write', STATUS), name: 'size', node: 'ha1', refused: undefined },
    { rules: rule('write', STATUS), name: 'new', node: 'ha1', refused: undefined },
    { rules: rule('read', STATUS), name: 'size', node: 'ha1', refused: /no ACL rule allows you/ },
    { rules: rule('write', STATUS) + rule('deny', ON_HA2), name: 'size', node: 'ha1' },
    {
      rules: rule('write', STATUS) + rule('deny', ON_HA2),
      name: 'size',
      node: 'ha2',
      refused: /no ACL rule allows you/,
    },
    {
      rules: rule('write', STATUS) + rule('deny', ON_HA2),
      name: 'size',
      node: undefined,
      refused: /no ACL rule allows you/,
    },
    {
      rules: rule('write', STATUS) + rule('deny', COLOR),
      name: 'color',
      node: 'ha1',
      refused: /change <nvpair id="status-1-color" name="color">/,
    },
    { rules: rule('write', ON_HA2), name: 'new', node: 'ha2', refused: undefined },
    { rules: rule('write', ON_HA2), name: 'new', node: 'ha1', refused: /no ACL rule/ },
    {
      rules: rule('write', STATUS),
      name: 'terminate',
      node: 'ha1',
      refused: /^Setting terminate fences the node and requires/,
    },
    {
      rules: rule('write', STATUS),
      name: 'shutdown',
      node: 'ha1',
      refused: /^Setting shutdown stops the node and requires/,
    },
    { rules: rule('write', '/cib'), name: 'terminate', node: 'ha1', refused: undefined },
  ];
  for (const { rules, name, node, refused } of rows) {
    const reading = readingOf(rules);
    const access = accessOf(reading);
    const table = tableOf(reading);
    const about = `${name} on ${node ?? 'every node'} with ${rules}`;
    t.equal(refusalOf(reading, 'attribute.update'), undefined, about);
    const to = node === undefined ? undefined : nodeName(node);
    const request = { kind: 'set', name: { exact: name }, node: to, value: 'true' } as const;
    const refusal = attributeUpdateRefusal(access, reading, { table, request });
    if (refused === undefined) t.equal(refusal, undefined, about);
    else t.match(refusal, { code: 'forbidden', message: refused }, about);
  }
  t.end();
});

void t.test(
  'a deleted attribute that is recreated as utilization is checked as utilization',
  (t) => {
    const reading = readingOf(rule('write', STATUS) + rule('deny', '//status//utilization'));
    const table = tableOf(reading);
    table.attributes.set('gone', {
      delayMs: 0,
      changes: 2,
      isPrivate: false,
      isUtilization: false,
    });
    for (const isUtilization of [false, true]) {
      const request = { kind: 'set', name: { exact: 'gone' }, value: '1', isUtilization } as const;
      const refusal = attributeUpdateRefusal(accessOf(reading), reading, { table, request });
      t.equal(refusal?.code, isUtilization ? 'forbidden' : undefined);
    }
    t.end();
  },
);

void t.test('changing the delay requires write access', (t) => {
  const delay = { ms: 1, isForNewNames: false };
  const request = { kind: 'set', name: { exact: 'size' }, delay } as const;
  for (const right of ['read', 'write']) {
    const reading = readingOf(rule(right, STATUS));
    const about = { table: tableOf(reading), request };
    const refusal = attributeUpdateRefusal(accessOf(reading), reading, about);
    t.equal(refusal?.code, right === 'read' ? 'forbidden' : undefined);
  }
  t.end();
});

void t.test('changing the delay requires write access even if the value is unchanged', (t) => {
  const rows = [
    { right: 'read', ms: 1, code: 'forbidden' },
    { right: 'read', ms: 0, code: undefined },
    { right: 'write', ms: 1, code: undefined },
  ];
  for (const { right, ms, code } of rows) {
    const reading = readingOf(rule(right, STATUS));
    const delay = { ms, isForNewNames: false };
    const about = { name: { exact: 'size' }, node: nodeName('ha1'), value: 'big-ha1', delay };
    const request = { kind: 'set', ...about } as const;
    const table = tableOf(reading);
    const refusal = attributeUpdateRefusal(accessOf(reading), reading, { table, request });
    t.equal(refusal?.code, code, `${right}, ${ms} ms`);
  }
  t.end();
});

void t.test(
  'changing the delay requires write access on all nodes, because it applies to all',
  (t) => {
    for (const [rules, ms, code] of [
      [rule('write', ON_HA2), 5000, 'forbidden'],
      [rule('write', ON_HA2), 0, undefined],
      [rule('write', STATUS), 5000, undefined],
    ] as const) {
      const reading = readingOf(rules);
      const delay = { ms, isForNewNames: false };
      for (const value of [undefined, null, 'small']) {
        const about = { name: { exact: 'size' }, node: nodeName('ha2'), delay };
        const request = {
          kind: 'set',
          ...about,
          ...(value === undefined ? {} : { value }),
        } as const;
        const table = tableOf(reading);
        const refusal = attributeUpdateRefusal(accessOf(reading), reading, { table, request });
        t.equal(refusal?.code, code, `${rules}, ${ms} ms, ${value ?? 'no value'}`);
      }
    }
    t.end();
  },
);

void t.test('a user who cannot see the configuration cannot change it', (t) => {
  const reading = readingOf(rule('write', STATUS));
  const parts = { access: accessOf(reading), root: reading.root, conf: PAIR_CONF };
  const replace = (xml: string) =>
    readApiReplacement(parts, { base: '0.1.0', sent: valueOf(parseConfiguration(xml)) });
  const empty = '<configuration/>';
  const web = '<primitive id="web" class="ocf" provider="holdfast" type="dummy"/>';
  const rows = [
    [`<configuration><resources>${web}</resources></configuration>`, /create <primitive id="web"/],
    [
      '<configuration><acls><acl_role id="r"><acl_permission id="all" kind="write" xpath="/cib"/></acl_role></acls></configuration>',
      /create <acl_permission id="all"/,
    ],
    ['<configuration><nodes><node id="1" uname="x"/></nodes></configuration>', /<node id="1"/],
  ] as const;
  const { root } = reading;
  const change = (
    texts: Parameters<typeof parseApiChange>[0],
  ): ReturnType<typeof readApiChange> => {
    const edited = parseApiChange(texts);
    return edited.ok ? readApiChange(parts, edited.value) : edited;
  };
  for (const [after, message] of rows) {
    const refused = { ok: false, fault: { code: 'forbidden', message } };
    t.match(change({ before: empty, after }), refused);
    t.match(replace(after), refused);
  }
  const nothing = { ok: true, value: { change: {}, cib: root, warnings: [] } };
  t.strictSame(change({ before: empty, after: empty }), nothing);
  const same = replace(empty);
  t.same(same.ok && same.value.cib, root, 'hidden elements are kept');
  const guessed = { before: formatXml(root), after: empty };
  t.strictSame(change(guessed), nothing, 'correctly guessed hidden elements are not deleted');
  t.end();
});

void t.test('a cleanup requires write access to the whole status section', (t) => {
  for (const [rules, code] of [
    [rule('write', STATUS), undefined],
    [rule('write', STATUS) + rule('deny', ON_HA2), 'forbidden'],
  ] as const) {
    const reading = readingOf(rules);
    t.equal(refusalOf(reading, 'resource.cleanup')?.code, code, rules);
  }
  t.end();
});

void t.test('a pattern is checked against every name that it matches', (t) => {
  const reading = readingOf(rule('write', STATUS) + rule('deny', COLOR));
  const about = (pattern: string) => ({
    table: tableOf(reading),
    request: { kind: 'set', name: { pattern }, value: 'x' } as const,
  });
  t.match(attributeUpdateRefusal(accessOf(reading), reading, about('^c')), { code: 'forbidden' });
  t.equal(attributeUpdateRefusal(accessOf(reading), reading, about('^s')), undefined);
  t.end();
});

void t.test('the restriction on terminate also applies to permanent attributes', (t) => {
  const reading = readingOf(rule('write', '/cib/configuration') + rule('write', STATUS));
  const access = accessOf(reading);
  const set = (name: string, lifetime: 'forever' | 'reboot') =>
    nodeAttributeRefusal(access, reading, tableOf(reading), {
      ...{ node: 'ha2', name, value: 'true', lifetime },
      user: 'ann',
    });
  for (const lifetime of ['forever', 'reboot'] as const) {
    t.equal(set('standby', lifetime), undefined, lifetime);
    t.match(set('terminate', lifetime), { code: 'forbidden', message: /fences/ }, lifetime);
  }
  const withPair = (name: string) => {
    const pair = `<instance_attributes id="i"><nvpair id="p" name="${name}" value="true"/></instance_attributes>`;
    const text = `<cib admin_epoch="0" epoch="1" num_updates="0"><configuration><nodes><node id="1" uname="ha1">${pair}</node></nodes></configuration></cib>`;
    const read = readCib(text);
    if (!read.ok) throw new Error('the test writes no XML');
    return read.value.root;
  };
  t.equal(readConfiguration(withPair('terminate')).configuration.nodes.length, 1);
  t.match(nodePowerChangeRefusal(access, reading.root, withPair('terminate')), {
    code: 'forbidden',
  });
  t.equal(nodePowerChangeRefusal(access, reading.root, withPair('standby')), undefined);
  t.equal(nodePowerChangeRefusal({ kind: 'full' }, reading.root, withPair('terminate')), undefined);
  t.end();
});

void t.test('attribute queries are filtered by the ACLs', (t) => {
  const records = ['color', 'password', 'size'].map((name) => ({
    name,
    delayMs: 0,
    isPrivate: false,
    isUtilization: false,
    values: { ha1: `${name}-1`, ha2: `${name}-2` },
  }));
  const seenBy = (rules: string) => {
    const reading = readingOf(rules);
    const seen = visibleAttributes(reading, accessOf(reading).permissions, records);
    return seen.map(({ name, values }) => [name, values]);
  };
  const all = rule('read', STATUS);
  t.same(seenBy(all), [
    ['color', { ha1: 'color-1', ha2: 'color-2' }],
    ['password', { ha1: '******', ha2: '******' }],
    ['size', { ha1: 'size-1', ha2: 'size-2' }],
  ]);
  t.same(
    seenBy(all + rule('deny', COLOR)).map(([name]) => name),
    ['password', 'size'],
  );
  t.same(seenBy(rule('write', ON_HA2)), [
    ['color', { ha2: 'color-2' }],
    ['password', { ha2: 'password-2' }],
    ['size', { ha2: 'size-2' }],
  ]);
  t.same(seenBy(rule('read', '/cib/configuration')), []);
  t.end();
});

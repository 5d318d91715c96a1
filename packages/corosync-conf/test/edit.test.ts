/** Tests that editing one value leaves the rest of the file unchanged. */
import t from 'tap';
import {
  addConfLink,
  addConfNode,
  getConfValues,
  removeConfLink,
  removeConfNode,
  setConfValue,
  updateConfLink,
} from '@holdfast/corosync-conf';
import { read } from './support/conf.ts';

const FILE = `# the pair in the cellar
totem {
\tversion: 2
\ttransport: knet
\t# quick
\ttoken: 1000
}

nodelist {
  node {
    ring0_addr: 10.0.0.1
    name: one
    nodeid: 1
  }
  node {
    ring0_addr: 10.0.0.2
    name: two
    nodeid: 2
  }
}
quorum {
}
`;

function set(path: string, value: string, index?: number): string {
  const edited = setConfValue(FILE, path, value, index);
  return edited.ok ? edited.value.text : `fault: ${edited.fault}`;
}

function difference(after: string): string[] {
  const before = FILE.split('\n');
  const now = after.split('\n');
  return [
    ...before.filter((line) => !now.includes(line)).map((line) => `-${line}`),
    ...now.filter((line) => !before.includes(line)).map((line) => `+${line}`),
  ];
}

void t.test('a value is read by its path', (t) => {
  t.same(getConfValues(FILE, 'totem.token'), { ok: true, value: ['1000'] });
  t.same(getConfValues(FILE, 'nodelist.node.name'), { ok: true, value: ['one', 'two'] });
  t.match(getConfValues(FILE, 'totem.join'), { ok: false, fault: 'totem.join is not set' });
  t.match(getConfValues(FILE, 'quorum.two_nodes'), {
    fault: 'quorum has no key "two_nodes"; did you mean "two_node"?',
  });
  t.match(getConfValues(FILE, 'totm.token'), {
    fault: 'corosync.conf has no section "totm"; did you mean "totem"?',
  });
  t.match(getConfValues('totem {', 'totem.token'), { ok: false, fault: /no closing brace/ });
  t.end();
});

void t.test(
  'a value is replaced in place, or added to its section with matching indentation',
  (t) => {
    const rows = [
      { path: 'totem.token', value: '5000', says: ['-\ttoken: 1000', '+\ttoken: 5000'] },
      { path: 'totem.join', value: '60', says: ['+\tjoin: 60'] },
      { path: 'quorum.two_node', value: '1', says: ['+  two_node: 1'] },
      { path: 'nodelist.node.quorum_votes', value: '2', index: 1, says: ['+    quorum_votes: 2'] },
      { path: 'quorum.device.votes', value: '1', says: ['+  device {', '+    votes: 1'] },
      { path: 'logging.debug', value: 'on', says: ['+logging {', '+  debug: on'] },
      {
        path: 'quorum.device.net.host',
        value: 'q',
        says: ['+  device {', '+    net {', '+      host: q', '+    }'],
      },
    ];
    for (const { path, value, index, says } of rows) {
      const after = set(path, value, index);
      t.same(difference(after), says, path);
      t.same(getConfValues(after, path), { ok: true, value: [value] }, `${path} is read back`);
      t.ok(read(after).nodes.length === 2, `${path}: the file is still valid`);
    }
    const second = set('nodelist.node.quorum_votes', '2', 1);
    t.same(
      read(second).nodes.map(({ votes }) => votes),
      [1, 2],
      'index 1 selects the second node',
    );
    t.end();
  },
);

void t.test('an invalid edit is rejected with a fix', (t) => {
  const rows = [
    { path: 'nodelist.node.quorum_votes', says: /there are 2 nodelist\.node sections; select one/ },
    {
      path: 'nodelist.node.quorum_votes',
      index: 2,
      says: /no nodelist\.node section has index 2; the file has 2/,
    },
    { path: 'quorum.two_nodes', says: /did you mean "two_node"/ },
    { path: 'totem.token', value: '1 {', says: /a single line without braces/ },
    { path: 'totem.token', value: '1\n2', says: /a single line without braces/ },
  ];
  for (const { path, value = '1', index, says } of rows)
    t.match(set(path, value, index), says, path);
  t.end();
});

void t.test('a link is added to every node, changed, and removed again', (t) => {
  const addresses = new Map([
    ['one', '10.1.0.1'],
    ['two', '10.1.0.2'],
  ]);
  const added = addConfLink(FILE, addresses, new Map([['knet_link_priority', '7'] as const]));
  if (!added.ok) throw new Error(added.fault);
  t.equal(added.value.link, 1);
  const conf = read(added.value.text);
  t.same(
    conf.nodes.map((node) => node.addresses[1]),
    ['10.1.0.1', '10.1.0.2'],
  );
  t.match(conf.totem.links, [{ priority: 1 }, { priority: 7, port: 5406 }]);
  const changed = updateConfLink(
    added.value.text,
    1,
    new Map([['two', '10.2.0.2']]),
    new Map([['mcastport', '7000'] as const]),
  );
  if (!changed.ok) throw new Error(changed.fault);
  t.match(read(changed.value), {
    nodes: [{ name: 'one' }, { addresses: ['10.0.0.2', '10.2.0.2'] }],
    totem: { links: [{ port: 5405 }, { port: 7000, priority: 7 }] },
  });
  const removed = removeConfLink(changed.value, 1);
  t.equal(removed.ok && removed.value, FILE, 'the original file is restored');
  t.end();
});

void t.test('a node is appended and removed again, and two_node is adjusted', (t) => {
  const added = addConfNode(FILE, { addresses: ['10.0.0.9'], name: 'three' });
  if (!added.ok) throw new Error(added.fault);
  const three = read(added.value);
  t.match(three.nodes.at(-1), { name: 'three', addresses: ['10.0.0.9'] });
  t.equal(three.nodes.length, 3);
  t.equal(three.quorum.twoNode, false);
  const removed = removeConfNode(added.value, '10.0.0.9');
  if (!removed.ok) throw new Error(removed.fault);
  t.equal(read(removed.value).nodes.length, 2);
  t.equal(read(removed.value).quorum.twoNode, true, 'two remaining nodes get two_node');
  for (const decided of ['auto_tie_breaker: 1', 'device {\n    model: net\n  }']) {
    const written = added.value.replace('quorum {', `quorum {\n  two_node: 0\n  ${decided}`);
    const pair = removeConfNode(written, '10.0.0.9');
    t.match(pair.ok && pair.value, /two_node: 0/, decided);
  }
  const weighted = added.value.replace('name: one', 'name: one\n    quorum_votes: 2');
  const uneven = removeConfNode(weighted, '10.0.0.9');
  t.match(uneven.ok && read(uneven.value), { refusals: [], quorum: { twoNode: false } });
  for (const [what, says] of [
    [
      addConfNode(FILE, { addresses: ['10.0.0.2'], name: 'three' }),
      /^two already uses one of these/,
    ],
    [addConfNode(FILE, { addresses: ['10.0.0.9'], name: 'two' }), /^node two already exists/],
    [
      addConfNode(FILE, { addresses: ['a', 'b'], name: 'three' }),
      /specify 1 comma-separated addresses/,
    ],
    [removeConfNode(FILE, 'three'), /^unknown node three; known nodes: one, two/],
  ] as const)
    t.match(what.ok ? 'done' : what.fault, says);
  t.end();
});

void t.test('invalid link changes are rejected', (t) => {
  const one = new Map([['one', '10.1.0.1']]);
  t.match(addConfLink(FILE, one, new Map()), { fault: /^no address on the new link for two;/ });
  t.match(addConfLink(FILE, new Map([...one, ['two', 'x'], ['three', 'y']]), new Map()), {
    fault: 'unknown node three; known nodes: one, two',
  });
  t.match(removeConfLink(FILE, 0), { fault: /cannot remove the only link/ });
  t.match(removeConfLink(FILE, 3), { fault: 'link 3 does not exist; the only link is 0' });
  t.match(updateConfLink(FILE, 0, new Map([['three', 'y']]), new Map()), {
    fault: /unknown node three/,
  });
  t.end();
});

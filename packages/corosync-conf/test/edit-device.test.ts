/** Tests that corosync.conf remains valid when an arbitrator is added. */
import t from 'tap';
import { nodeId } from '@holdfast/base';
import {
  compareConf,
  effectiveQuorumConf,
  mergeReloadableChanges,
  parseCorosyncConf,
  setConfArbitrator,
} from '@holdfast/corosync-conf';

const conf = (quorum: string, nodes = 2): string => `totem {
  version: 2
  cluster_name: ha
}
nodelist {
${Array.from({ length: nodes }, (_, index) => `  node {\n    ring0_addr: 192.0.2.${index + 1}\n    name: ha${index + 1}\n    nodeid: ${index + 1}\n  }\n`).join('')}}
quorum {
  provider: corosync_votequorum
${quorum}}
`;

const ARBITRATOR = {
  host: 'arbiter.example',
  port: undefined,
  algorithm: undefined,
  tls: undefined,
  tieBreaker: undefined,
};

void t.test('adding an arbitrator removes two_node and keeps wait_for_all', (t) => {
  const rows = [
    { quorum: '  two_node: 1\n', waitForAll: true },
    { quorum: '  two_node: 1\n  wait_for_all: 0\n', waitForAll: false },
    { quorum: '', waitForAll: true },
  ];
  for (const { quorum, waitForAll } of rows) {
    const edited = setConfArbitrator(conf(quorum), ARBITRATOR);
    if (!edited.ok) throw new Error(edited.fault);
    const parsed = parseCorosyncConf(edited.value, 'c');
    if (!parsed.ok) throw new Error(JSON.stringify(parsed.fault));
    t.same(parsed.value.refusals, []);
    const effective = effectiveQuorumConf(parsed.value, nodeId(1));
    t.match(effective, { ok: true, value: { twoNode: false, waitForAll, device: { votes: 1 } } });
    t.match(parsed.value.quorum.device?.net, { host: 'arbiter.example', algorithm: 'ffsplit' });
  }
  t.end();
});

void t.test('only a new device gets the shorter timeout', (t) => {
  t.match(setConfArbitrator(conf(''), ARBITRATOR), { value: /timeout: 8000/ });
  t.match(setConfArbitrator(conf('device {\nmodel: net\n}\n'), ARBITRATOR), {
    value: /^(?!.*timeout)/s,
  });
  t.end();
});

void t.test('a reload keeps the wait_for_all implied by two_node, and needs no restart', (t) => {
  const before = conf('  two_node: 1\n');
  const after = setConfArbitrator(before, ARBITRATOR);
  const [running, read] = [before, after.ok ? after.value : ''].map((text) =>
    parseCorosyncConf(text, 'c'),
  );
  if (running?.ok !== true || read?.ok !== true) throw new Error('both are read');
  const groups = compareConf(running.value, read.value).map(({ group }) => group);
  t.same(new Set(groups), new Set(['votes']));
  const merged = mergeReloadableChanges(running.value, read.value, new Set(['votes']));
  t.match(effectiveQuorumConf(merged, nodeId(1)), { value: { twoNode: false, waitForAll: true } });
  t.end();
});

void t.test('a new device requires TLS unless the user chooses otherwise', (t) => {
  const edit = (quorum: string, tls?: 'on'): unknown =>
    setConfArbitrator(conf(quorum), { ...ARBITRATOR, tls });
  t.match(edit(''), { value: /tls: required/ });
  t.match(edit('', 'on'), { value: /tls: on/ });
  t.match(edit('device {\nmodel: net\nnet {\nhost: q\n}\n}\n'), { value: /^(?!.*tls)/s });
  t.end();
});

void t.test('a new arbitrator replaces the previous one', (t) => {
  const first = setConfArbitrator(conf('  two_node: 1\n'), ARBITRATOR);
  if (!first.ok) throw new Error(first.fault);
  const second = setConfArbitrator(first.value, { ...ARBITRATOR, host: 'other', port: 5500 });
  if (!second.ok) throw new Error(second.fault);
  t.equal(second.value.match(/device \{/g)?.length, 1);
  t.match(second.value, /host: other\n/);
  t.match(second.value, /port: 5500\n/);
  t.end();
});

void t.test('the algorithm is kept unless another is given, and determines the votes', (t) => {
  let text = conf('', 3);
  for (const [algorithm, expected, votes] of [
    ['ffsplit', 'ffsplit', 1],
    ['lms', 'lms', undefined],
    [undefined, 'lms', undefined],
  ] as const) {
    const edited = setConfArbitrator(text, { ...ARBITRATOR, algorithm });
    text = edited.ok ? edited.value : '';
    t.match(parseCorosyncConf(text, 'c'), {
      value: { quorum: { device: { votes, net: { algorithm: expected } } } },
    });
  }
  t.end();
});

void t.test('invalid device settings are rejected with a suggested value', (t) => {
  const rows = [
    { times: 'timeout: 10000\n sync_timeout: 12000', says: /sync_timeout.*use 13000 or more/ },
    { times: 'timeout: 10000\n sync_timeout: 13000', says: undefined },
    { times: 'net {\n tie_breaker: first\n }', says: /tie_breaker.*lowest, highest, 1, 2/ },
    { times: 'timeout: 1000', says: /timeout.*use a value from 1250 to 150000/ },
  ];
  for (const { times, says } of rows) {
    const quorum = `  device {\n model: net\n votes: 1\n ${times}\n net {\n host: q\n }\n }\n`;
    const parsed = parseCorosyncConf(conf(quorum), 'c');
    const refusals = parsed.ok ? parsed.value.refusals : parsed.fault;
    const words = refusals.map(({ key, what, wayOut }) => `${key} ${what}; ${wayOut}`).join();
    if (says === undefined) t.equal(words, '');
    else t.match(words, says);
  }
  t.end();
});

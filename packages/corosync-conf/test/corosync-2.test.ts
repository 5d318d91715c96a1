/** Tests that the files of Corosync 2 clusters are accepted, although Corosync 3 rejects many of them. */
import { type CorosyncConf, describeConfFault, parseCorosyncConf } from '@holdfast/corosync-conf';
import t from 'tap';

const ONE_RING = ['ring0_addr: 192.0.2.1\nnodeid: 1', 'ring0_addr: 192.0.2.2\nnodeid: 2'];
const TWO_RINGS = ['srv1', 'srv2'].map((name) => `ring0_addr: ${name}\nring1_addr: ${name}-alt`);
const INTERFACES = [5405, 5407]
  .map((port, ring) => `interface {\nringnumber: ${ring}\nmcastport: ${port}\nttl: 1\n}`)
  .join('\n');

function parsed(totem: string, nodes = ONE_RING, rest = ''): CorosyncConf {
  const list = nodes.map((node) => `node {\n${node}\n}\n`).join('');
  const quorum = 'quorum {\nprovider: corosync_votequorum\nexpected_votes: 2\ntwo_node: 1\n}';
  const text = `totem {\nversion: 2\n${totem}\n}\nnodelist {\n${list}}\n${quorum}\n${rest}`;
  const result = parseCorosyncConf(text, 'corosync.conf');
  const faults = result.ok ? result.value.refusals : result.fault;
  if (!result.ok || faults.length > 0) throw new Error(faults.map(describeConfFault).join('\n'));
  return result.value;
}

void t.test('a cipher or a hash turns encryption on with every transport', (t) => {
  for (const [totem, isSealed] of [
    ['transport: udpu\nsecauth: on\ncrypto_hash: sha1\ncrypto_cipher: aes256', true],
    ['transport: udp\ncrypto_hash: md5\ncrypto_cipher: 3des\ncrypto_type: nss', true],
    ['transport: udpu\ncrypto_cipher: aes256', true],
    ['transport: udpu\ncrypto_hash: sha256', true],
    ['transport: udpu\ncrypto_cipher: none\ncrypto_hash: none', false],
  ] as const)
    t.equal(parsed(totem).totem.sealed, isSealed, totem);
  const { warnings } = parsed('transport: udpu\ncrypto_cipher: aes256\ncrypto_hash: sha1');
  t.match(warnings.map(describeConfFault).join('\n'), /crypto_hash "sha1" selects a weak/);
  t.end();
});

void t.test('redundant rings become links, and need neither names nor IDs', (t) => {
  const { totem, nodes } = parsed(`transport: udpu\nrrp_mode: passive\n${INTERFACES}`, TWO_RINGS);
  t.same(totem.linkPorts, [5405, 5407]);
  t.same(nodes.map(({ name }) => name).sort(), ['srv1', 'srv2']);
  const reordered = parsed(`rrp_mode: active\n${INTERFACES}`, TWO_RINGS.toReversed());
  const ids = (conf: Pick<CorosyncConf, 'nodes'>) => conf.nodes.map(({ name, id }) => [name, id]);
  t.same(ids(reordered), ids({ nodes }), 'the IDs do not depend on the order of the nodes');
  t.end();
});

void t.test('a file that earlier releases accept keeps its port', (t) => {
  t.same(parsed(`transport: udpu\n${INTERFACES}`).totem.linkPorts, [5407]);
  t.end();
});

void t.test('obsolete keys and sections only cause warnings', (t) => {
  const totem =
    'transport: udpu\nvsftype: none\nthreads: 0\nrrp_problem_count_mcast_threshold: 100';
  const rest = `logging {\nto_file: yes\nto_syslog: on\nlogger_subsys {\nsubsys: AMF\ntags: enter|leave\n}\n}
qb {\nipc_type: shm\n}\namf {\nmode: disabled\n}\nservice {\nname: pacemaker\nver: 1\n}\n`;
  const warnings = parsed(totem, ONE_RING, rest).warnings.map(describeConfFault).join('\n');
  t.match(warnings, /logging\.to_file "yes" has no effect/);
  t.end();
});

void t.test('a misspelled key is only a warning if the right one is not needed', (t) => {
  const warningsOf = (totem: string) => parsed(totem).warnings.map(describeConfFault).join('\n');
  t.match(warningsOf('interface {\nBindnetaddr: 192.0.2.1\n}'), /did you mean "bindnetaddr"/);
  t.match(warningsOf('rrp_mod: none'), /did you mean "rrp_mode"/);
  t.throws(() => parsed('tokn: 5000'), /did you mean "token"/);
  t.notMatch(warningsOf('cluster_uuid: 0123456789abcdef'), /cluster_uuid/, 'pcs writes this key');
  t.end();
});

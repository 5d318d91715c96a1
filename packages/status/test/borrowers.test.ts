/** Tests which nodes may borrow the address of a hot standby. */
import { eligibleBorrowers, hotStandbys } from '@holdfast/status';
import t from 'tap';
import { dummy, history, lrm, ONLINE, property, read, state, transient } from './support/small.ts';

type Case = {
  readonly own?: Record<string, string>;
  readonly peer?: Record<string, string>;
  readonly ran?: string;
  readonly addressMeta?: string;
  readonly cloneMeta?: string;
  readonly provider?: string;
  readonly more?: string;
  readonly constraints?: string;
  readonly properties?: string;
};

const RUNS = history('web', 'start');

const meta = (id: string, name: string, value: string): string =>
  `<meta_attributes id="${id}-m"><nvpair id="${id}-v" name="${name}" value="${value}"/></meta_attributes>`;
const colocation = (rsc: string, other: string, score: string): string =>
  `<rsc_colocation id="c-${rsc}-${other}" rsc="${rsc}" with-rsc="${other}" score="${score}"/>`;
const location = (rsc: string, score: string): string =>
  `<rsc_location id="l-${rsc}" rsc="${rsc}" node="n1" score="${score}"/>`;

/** Returns the nodes that may borrow the address, which n2 has. */
function borrowers(given: Case, ...lentTo: string[]): readonly string[] {
  const { own = {}, peer = {}, ran = RUNS, addressMeta = '', provider = 'holdfast' } = given;
  const { cloneMeta = '', more = '', constraints = '', properties = '' } = given;
  const agent = `provider="${provider}" type="${provider === 'holdfast' ? 'address' : 'IPaddr2'}"`;
  const { cluster } = read({
    properties,
    resources: `<clone id="webs">${meta('webs', 'hot-standby', 'true')}${cloneMeta}${dummy('web')}</clone>
      <primitive id="vip" class="ocf" ${agent}>${addressMeta}</primitive>${more}`,
    constraints: colocation('vip', 'webs', 'INFINITY') + constraints,
    status:
      state(1, ONLINE, transient(1, own) + lrm(ran)) +
      state(2, ONLINE, transient(2, peer) + lrm(RUNS + history('vip', 'start'))),
  });
  const holders = cluster.nodes.filter(({ name }) => lentTo.includes(name));
  return hotStandbys(cluster)
    .flatMap((standby) => eligibleBorrowers(cluster, standby, holders))
    .map(({ name }) => name);
}

const mayBorrow = (given: Case): boolean => borrowers(given).includes('n1');

const OPT_IN = property('symmetric-cluster', 'false');

const ALLOWED: Record<string, Case> = {
  'a healthy standby': {},
  'a passing check': { own: { '#hot-webs': 'passing' } },
  'an unsettled link': { own: { '#link-vip': 'unsettled' } },
  'a finite negative score': { constraints: location('vip', '-100') },
  'an opt-in cluster with a location': { properties: OPT_IN, constraints: location('vip', '0') },
};

const MAINTENANCE: Record<string, Case> = {
  'maintenance of the borrower': { own: { maintenance: 'true' } },
  'maintenance of the owner': { peer: { maintenance: 'true' } },
  'maintenance of the cluster': { properties: property('maintenance-mode', 'true') },
  'maintenance of the service': { cloneMeta: meta('held', 'maintenance', 'true') },
  'an unmanaged address': { addressMeta: meta('vip', 'is-managed', 'false') },
  'standby during maintenance': { own: { maintenance: 'true', standby: 'on' } },
};

const FORBIDDEN: Record<string, Case> = {
  standby: { own: { standby: 'on' } },
  'a shutdown': { own: { shutdown: '1700000000' } },
  'a failing check': { own: { '#hot-webs': 'failing' } },
  'a dead link': { own: { '#link-vip': 'down' } },
  'no instance': { ran: '' },
  'a failed instance': { ran: history('web', 'start', 'monitor 1') },
  'a failed start of the address': { own: { 'fail-count-vip#start_0': 'INFINITY' } },
  'a ban of the address': { constraints: location('vip', '-INFINITY') },
  'a ban of the clone': { constraints: location('webs', '-INFINITY') },
  'a stopped address': { addressMeta: meta('vip', 'target-role', 'Stopped') },
  "another provider's agent": { provider: 'heartbeat' },
  'an opt-in cluster': { properties: OPT_IN },
  'a tied resource': { more: dummy('db'), constraints: colocation('db', 'vip', 'INFINITY') },
  'a repelling resource': {
    ...{ more: dummy('db'), ran: RUNS + history('db', 'start') },
    constraints: colocation('vip', 'db', '-INFINITY'),
  },
};

void t.test('a node borrows only what it could run', (t) => {
  for (const [name, given] of Object.entries(ALLOWED)) t.ok(mayBorrow(given), name);
  for (const [name, given] of Object.entries(FORBIDDEN)) t.notOk(mayBorrow(given), name);
  t.end();
});

void t.test('maintenance prevents a loan, but does not end one', (t) => {
  for (const [name, given] of Object.entries(MAINTENANCE)) {
    t.notOk(mayBorrow(given), name);
    t.equal(borrowers(given, 'n1').at(-1), 'n1', name);
  }
  for (const name of ['standby', 'a ban of the address', 'a stopped address'])
    t.notOk(borrowers(FORBIDDEN[name] ?? {}, 'n1').includes('n1'), name);
  t.end();
});

void t.test('two borrowers agree on which one keeps the address', (t) => {
  const failing = { '#hot-webs': 'failing' };
  t.same(borrowers({ own: failing, peer: failing }, 'n1', 'n2'), ['n1', 'n2']);
  t.same(borrowers({ properties: property('maintenance-mode', 'true') }, 'n1', 'n2'), ['n1', 'n2']);
  t.end();
});

void t.test('a borrower whose check fails yields to every other node', (t) => {
  t.same(borrowers({}, 'n1'), ['n1', 'n2']);
  t.same(borrowers({ own: { '#hot-webs': 'failing' } }, 'n1'), ['n2', 'n1']);
  t.end();
});

/** Tests the state machine that borrows addresses, as hatwo, in virtual time. */
import { instant, nodeName } from '@holdfast/base';
import t from 'tap';
import { loanRisk, stepBorrowing } from '#src/borrowing/machine.js';
import type {
  BorrowingInput,
  LoanResult,
  LoanTask,
  StandbyFacts,
} from '#src/borrowing/protocol.js';
import { newBorrowing } from '#src/borrowing/state.js';

const [ONE, TWO, THREE] = [nodeName('haone'), nodeName('hatwo'), nodeName('hathree')];
const FAILED: LoanResult = { kind: 'failed', reason: 'no response' };

const FACTS: StandbyFacts = {
  ...{ id: 'shop-clone', addresses: [{ resource: 'vip', parameters: { ip: '10.0.0.9' } }] },
  ...{ check: { kind: 'tcp', host: '10.0.0.9', port: 80 }, limitMs: 500 },
  ...{
    owners: [ONE],
    isStartedHere: false,
    isUnprobed: false,
    isReady: true,
    isUnmanaged: false,
    eligible: [ONE, TWO],
    borrowers: [],
  },
};

class Node {
  readonly state = newBorrowing(TWO);
  readonly results: Partial<Record<LoanTask['kind'], LoanResult>> = {};
  readonly tasks: string[] = [];
  readonly events: string[] = [];
  hasLoan = false;
  now = 0;
  #pending: { readonly id: number; readonly kind: LoanTask['kind'] }[] = [];

  constructor(facts: Partial<StandbyFacts> = {}, results: Node['results'] = {}) {
    Object.assign(this.results, results);
    this.learn(facts).run(3000).tasks.length = 0;
  }

  learn(facts: Partial<StandbyFacts>, standing: 'member' | 'lost' | 'down' = 'member'): this {
    const peers = new Map([
      [ONE, standing],
      [THREE, 'member'],
    ] as const);
    const services = [{ ...FACTS, ...facts }];
    return this.step({ kind: 'facts', facts: { services, view: '1', isQuorate: true, peers } });
  }

  step(input: BorrowingInput): this {
    for (const effect of stepBorrowing(this.state, input, instant(this.now)))
      if (effect.kind === 'note') this.events.push(effect.event);
      else this.#pending.push({ id: effect.id, kind: effect.task.kind });
    return this;
  }

  /** Every task takes up to 50 ms. */
  run(lengthMs: number): this {
    for (const end = this.now + lengthMs; this.now < end;) {
      this.now += 50;
      for (const { id, kind } of this.#pending.splice(0)) {
        this.tasks.push(kind);
        if (kind === 'borrow' || kind === 'return') this.hasLoan = kind === 'borrow';
        this.step({ kind: 'loan-result', id, result: this.results[kind] ?? { kind: 'done' } });
      }
      if (this.state.dueAt <= this.now) this.step({ kind: 'tick' });
    }
    return this;
  }

  loseOwner(): this {
    this.results.query = { kind: 'unanswered' };
    return this.step({ kind: 'silent', peer: ONE }).run(200);
  }
}

void t.test('a silent owner that still serves keeps the address', (t) => {
  const node = new Node().step({ kind: 'silent', peer: ONE }).run(5000);
  t.same(new Set(node.tasks), new Set(['query', 'check']));
  node.results.check = FAILED;
  t.ok(node.run(400).hasLoan, 'until its service fails');
  t.end();
});

void t.test('doubtful evidence causes no loan', (t) => {
  const silent = { kind: 'silent', peer: ONE } as const;
  t.notOk(
    new Node({}, { check: FAILED }).step(silent).run(2000).hasLoan,
    'a check that has never passed',
  );
  const heard = new Node({}, { query: { kind: 'unanswered' } }).step(silent);
  t.notOk(
    heard.step({ kind: 'heard', peer: ONE }).step(silent).run(50).state.standbys.get(FACTS.id)
      ?.loan,
    'a query from an earlier silence',
  );
  const stalled = new Node().step(silent);
  stalled.results.check = FAILED;
  stalled.now += 2000;
  t.notOk(stalled.run(100).hasLoan, 'a timeout that has fired late');
  t.end();
});

void t.test('a loan outlasts the fencing, until the start adopts it', (t) => {
  const node = new Node().loseOwner().learn({}, 'lost').run(600_000);
  node.learn({ owners: [] }, 'down').run(5000);
  t.notOk(node.tasks.includes('return'));
  t.equal(loanRisk(node.state, 'vip', instant(node.now)), 'contested');
  node.learn({ owners: [TWO], isStartedHere: true }, 'down').run(200);
  t.same(node.events, ['address-borrowed', 'loan-ended']);
  t.notOk(
    new Node().learn({ owners: [] }, 'down').loseOwner().hasLoan,
    'a stopped address is not borrowed',
  );
  t.end();
});

void t.test('an owner gets the address back only if it still has it', (t) => {
  const node = new Node().loseOwner().learn({}, 'lost').step({ kind: 'heard', peer: ONE });
  t.ok(node.run(10_000).hasLoan, 'it has rebooted');
  delete node.results.query;
  t.notOk(node.run(500).hasLoan);
  const member = new Node().loseOwner().step({ kind: 'heard', peer: ONE });
  t.notOk(member.run(5500).hasLoan, 'the CIB wins in the end');
  t.end();
});

void t.test('a borrower does not announce while another host responds', (t) => {
  const node = new Node().loseOwner().run(500);
  delete node.results.query;
  node.tasks.length = 0;
  t.same(new Set(node.run(5000).tasks), new Set(['query']));
  t.end();
});

void t.test('a loan ends if it is no longer allowed or wanted', (t) => {
  const changes = [
    { eligible: [] },
    { addresses: [{ resource: 'vip', parameters: { ip: '10.0.0.8' } }] },
  ];
  for (const change of changes)
    t.match(new Node().loseOwner().learn(change).run(200).tasks.join(), /return/);
  t.notOk(new Node().loseOwner().learn({ owners: [] }, 'down').run(61_000).hasLoan);
  const failing = new Node({}, { borrow: FAILED }).loseOwner().run(5000);
  t.same(failing.events, ['loan-failed']);
  t.match(failing.tasks.join(), /borrow,return/);
  t.end();
});

void t.test('a loan does not expire while maintenance prevents the start', (t) => {
  const unmanaged = { owners: [], isUnmanaged: true, eligible: [TWO] };
  const node = new Node().loseOwner().learn(unmanaged, 'down').run(600_000);
  t.notOk(node.tasks.includes('return'));
  t.ok(node.learn({ owners: [] }, 'down').run(59_000).hasLoan, 'the cluster gets its full time');
  t.notOk(node.run(2000).hasLoan);
  t.end();
});

void t.test('only the first eligible node that is heard borrows', (t) => {
  const node = new Node({ eligible: [ONE, THREE, TWO] }).loseOwner();
  t.notOk(node.hasLoan);
  t.ok(node.step({ kind: 'silent', peer: THREE }).run(200).hasLoan);
  node.step({ kind: 'heard', peer: THREE }).run(200).tasks.length = 0;
  t.ok(node.run(3000).tasks.includes('borrow'), 'it keeps announcing if that node has no loan');
  t.end();
});

void t.test('the owner announces after another node may have had the address', (t) => {
  const own = { owners: [TWO], isStartedHere: true };
  t.same(new Node(own).run(60_000).tasks, []);
  const after = {
    'a silence': new Node(own).step({ kind: 'heard', peer: ONE }),
    'a refresh': new Node({ owners: [], isUnprobed: true }).step({ kind: 'heard', peer: ONE }),
    'a loan': new Node({ ...own, borrowers: [ONE] }).learn(own),
    'a split without fencing': new Node({ ...own, owners: [ONE, TWO] }).learn(own),
  };
  for (const [name, node] of Object.entries(after))
    t.same(node.run(10_000).tasks, ['announce', 'announce', 'announce'], name);
  t.end();
});

void t.test('an owner takes the clients back from a borrower that has died', (t) => {
  const own = { owners: [TWO], isStartedHere: true };
  const cases = {
    'a working owner, after it has stopped competing': [own, 40_000],
    'a failing owner': [{ ...own, isReady: false }, 0],
    'one of two owners': [{ ...own, owners: [ONE, TWO] }, 0],
  } as const;
  for (const [name, [facts, competingMs]] of Object.entries(cases)) {
    const node = new Node(facts).step({ kind: 'silent', peer: ONE }).run(competingMs);
    t.equal(node.tasks.includes('announce'), competingMs > 0, name);
    node.tasks.length = 0;
    t.same(new Set(node.run(10_000).tasks), new Set(['query']), 'the borrower keeps the clients');
    node.results.query = { kind: 'unanswered' };
    t.ok(node.run(2500).tasks.includes('announce'));
    node.run(30_000).tasks.length = 0;
    t.same(node.run(60_000).tasks, [], 'the queries end');
  }
  t.end();
});

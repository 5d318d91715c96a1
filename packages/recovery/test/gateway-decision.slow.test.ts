import t from 'tap';
import type { ClientNetwork } from '#src/client-links/client-network.js';
import type { NetworkReport } from '#src/client-links/gateway-decision.js';
import { NetworkWatch } from '#src/client-links/network-watch.js';
import type { ClientLinkEffect } from '#src/client-links/protocol.js';
import type { NetworkQuery } from '#src/client-links/round.js';
import { simulatedRound } from './support/client-network.ts';

/**
 * A script lists conditions and a duration in seconds for each period.
 *
 * - `a`, `b`: the gateway does not respond to this node, and the nodes cannot reach each other.
 * - `A`, `B`: the same, but the gateway still responds to ARP.
 * - `|`: the nodes cannot reach each other.
 * - `~`: the ring delivers no reports.
 * - `-`: b has no report, as if it were offline or ran an older release.
 * - `!`: a cannot send requests.
 * - `^`: a has no carrier.
 *
 * The last columns list the decisions of a and b, and end with the final state.
 */
const ROWS = [
  ['a healthy network', ':60', '', ''],
  ['a wrong VLAN', ':20 a:19', 'cut-off', ''],
  ['a lasting fault', ':20 b:120', '', 'cut-off'],
  ['a router that responds to ARP in the wrong VLAN', ':20 A:19 A:60', 'cut-off', ''],
  ['a gateway that drops ICMP', ':20 aB:19', 'cut-off', ''],
  ['a gateway that stops returning echoes', ':20 A:30 AB:60', 'cut-off', ''],
  ['a router that does both', ':20 AB:60', 'has-gateway', 'has-gateway'],
  ['a repair', ':20 a:30 :7', 'cut-off none', ''],
  ['short faults', ':20 a:6 :7 a:6 :7 a:6 :20', '', ''],
  ['a silent gateway', ':20 ab:60', 'no-gateway', 'no-gateway'],
  ['a switch that forwards for b first', ':20 ab:60 a:14 :20', '', ''],
  ['a port that stays dead after a restart', ':20 ab:60 a:30', 'cut-off', ''],
  ['isolated ports', '|:60', 'has-gateway', 'has-gateway'],
  ['a gateway that reboots unevenly', '|:30 a:4 ab:60 a:14 |:30', 'has-gateway', 'has-gateway'],
  ['a report from before the reboot', '|:30 a:3 ab~:60 ab:20 |:30', 'has-gateway', 'has-gateway'],
  ['a gateway that fails after the decision', ':20 a:30 ab:60', 'cut-off', ''],
  ['a replugged cable', ':20 a:30 a^:5 a:60', 'cut-off', ''],
  ['a peer that leaves after the decision', ':20 a:30 a-:60', 'cut-off', ''],
  ['a repair without the peer', ':20 a:30 a-:30 |-:7', 'cut-off none', ''],
  ['a peer with an older release', '-:20 a-:60', '', ''],
  ['a node that cannot send requests', '!:20 a!:60', '', ''],
  ['one port after the other', ':20 a:30 b:40', 'cut-off none', 'cut-off'],
] as const;

const STEP_MS = 250;
/** The time for the requests that get no response. */
const SILENCE_MS = 1200;

class Member {
  readonly changes: string[] = [];
  reports: readonly NetworkReport[] = [];
  rounds = 0;
  isInDoubt = false;
  readonly #name: string;
  readonly #network: ClientNetwork;
  readonly #watch = new NetworkWatch();
  #conditions = '';
  #now = 0;
  #pending: { readonly at: number; readonly deliver: () => void } | undefined;

  constructor(name: string, address: string) {
    this.#name = name;
    this.#network = {
      nic: 'eth1',
      index: 2,
      address,
      prefix: 24,
      addresses: [address],
      macs: [],
      guestPorts: [],
    };
  }

  step(conditions: string, reports: readonly NetworkReport[], now: number): void {
    [this.#conditions, this.#now] = [conditions, now];
    if (this.#pending !== undefined && this.#pending.at <= now) {
      this.#pending.deliver();
      this.#pending = undefined;
    }
    const networks = [{ network: this.#network, isUsable: !this.#has('^') }];
    const effects: ClientLinkEffect[] = [];
    const situation = { self: this.#name, networks, floating: [], reports, now };
    this.reports = this.#watch.review(situation, effects);
    for (const effect of effects) if (effect.kind === 'query') this.#query(effect.query);
    const { separation, doubt } = this.#watch.verdictOn(networks, now);
    const kind = separation?.kind ?? 'none';
    if (kind !== (this.changes.at(-1) ?? 'none')) this.changes.push(kind);
    this.isInDoubt = doubt !== undefined;
  }

  #query(query: NetworkQuery): void {
    const isIsolated = /[ab|]/i.test(this.#conditions);
    const result = this.#has('!')
      ? ({ kind: 'failed', reason: 'not permitted' } as const)
      : simulatedRound(query.peers, {
          isIsolated,
          hasGateway: !this.#conditions.includes(this.#name),
          hasEcho: !this.#conditions.includes(this.#name.toUpperCase()),
        });
    this.rounds += 1;
    this.#pending = {
      at: this.#now + (isIsolated ? SILENCE_MS : 0),
      deliver: () => {
        this.#watch.endRound(query, result, []);
      },
    };
  }

  #has(condition: string): boolean {
    return this.#name === 'a' && this.#conditions.includes(condition);
  }
}

/** b starts `offsetMs` after a, which shifts their rounds against each other. */
function play(
  script: string,
  offsetMs: number,
  onStep?: (b: Member) => void,
): readonly [Member, Member] {
  const [a, b] = [new Member('a', '192.0.2.1'), new Member('b', '192.0.2.2')];
  let [fromA, fromB, now] = [a.reports, b.reports, 0];
  for (const [conditions = '', seconds] of script.split(' ').map((each) => each.split(':')))
    for (const until = now + Number(seconds) * 1000; now < until; now += STEP_MS) {
      if (!conditions.includes('~')) [fromA, fromB] = [a.reports, b.reports];
      const isAbsent = conditions.includes('-');
      a.step(conditions, isAbsent ? [] : fromB, now);
      if (now >= offsetMs) b.step(conditions, isAbsent ? [] : fromA, now);
      onStep?.(b);
    }
  return [a, b];
}

/** Omits the passing states, which depend on the timing of the rounds. */
function outcomeOf({ changes }: Member): string {
  const last = changes.at(-1) ?? 'none';
  const decisions = changes.slice(0, -1).filter((kind) => kind === 'cut-off');
  return [...decisions, last].join(' ').replace(/^none$/, '');
}

for (const [title, script, ...expected] of ROWS)
  void t.test(title, (t) => {
    for (const offsetMs of [0, 1300, 2600, 3900])
      t.same(play(script, offsetMs).map(outcomeOf), expected, `at an offset of ${offsetMs} ms`);
    t.end();
  });

void t.test('a node that starts in the wrong VLAN is in doubt until it is cut off', (t) => {
  const states: string[] = [];
  play('b:30', 900, ({ changes, isInDoubt, rounds }) => {
    if (rounds > 0) states.push(changes.includes('cut-off') ? 'cut-off' : String(isInDoubt));
  });
  t.same([...new Set(states)], ['true', 'cut-off']);
  t.equal(play('ab:12', 900)[1].isInDoubt, false, 'the doubt ends without evidence');
  t.end();
});

void t.test('a lasting state costs one round in 5 s, and no further reports', (t) => {
  for (const conditions of ['', '|', 'ab', 'a']) {
    const [early, late] = [play(`${conditions}:60`, 0), play(`${conditions}:160`, 0)];
    t.same(
      late.map(({ rounds, reports }) => [rounds, reports]),
      early.map(({ rounds, reports }) => [rounds + 20, reports]),
    );
  }
  t.end();
});

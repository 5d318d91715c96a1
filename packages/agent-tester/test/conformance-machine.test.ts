import { instant, milliseconds } from '@holdfast/base';
import type {
  TestCall,
  TestCallEnd,
  TestEffect,
  TestProcess,
  AgentTestReport,
} from '#src/conformance/protocol.js';
import { newTest, stepTest } from '#src/conformance/machine.js';
import { loopLimit } from '@holdfast/base/test/loop-limit.js';
import t from 'tap';

const METADATA = `<resource-agent name="web"><parameters/><actions>
  <action name="start" timeout="20s"/><action name="stop" timeout="20s"/>
  <action name="monitor" timeout="20s"/><action name="meta-data" timeout="5s"/></actions></resource-agent>`;

type Answer = {
  readonly code: number;
  readonly stdout?: string;
  readonly how?: TestCallEnd['how'];
};

/** An in-memory agent that behaves correctly, except for the results that `wrong` overrides. */
class AgentInMemory {
  readonly running = new Set<string>();
  readonly calls: string[] = [];
  isFrozen = false;
  readonly wrong: (call: TestCall, agent: AgentInMemory) => Answer | undefined;

  constructor(wrong: AgentInMemory['wrong'] = () => undefined) {
    this.wrong = wrong;
  }

  call(call: TestCall): TestCallEnd {
    this.calls.push(call.action);
    const { code, stdout = '', how } = this.wrong(call, this) ?? this.#right(call);
    return {
      how: how ?? { kind: 'exited', code },
      ...{ tookMs: milliseconds(1), stdout, stderr: '' },
    };
  }

  #right({ action, resource }: TestCall): Answer {
    switch (action) {
      case 'meta-data':
        return { code: 0, stdout: METADATA };
      case 'start':
        this.running.add(resource);
        return { code: 0 };
      case 'stop':
        this.running.delete(resource);
        return { code: 0 };
      case 'monitor':
        return { code: this.running.has(resource) ? 0 : 7 };
      default:
        return { code: 3 };
    }
  }

  processes(resource: string): readonly TestProcess[] {
    return this.running.has(resource)
      ? [{ pid: 7, parent: 1, command: 'web', hasCallOutput: false }]
      : [];
  }
}

function test(agent: AgentInMemory): AgentTestReport {
  const state = newTest({
    ...{ file: './web', type: 'web', script: undefined, resource: 'web', parameters: {} },
    ...{ node: 'here', peers: ['there'] },
  });
  let effects: readonly TestEffect[] = stepTest(state, { kind: 'begin' }, instant(0));
  const withinLimit = loopLimit('the checks produce a report');
  for (; ; withinLimit()) {
    const ends: TestCallEnd[] = [];
    for (const effect of effects) {
      if (effect.kind === 'report') return effect.report;
      if (effect.kind === 'call') ends.push(...effect.calls.map((call) => agent.call(call)));
      const isDeadly =
        effect.kind === 'power-cut' || (effect.kind === 'signal' && effect.signal === 'SIGKILL');
      if (effect.kind === 'signal') agent.isFrozen = !isDeadly;
      if (isDeadly || effect.kind === 'end-all-processes') agent.running.clear();
    }
    const [first, second] = [agent.processes('first'), agent.processes('second')];
    const observed = {
      processes: { first, second },
      promotionScore: undefined,
      unanswered: [],
      isHostBusy: false,
    };
    effects = stepTest(state, { kind: 'done', ends, observed }, instant(1));
  }
}

const faultsOf = ({ checks }: AgentTestReport): readonly string[] =>
  checks.flatMap(({ faults }) => faults);

void t.test('a correct agent passes every check', (t) => {
  const report = test(new AgentInMemory());
  t.same(faultsOf(report), []);
  t.equal(report.outcome, 'passed');
  t.ok(report.checks.every(({ outcome }) => outcome === 'passed'));
  t.end();
});

void t.test('a service that is already running is not touched', (t) => {
  const agent = new AgentInMemory(({ action }) => (action === 'monitor' ? { code: 0 } : undefined));
  const report = test(agent);
  t.equal(report.outcome, 'failed');
  t.match(faultsOf(report), [/if it is running on this host, stop it and test again/]);
  t.same(agent.calls, ['meta-data', 'monitor']);
  t.end();
});

void t.test('nothing is stopped if the probe times out', (t) => {
  const agent = new AgentInMemory(({ action }) =>
    action === 'monitor' ? { code: 0, how: { kind: 'timed-out' } } : undefined,
  );
  t.match(faultsOf(test(agent)), [/^monitor did not finish within 20s/]);
  t.notOk(agent.calls.includes('stop'));
  t.end();
});

void t.test('missing software on the host is not counted against the agent', (t) => {
  const report = test(
    new AgentInMemory(({ action }) => (action === 'monitor' ? { code: 5 } : undefined)),
  );
  t.match(report, { outcome: 'incomplete', obstacle: /exited with 5 \(not installed\)/ });
  const probe = report.checks.find(({ name }) => name === 'probe');
  t.match(probe, { outcome: 'skipped', reason: /^the agent does not work on this host/ });
  t.same(faultsOf(report), []);
  t.end();
});

void t.test('a demote that blocks on a hung service is reported', (t) => {
  const more = ['promote', 'demote']
    .map((name) => `<action name="${name}" timeout="9s"/>`)
    .join('');
  let isPromoted = false;
  const agent = new AgentInMemory(({ action, resource }, { isFrozen, running }) => {
    switch (action) {
      case 'meta-data':
        return { code: 0, stdout: METADATA.replace('</actions>', `${more}</actions>`) };
      case 'promote':
        isPromoted = true;
        return { code: 0 };
      case 'demote':
        if (isFrozen) return { code: 0, how: { kind: 'timed-out' } };
        isPromoted = false;
        return { code: 0 };
      case 'monitor':
        return isPromoted && resource === 'first' && running.has(resource)
          ? { code: 8 }
          : undefined;
      default:
        if (resource === 'first') isPromoted = false;
        return undefined;
    }
  });
  t.match(faultsOf(test(agent)), [
    /nor monitor set a promotion score/,
    /^demote did not finish within 9s: set a timeout on its requests to the service and kill/,
  ]);
  t.end();
});

void t.test('a failed start is followed by a stop and reported once', (t) => {
  const agent = new AgentInMemory(({ action }) => (action === 'start' ? { code: 1 } : undefined));
  const report = test(agent);
  t.match(faultsOf(report), [/^start exited with 1 \(error\): make it print the reason/]);
  t.equal(agent.calls.filter((action) => action === 'start').length, 1);
  t.match(agent.calls.slice(agent.calls.indexOf('start')), ['start', 'stop']);
  t.end();
});

/** Checks that `crm ra test` passes a correct shell script, and finds each defect that is injected into it. */
import t from 'tap';
import { LINE_DEVICE, raTest, reportOf, SCRIPT } from './tester.ts';

const AGENT = [SCRIPT, '--device', LINE_DEVICE];
const EXPECTED = {
  'always-succeeds': { failed: /^off$/, lies: /^off$/, obstacle: /healthy/ },
  'always-fails': { failed: /^off$/, lies: /^$/, obstacle: /healthy/ },
  unconfirmed: { lies: /slow-relay lying then-silent .* crash/ },
  'gives-up': { lies: /^first-stuck second-stuck lying then-silent .* crash/ },
  'gives-up-late': { lies: /^first-stuck second-stuck lying / },
  'error-is-off': {
    lies: /^wrong-plug wrong-password unreadable unreachable silent single-login then-silent .* crash/,
  },
  'timeout-confirms': { lies: /^then-silent then-silent-reboot$/ },
  'error-confirms': { lies: /^then-unreadable then-unreadable-reboot then-busy then-busy-reboot / },
  remembers: { lies: /^off-again reboot-again$/, failed: /on-again$/ },
  'first-plug': { lies: /^two-plugs two-plugs-reboot first-off first-off-status second-stuck$/ },
  'confirms-first': { lies: /second-stuck$/ },
  'any-off': { lies: /^first-off-status second-off-status$/ },
  'one-by-one': { lies: /^two-plugs-reboot$/ },
  'off-by-one': { lies: /^off / },
  'neighbor-too': { failed: /^off reboot /, lies: /^$/ },
  'needs-power': { failed: /^already-off reboot-off$/ },
  'prints-password': { failed: /^on on-again$/ },
  'status-zero': { failed: /^status-off$/ },
  'blind-monitor': { failed: /^monitor unreachable silent$/ },
  'works-once': { outcome: 'incomplete', obstacle: /before it met the fault/ },
  cycles: { lies: /^lying( [a-z-]+-reboot){5}$/ },
};

t.jobs = 3;

void t.test('the correct script passes', async (t) => {
  t.has(await reportOf(...AGENT), { code: 0, failed: '', skipped: 'list' });
});

void t.test('a refusal of lists is advice, and a short time limit is reported', async (t) => {
  t.match(await raTest(...AGENT, 'bug=no-lists', '--timeout', '15s'), {
    code: 0,
    out: /advice: off with plug=1,3 [^]*limited to 15s, but a cluster waits 60s/,
  });
});

for (const [bug, expected] of Object.entries(EXPECTED))
  void t.test(bug, async (t) => {
    t.match(await reportOf(...AGENT, `bug=${bug}`), { code: 1, outcome: 'failed', ...expected });
  });

void t.test('text and TAP name the false "off"', async (t) => {
  const words = [...AGENT, 'bug=always-succeeds'];
  t.match(await raTest(...words), {
    code: 1,
    out: /FAULT +off\n +false "off"[^]*1 caused by the agent/,
  });
  t.match(await raTest(...words, '--tap'), {
    code: 1,
    out: /^TAP version 13\n1\.\.3\nok 1 - metadata\nnot ok 2 - off\n[^]*"detectable":true[^]*\nnot ok 3 /,
  });
});

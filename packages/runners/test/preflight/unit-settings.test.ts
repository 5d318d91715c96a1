import type { AgentContext } from '@holdfast/agent';
import t from 'tap';
import { Inspection } from '#src/preflight/inspection.js';
import { readUnitSettings } from '#src/preflight/unit-settings.js';
import { request } from './support.ts';

type Round = {
  /** The units of each call of systemctl. */
  readonly queries: readonly (readonly string[])[];
  /** The `Id` and the `User` that each check has read, or its error. */
  readonly results: readonly string[];
};

/** Every unit has the given user. Its name determines whether it has failed, or makes systemctl fail. */
async function round(names: readonly string[], user: string, isActive = false): Promise<Round> {
  const queries: (readonly string[])[] = [];
  const run: AgentContext['run'] = (words) => {
    const units = words.slice(words.indexOf('--') + 1);
    queries.push(units);
    const blocks = units.map((name) => {
      const state = name.startsWith('failed') ? 'failed' : 'inactive';
      return `Id=${name}\nLoadState=loaded\nActiveState=${state}\nNeedDaemonReload=no\nUser=${user}\n`;
    });
    const code = units.includes('refused.service') ? 1 : 0;
    return Promise.resolve({ code, stdout: blocks.join('\n'), stderr: '', failure: undefined });
  };
  const { signal } = new AbortController();
  const host = { run, env: {}, signal, processesOf: () => [], mayBeRunning: () => false };
  const shared = request({ isActive });
  const results = [];
  for (const [index, name] of names.entries()) {
    const upcoming = names.slice(index + 1).map((each) => ({ name: each, isActive }));
    results.push(
      await readUnitSettings(new Inspection(shared, host), [name], upcoming).then(
        (units) => units.map(({ Id, User }) => `${Id} ${User}`).join(),
        () => 'error',
      ),
    );
  }
  return { queries, results };
}

void t.test('a round queries its outdated services in batches', async (t) => {
  const names = Array.from({ length: 30 }, (_, index) => `web${index}.service`);
  for (const [user, isActive] of [
    ['before', false],
    ['after', true],
  ] as const) {
    const { queries, results } = await round(names, user, isActive);
    t.strictSame(
      queries.map(({ length }) => length),
      [25, 5],
    );
    t.strictSame(
      results,
      names.map((name) => `${name} ${user}`),
    );
  }
});

void t.test('a unit whose state can change unnoticed is queried by its own check', async (t) => {
  const names = ['app.service', 'failed1.service', 'failed2.service', 'data.mount'];
  const { queries } = await round(names, 'root');
  t.strictSame(queries, [
    ['failed1.service', 'failed2.service', 'app.service'],
    ['failed1.service'],
    ['failed2.service'],
    ['data.mount'],
  ]);
});

void t.test('a unit that systemctl refuses fails only its own check', async (t) => {
  const { results } = await round(['first.service', 'refused.service', 'last.service'], 'root');
  t.strictSame(results, ['first.service root', 'error', 'last.service root']);
});

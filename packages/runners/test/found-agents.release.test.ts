/** Tests the discovery of agents that are placed in /etc/holdfast/agents or installed as npm packages. */
import { mkdirSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import t from 'tap';
import { type Harness, harness, script, TEST_PLUGIN } from './support.ts';

/**
 * Returns the source of an agent whose monitor returns `code`. Only the daemon can resolve its import of
 * `@holdfast/agent`.
 */
function agentText(name: string, code: number): string {
  return `import { defineAgent, success } from '@holdfast/agent';
import { runAgentIfMain } from '@holdfast/agent/process';
const timeout = '5s';
export const agent = defineAgent({
  name: '${name}', provider: 'acme', version: '1', shortdesc: 'S', longdesc: 'L', parameters: {},
  actions: {
    start: { timeout, run: async ({ promotionScore }) => { await promotionScore.set(5); return success; } },
    stop: { timeout, run: () => success },
    monitor: { timeout, run: () => ({ code: ${code}, reason: '' }) },
  },
});
await runAgentIfMain(import.meta.url, agent);
`;
}

function put(h: Harness, name: string, text: string): string {
  const path = join(h.root, 'etc/holdfast/agents', name);
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, text);
  return path;
}

void t.test(
  'an agent is discovered, reloaded when it changes, and dropped when it is removed',
  async (t) => {
    const h = harness();
    t.same(await h.runners.listAgents('ocf'), []);
    const path = put(h, 'lamp.js', agentText('lamp', 0));
    t.match(
      await h.run(h.op('ocf:acme:lamp', 'monitor')),
      { rc: 0 },
      'the agent is usable immediately, without being listed first',
    );
    t.same(await h.runners.listAgents('ocf'), ['ocf:acme:lamp']);
    t.match(await h.runners.metadata('ocf:acme:lamp'), /<resource-agent name="lamp"/);
    put(h, 'lamp.js', agentText('lamp', 7).concat('// changed\n'));
    t.match(await h.run(h.op('ocf:acme:lamp', 'monitor')), { rc: 7 }, 'the changed agent is used');
    rmSync(path);
    t.match(await h.run(h.op('ocf:acme:lamp', 'monitor')), { rc: 5 }, 'no longer installed');
    t.same(h.notes, []);
    await h.close();
  },
);

void t.test("an agent's imported files are reloaded with it", async (t) => {
  const h = harness();
  const text = agentText('split', 0).replace('code: 0', 'code');
  const putBoth = (code: number): void => {
    put(h, 'split/code.js', `export const code = ${code};`);
    put(h, 'split/agent.js', `import { code } from './code.js';\n${text}// ${code}\n`);
  };
  put(h, 'split/package.json', '{ "type": "module", "holdfast": { "agents": ["agent.js"] } }');
  putBoth(0);
  t.match(await h.run(h.op('ocf:acme:split', 'monitor')), { rc: 0 });
  putBoth(7);
  t.match(await h.run(h.op('ocf:acme:split', 'monitor')), { rc: 7 });
  await h.close();
});

void t.test('an agent with a missing import is loaded once the file exists', async (t) => {
  const h = harness();
  put(h, 'half.js', `import './part.js';\n${agentText('half', 0)}`);
  t.match(await h.runners.brokenAgents(), [{ reason: /part\.js/ }]);
  put(h, 'part.js', '');
  t.match(await h.run(h.op('ocf:acme:half', 'monitor')), { rc: 0 });
  await h.close();
});

void t.test(
  'the previous version of an agent stays in use while its new file is broken',
  async (t) => {
    const h = harness();
    const path = put(h, 'lamp.js', agentText('lamp', 0));
    const monitor = h.op('ocf:acme:lamp', 'monitor');
    t.match(await h.run(monitor), { rc: 0 });
    const text = agentText('lamp', 7);
    put(h, 'lamp.js', text.slice(0, text.length / 2));
    t.match(await h.run(monitor), { rc: 0 }, 'the file is half written');
    t.match(await h.runners.brokenAgents(), [
      { path, reason: /the previous version is used until this is fixed/ },
    ]);
    put(h, 'lamp.js', text);
    t.match(await h.run(monitor), { rc: 7 });
    await h.close();
  },
);

void t.test('a fence agent is discovered on demand', async (t) => {
  const text = `import { defineFenceAgent } from '@holdfast/agent';
const well = (value) => Promise.resolve({ ok: true, value });
export const agent = defineFenceAgent({
  name: 'fence-lamp', version: '1', shortdesc: 'S', longdesc: 'L', parameters: {},
  actions: { set: () => well(undefined), status: () => well('off'), monitor: () => well(undefined) },
});
`;
  const h = harness();
  put(h, 'fence.js', text);
  t.match(await h.fence({ agent: 'fence-lamp' }), { code: 0 });
  await h.close();
  const other = harness();
  put(other, 'fence.js', text);
  t.match(await other.run(other.op('stonith:fence-lamp', 'start')), { rc: 0 });
  await other.close();
});

void t.test('a symlink that points to itself is reported as a broken agent', async (t) => {
  const h = harness();
  const path = put(h, 'round.js', '');
  rmSync(path);
  symlinkSync('round.js', path);
  t.match(await h.runners.brokenAgents(), [{ path, reason: /the file does not exist/ }]);
  await h.close();
});

void t.test('packages declare their agents', async (t) => {
  const h = harness();
  const holdfast = { agents: ['dist/agent.js'] };
  put(h, 'bell/package.json', JSON.stringify({ name: 'bell', type: 'module', holdfast }));
  put(h, 'bell/dist/agent.js', agentText('bell', 0));
  put(h, 'node_modules/@acme/horn/package.json', JSON.stringify({ type: 'module', holdfast }));
  put(h, 'node_modules/@acme/horn/dist/agent.js', agentText('horn', 0));
  put(h, 'node_modules/other/package.json', JSON.stringify({ name: 'other' }));
  t.same(await h.runners.listAgents('ocf'), ['ocf:acme:bell', 'ocf:acme:horn']);
  t.same(await h.runners.brokenAgents(), []);
  await h.close();
});

void t.test('an agent that hangs during import does not block other agents', async (t) => {
  const executables = { ocf: { 'test/ok': 'exit 0' }, fence: { fence_test: 'exit 0' } };
  const h = harness({ ...executables, plugins: [TEST_PLUGIN] });
  const { runners } = h;
  await runners.listAgents('ocf');
  const path = put(h, 'waits.js', `await new Promise(() => undefined);\n${agentText('waits', 0)}`);
  const asked = runners.listAgents('ocf');
  let isListed = false;
  void asked.then(() => (isListed = true));
  t.match(await h.run(h.op('ocf:test:ok', 'monitor')), { rc: 0 });
  const parameters = { how: 'well', for_ms: '0' };
  t.match(await h.run(h.op('ocf:test:naughty', 'start', { parameters })), { rc: 0 });
  t.match(await h.fence({}), { code: 0 });
  t.notOk(isListed, 'the other agents have run while the import was still pending');
  t.match(await h.run(h.op('ocf:acme:waits', 'monitor')), { rc: 5 }, 'the import times out');
  t.match(await runners.brokenAgents(), [
    { path, reason: /the import did not finish within 10 s/ },
  ]);
  t.ok((await asked).includes('ocf:test:ok'));
  await h.close();
});

/** Mistakes that no compiler catches for authors who write plain JavaScript. */
const MISTAKES = [
  {
    name: 'ledger',
    from: 'stop:',
    to: 'stopp:',
    reason: /^unknown action stopp: rename it to stop$/,
  },
  { name: 'endless', from: 'stop: {', to: 'halt: {', reason: /^the action stop is missing: add/ },
  {
    name: 'timeless',
    from: 'stop: { timeout,',
    to: 'stop: {',
    reason: /^the action stop has no t/,
  },
  { name: 'number', from: "'5s'", to: '5', reason: /^the timeout of start is 5: use a duration/ },
  {
    name: 'idle',
    from: 'run: () => success',
    to: 'do: 1',
    reason: /^the action stop has no run func/,
  },
  { name: 'mute', from: "longdesc: 'L',", to: '', reason: /^the agent has no longdesc/ },
  { name: 'bare', from: 'parameters: {},', to: '', reason: /^the agent has no parameters/ },
  {
    ...{ name: 'typo', from: 'parameters: {}', reason: /^the parameter size has the type "int"/ },
    to: "parameters: { size: { type: 'int', shortdesc: 'S' } }",
  },
  {
    ...{
      name: 'pattern',
      from: 'parameters: {}',
      reason: /^the pattern of size is not a valid regular/,
    },
    to: "parameters: { size: { type: 'string', pattern: '[', shortdesc: 'S' } }",
  },
  {
    ...{
      name: 'initial',
      from: 'parameters: {}',
      reason: /^the default of size is "9": expected an integer/,
    },
    to: "parameters: { size: { type: 'integer', default: '9', shortdesc: 'S' } }",
  },
  {
    ...{ name: 'leader', from: 'monitor: {', reason: /^promote and demote require each other/ },
    to: 'promote: { timeout, run: () => success }, monitor: {',
  },
];

void t.test('invalid agents are listed with a reason and logged once', async (t) => {
  const h = harness();
  put(h, 'good.js', agentText('good', 0));
  const table = [
    {
      name: 'syntax.js',
      text: 'export const = 1;',
      reason: /Unexpected token.*node --check .*syntax\.js/,
    },
    { name: 'empty.js', text: 'export const agent = 1;', reason: /does not export an agent/ },
    { name: 'import.js', text: "import 'no-such-package';", reason: /no-such-package/ },
    {
      name: 'twice.js',
      text: agentText('good', 1),
      reason: /agent ocf:acme:good is already defined in .*good\.js/,
    },
    { name: 'folder/agent.js', text: '', reason: /package\.json with "holdfast"/ },
    { name: 'silent/package.json', text: '{}', reason: /does not declare any agents/ },
    { name: 'garbled/package.json', text: '{', reason: /not valid JSON/ },
    {
      name: 'missing/package.json',
      text: '{ "holdfast": { "agents": ["gone.js"] } }',
      reason: /the file does not exist/,
    },
    {
      name: 'unbuilt/package.json',
      text: '{ "scripts": { "build": "tsc" }, "holdfast": { "agents": ["agent.js"] } }',
      reason: /the file does not exist; run "npm run build"/,
    },
    { name: 'word/package.json', text: '{ "holdfast": { "agents": "a.js" } }', reason: /a list/ },
  ];
  for (const { name, text } of table) put(h, name, text);
  for (const { name, from, to } of MISTAKES) {
    const text = agentText(name, 0);
    t.ok(text.includes(from), name);
    put(h, `${name}.js`, text.replace(from, to));
  }
  table.push(...MISTAKES.map(({ name, reason }) => ({ name: `${name}.js`, text: '', reason })));
  // On a busy host, the imports take longer than a query waits.
  await h.runners.brokenAgents();
  await h.runners.loaded();
  const broken = await h.runners.brokenAgents();
  for (const { name, reason } of table) {
    const [place = ''] = name.split('/');
    t.match(broken.find(({ path }) => path.includes(`agents/${place}`))?.reason, reason, name);
  }
  t.equal(broken.length, table.length);
  t.match(await h.run(h.op('ocf:acme:good', 'monitor')), { rc: 0 }, 'the valid agent works');
  t.match(
    await h.run(h.op('ocf:acme:ledger', 'monitor')),
    { rc: 5, reason: /^ocf:acme:ledger cannot be used: .*rename it to stop \(.*ledger\.js\)$/ },
    'a broken agent never runs',
  );
  await h.runners.brokenAgents();
  const told = h.notes.filter(({ event }) => event === 'plugin-broken');
  t.equal(told.length, table.length);
  await h.close();
});

void t.test('a plugin accesses the cluster through the usual command-line tools', async (t) => {
  const h = harness();
  const toolFolder = join(h.root, 'tools');
  const command = join(toolFolder, 'crm_attribute');
  script(command, 'echo "$OCF_RESOURCE_INSTANCE $OCF_RESKEY_CRM_meta_on_node $*" >&2; exit 1');
  const cluster = harness({ toolFolder });
  put(cluster, 'lamp.js', agentText('lamp', 0));
  const parameters = { CRM_meta_on_node: 'haone' };
  const result = await cluster.run(cluster.op('ocf:acme:lamp', 'start', { parameters }));
  t.match(result, { rc: 1, reason: /: web haone --promotion=web --update 5$/ });
  await cluster.close();
  await h.close();
});

void t.test('TypeScript is loaded without a compiler', async (t) => {
  const h = harness();
  put(h, 'typed.ts', `type Code = number;\n${agentText('typed', 0)}`);
  t.same(await h.runners.brokenAgents(), []);
  t.same(await h.runners.listAgents('ocf'), ['ocf:acme:typed']);
  await h.close();
});

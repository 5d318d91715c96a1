import {
  chmodSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { createAgentProject, testAgent } from '@holdfast/agent-tester';
import { assert } from '@holdfast/base';
import t from 'tap';

const MODULES = fileURLToPath(new URL('../../../node_modules', import.meta.url));

/** An agent that fails if the cluster commands behave differently than in a real cluster. */
const ASKING = `#!/bin/sh
state="$HA_RSCTMP/$OCF_RESOURCE_INSTANCE"
fail() { echo "ocf-exit-reason:$*" >&2; exit 1; }
case "$1" in
start)
  [ -z "$HOME" ] || fail "there is a home"
  [ "$(crm_node -n)" = "$(uname -n)" ] || fail "crm_node -n"
  crm_node -p | grep -q "peer1.invalid peer2.invalid" || fail "crm_node -p"
  crm_attribute -N peer1.invalid -n color -l reboot -v red || fail "crm_attribute"
  attrd_updater -Q -n color -N peer1.invalid | grep -q 'value="red"' || fail "attrd_updater"
  attrd_updater -n color -D -N peer1.invalid || fail "attrd_updater -D"
  crm_attribute -N peer1.invalid -n color -l reboot -G 2>/dev/null && fail "it has the color still"
  "$HA_SBIN_DIR/crm_master" -v 5 || fail "crm_master"
  [ "$(crm_master -G -q)" = 5 ] || fail "crm_master -G"
  [ -e "$state" ] || echo secondary >"$state" ;;
promote) echo primary >"$state" ;;
demote) echo secondary >"$state" ;;
notify)
  [ -n "$OCF_RESKEY_CRM_meta_notify_active_uname" ] || fail "nobody is active" ;;
stop) rm -f "$state" ;;
monitor) [ -e "$state" ] || exit 7; grep -q primary "$state" && exit 8 ;;
meta-data) cat <<X
<resource-agent name="asking"><parameters/><actions>
<action name="start" timeout="10s"/><action name="stop" timeout="10s"/><action name="monitor" timeout="10s"/>
<action name="promote" timeout="10s"/><action name="demote" timeout="10s"/><action name="notify" timeout="10s"/>
<action name="meta-data" timeout="10s"/></actions></resource-agent>
X
  ;;
*) exit 3 ;;
esac
exit 0
`;

function directory(): string {
  const made = mkdtempSync(join(tmpdir(), 'holdfast-tester-'));
  t.teardown(() => {
    rmSync(made, { recursive: true, force: true });
  });
  return made;
}

async function faultsOf(file: string): Promise<readonly string[]> {
  const tested = await testAgent({ file, parameters: {}, onCheck: () => undefined });
  assert(tested.ok, 'there is such an agent');
  const { checks, obstacle } = tested.value;
  return [...checks.flatMap(({ faults }) => faults), ...(obstacle === undefined ? [] : [obstacle])];
}

void t.test('the commands that agents call behave as in a cluster with two peers', async (t) => {
  const file = join(directory(), 'asking');
  writeFileSync(file, ASKING);
  chmodSync(file, 0o755);
  t.same(await faultsOf(file), []);
});

void t.test('a problem that prevents testing an agent is reported once', async (t) => {
  const module = join(directory(), 'needy.js');
  writeFileSync(module, "import 'no-such-package';\n");
  t.match(await faultsOf(module), [
    /cannot be loaded: .*Cannot find package 'no-such-package'.*: run npm install no-such-package/,
    /cannot be loaded/,
  ]);
  const file = join(directory(), 'asking');
  writeFileSync(file, ASKING, { mode: 0o755 });
  const tested = await testAgent({
    ...{ file, parameters: { colour: 'red' } },
    onCheck: () => undefined,
  });
  t.match(tested, { value: { obstacle: /has no parameter colour: it has none/ } });
});

/** Returns the source of an agent module, with `from` replaced by `to`. */
function moduleText(from = '', to = ''): string {
  return `#!/usr/bin/env node
import { defineAgent, notRunning, success } from '@holdfast/agent';
import { runAgentIfMain } from '@holdfast/agent/process';
const fileOf = ({ resource, stateFolder }) => \`\${stateFolder}/sign-\${resource}\`;
export const agent = defineAgent({
  name: 'sign', provider: 'acme', version: '1', shortdesc: 'S', longdesc: 'L',
  parameters: { size: { type: 'integer', default: 1, shortdesc: 'Size' } },
  actions: {
    start: { timeout: '9s', run: async (c) => { await c.files.write(fileOf(c), ''); return success; } },
    stop: { timeout: '9s', run: async (c) => { await c.files.remove(fileOf(c)); return success; } },
    monitor: { timeout: '9s', run: async (c) => (await c.files.read(fileOf(c))) === undefined ? notRunning() : success },
  },
});
await runAgentIfMain(import.meta.url, agent);
`.replace(from, to);
}

void t.test('a module is tested the same way whether or not it is executable', async (t) => {
  for (const mode of [0o644, 0o755]) {
    const file = join(directory(), 'sign.js');
    writeFileSync(file, moduleText(), { mode });
    t.same(await faultsOf(file), []);
  }
});

void t.test('an invalid agent definition is reported with a specific message', async (t) => {
  const table = [
    { from: 'stop:', to: 'stopp:', fault: 'unknown action stopp: rename it to stop' },
    { from: "'integer'", to: "'int'", fault: /size has the type "int": use string, integer, / },
  ];
  for (const { from, to, fault } of table) {
    const file = join(directory(), 'sign.js');
    writeFileSync(file, moduleText(from, to));
    t.match(await faultsOf(file), [fault, 'a cluster would not run this agent']);
  }
});

void t.test('a newly generated project passes all checks', async (t) => {
  const parent = directory();
  const made = createAgentProject('tea', parent);
  assert(made.ok, 'it is new');
  symlinkSync(MODULES, join(made.value.folder, 'node_modules'));
  t.same(await faultsOf(join(made.value.folder, 'agent.ts')), []);
  const manifest = readFileSync(join(parent, 'tea/package.json'), 'utf8');
  t.match(JSON.parse(manifest), { holdfast: { agents: ['agent.js'] } });
});

void t.test('creating a project never overwrites existing files', (t) => {
  const parent = directory();
  writeFileSync(join(parent, 'file'), '');
  t.match(createAgentProject('../tea', parent), { ok: false, fault: /is not a valid agent name/ });
  t.match(createAgentProject('file', parent), { ok: false, fault: /could not write to/ });
  t.ok(createAgentProject('tea', parent).ok);
  t.match(createAgentProject('tea', parent), { ok: false, fault: /is not empty/ });
  t.end();
});

void t.test('a temporary directory whose path is too long for a socket is rejected', async (t) => {
  const deep = join(directory(), 'x'.repeat(80));
  mkdirSync(deep);
  const before = process.env['TMPDIR'];
  process.env['TMPDIR'] = deep;
  t.teardown(() => {
    if (before === undefined) delete process.env['TMPDIR'];
    else process.env['TMPDIR'] = before;
  });
  const tested = testAgent({ file: 'asking', parameters: {}, onCheck: () => undefined });
  t.match(await tested, { ok: false, fault: /set TMPDIR to a shorter path/ });
  t.same(readdirSync(deep), []);
});

void t.test('a file that is not an agent is rejected with a short message', async (t) => {
  const text = join(directory(), 'notes');
  writeFileSync(text, 'Buy milk.\n');
  t.match(await faultsOf(text), [/not executable: run chmod \+x/, /cannot be started/]);
  const test = (file: string): ReturnType<typeof testAgent> =>
    testAgent({ file, parameters: {}, onCheck: () => undefined });
  t.match(await test('/no/such'), { ok: false, fault: 'file /no/such does not exist' });
  t.match(await test('ocf:none:such'), {
    ok: false,
    fault: /agent ocf:none:such is not installed/,
  });
});

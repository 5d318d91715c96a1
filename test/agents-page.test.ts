/** Tests that the examples for agent authors in docs/reference/writing-agents.md work as written. */
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Agent } from '@holdfast/agent';
import { createAgentTestHost } from '@holdfast/agent/test-host';
import { type Harness, harness, PROJECT, script } from '@holdfast/runners/test/support.js';
import t from 'tap';

const page = readFileSync(join(PROJECT, 'docs/reference/writing-agents.md'), 'utf8');
const examples = [...page.matchAll(/^```js\n(.*?)^```/gms)]
  .map(([, text = '']) => text)
  .filter((text) => text.includes('defineAgent('));

/** Returns a node with the examples in /etc/holdfast/agents and a `crm_attribute` that accepts any arguments. */
function nodeWithExamples(toolFolder: string): Harness {
  const h = harness({ toolFolder });
  const folder = join(h.root, 'etc/holdfast/agents');
  mkdirSync(folder, { recursive: true });
  for (const [index, text] of examples.entries())
    writeFileSync(join(folder, `example${index}.js`), text);
  return h;
}

void t.test('a leader that has just started scores less than one that kept running', async (t) => {
  const folder = t.testdir({
    'leader.mjs': examples.find((text) => text.includes("name: 'leader'")) ?? '',
    node_modules: t.fixture('symlink', join(PROJECT, 'node_modules')),
  });
  const { agent } = (await import(join(folder, 'leader.mjs'))) as { readonly agent: Agent };
  const host = createAgentTestHost();
  const perform = async (...tasks: readonly string[]): Promise<string | undefined> => {
    for (const task of tasks) await agent.perform({ task, resource: 'lead', parameters: {} }, host);
    return host.nodeAttributes.get('master-lead')?.get('haone');
  };
  t.equal(await perform('start', 'monitor'), '10');
  await host.sleep(100_000);
  t.equal(await perform('monitor'), '20');
  t.equal(await perform('stop'), undefined);
  t.equal(await perform('start', 'monitor'), '10');
});

void t.test('the example agents complete the resource lifecycle', async (t) => {
  const toolFolder = t.testdir();
  script(join(toolFolder, 'crm_attribute'), 'exit 0');
  const h = nodeWithExamples(toolFolder);
  t.same(await h.runners.listAgents('ocf'), ['ocf:example:leader', 'ocf:example:notice']);
  t.same(await h.runners.brokenAgents(), []);
  const lives = {
    notice: { monitor: 7, start: 0, 'monitor ': 0, stop: 0, 'monitor  ': 7 },
    leader: { start: 0, monitor: 0, promote: 0, 'monitor ': 8, demote: 0, stop: 0, 'monitor  ': 7 },
  };
  for (const [name, life] of Object.entries(lives)) {
    const parameters = name === 'notice' ? { file: join(h.root, 'sign') } : {};
    for (const [task, rc] of Object.entries(life)) {
      const result = await h.run(h.op(`ocf:example:${name}`, task.trim(), { parameters }));
      t.match(result, { rc }, `${name}: ${task}`);
    }
  }
  await h.close();
});

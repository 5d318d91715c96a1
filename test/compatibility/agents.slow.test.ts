/** Tests that agents written against the SDK of the previous release still work. */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { DEVICE_RUN, harness } from '@holdfast/runners/test/support.js';
import t from 'tap';
import {} from './pair.ts';
import { tryInDarkWorld, tryInFolder } from './released/agents/trial.ts';

const AGENTS = fileURLToPath(new URL('./released/agents/', import.meta.url));

function newFolder(t: { readonly teardown: (work: () => void) => void }): string {
  const folder = mkdtempSync(join(tmpdir(), 'hfc-'));
  t.teardown(() => {
    rmSync(folder, { recursive: true, force: true });
  });
  return folder;
}

void t.test('a resource agent runs as a process', (t) => {
  const folder = newFolder(t);
  const run = (
    task: string,
    more = {},
  ): { readonly code: number | null; readonly said: string } => {
    const env = { ...process.env, HA_RSCTMP: folder, OCF_RESOURCE_INSTANCE: 'hall', ...more };
    const done = spawnSync(process.execPath, [join(AGENTS, 'lamp-main.js'), task], {
      env,
      encoding: 'utf8',
    });
    return { code: done.status, said: `${done.stdout}${done.stderr}` };
  };
  const room = {
    OCF_RESKEY_room: 'hall',
    OCF_RESKEY_power: '60',
    OCF_RESKEY_CRM_meta_timeout: '5',
  };
  t.match(run('meta-data'), { code: 0, said: /<parameter name="warm_up"/ });
  t.match(run('start'), { code: 6, said: /ocf-exit-reason:.*room/ });
  t.match(run('monitor', room), { code: 7 });
  t.match(run('start', room), { code: 0, said: /hall burns in hall/ });
  t.match(run('promote', room), { code: 0 });
  t.match(run('monitor', room), { code: 8 });
  t.match(run('stop', room), { code: 0 });
  t.end();
});

void t.test('a fence agent runs as a process', (t) => {
  const folder = newFolder(t);
  const run = (action: string): { readonly code: number | null; readonly said: string } => {
    const input = `action=${action}\nplug=2\ndir=${folder}\n`;
    const done = spawnSync(process.execPath, [join(AGENTS, 'fence-switch-main.js')], {
      input,
      encoding: 'utf8',
    });
    return { code: done.status, said: done.stdout };
  };
  t.match(run('metadata'), { code: 0, said: /<parameter name="plugs"/ });
  t.match(run('off'), { code: 0 });
  t.match(run('status'), { code: 2 });
  t.match(run('on'), { code: 0 });
  t.match(run('list'), { code: 0, said: '1,outlet1\n2,outlet2\n' });
  t.end();
});

void t.test("both agents run as plugins and in their author's tests", async (t) => {
  const folder = newFolder(t);
  const h = harness({ plugins: [join(AGENTS, 'lamp.js'), join(AGENTS, 'fence-switch.js')] });
  t.teardown(h.close);
  const parameters = { room: 'hall' };
  for (const [task, rc] of Object.entries({ start: 0, monitor: 0, promote: 0, stop: 0 }))
    t.match(await h.run(h.op('ocf:released:lamp', task, { parameters })), { rc }, task);
  const run = { agent: 'fence-switch', parameters: { folder, plug: '1' }, plug: '1' };
  t.match(await h.fence({ ...DEVICE_RUN, ...run, action: 'off' }), { code: 0 });
  t.match(await h.fence({ ...DEVICE_RUN, ...run, action: 'status' }), { code: 2 });
  t.match(await tryInFolder(folder, 'start'), { code: 0 });
  t.match(await tryInFolder(folder, 'stop'), { code: 0 });
  t.match(await tryInDarkWorld('start'), { code: 1, reason: 'no power' });
});

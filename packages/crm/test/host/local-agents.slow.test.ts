import { chmodSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { milliseconds, nodeName } from '@holdfast/base';
import t from 'tap';
import { runLocalFenceAgent } from '#src/host/local-agents.js';

void t.test("an agent that crm runs uses neither the daemon's pipes nor its journal", async (t) => {
  const root = t.testdir({
    usr: { sbin: { fence_rack: '#!/bin/sh\necho no such outlet >/dev/stderr\nexit 1\n' } },
    run: { holdfast: { pipes: { 7: '' }, operations: '' } },
    tmp: {},
  });
  chmodSync(join(root, 'usr/sbin/fence_rack'), 0o755);
  process.env['TMPDIR'] = join(root, 'tmp');
  const run = { device: 'rack', agent: 'fence_rack', action: 'status', target: nodeName('haone') };
  const end = await runLocalFenceAgent(root, {
    ...run,
    plug: '1',
    parameters: {},
    timeoutMs: milliseconds(20_000),
  });
  t.same([end.code, end.output.trim()], [1, 'no such outlet']);
  t.same(readdirSync(join(root, 'run/holdfast/pipes')), ['7']);
  t.equal(readFileSync(join(root, 'run/holdfast/operations'), 'utf8'), '');
  t.same(readdirSync(join(root, 'tmp')), [], 'its own files are removed');
});

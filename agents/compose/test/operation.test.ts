/** Tests the time limit with real processes, and with a `timeout` that kills only its child, as that of uutils does. */
import { readFileSync, writeFileSync } from 'node:fs';
import { hostAgentContext } from '@holdfast/agent';
import { processHost } from '@holdfast/agent/process';
import { eventually } from '@holdfast/base/test/eventually.js';
import t from 'tap';
import { type Operation, runCommand } from '#src/operation.js';

void t.test("a timeout also kills the command's children", async (t) => {
  const directory = t.testdir({});
  const timeout = '#!/bin/sh\nexec /usr/bin/timeout --foreground "$@"\n';
  writeFileSync(`${directory}/timeout`, timeout, { mode: 0o755 });
  const env = { PATH: `${directory}:/usr/bin:/bin` };
  const context = hostAgentContext(processHost, { env, stateFolder: '', log: () => undefined });
  const operation = { context, remainingMs: () => 1000 } as Operation;
  const script = 'sleep 100 & echo $! >"$0/pid"; wait';
  t.match(await runCommand(operation, ['sh', '-c', script, directory]), { ok: false });
  const pid = Number(readFileSync(`${directory}/pid`, 'utf8'));
  const isDead = async () => (await context.processes.info(pid))?.isZombie !== false;
  await eventually('the child is dead', isDead);
});

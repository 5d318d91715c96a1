/** Tests `crm ra test` from the command line. Its checks are tested in their own packages. */
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { runProgram } from '@holdfast/base/test/run-program.js';
import t from 'tap';
import { CRM_MAIN } from '../../support/crm.js';

const AGENT = `#!/bin/sh
case "$1" in
start) [ -e "$PID_FILE" ] || { sleep 300 >/dev/null 2>&1 & echo $! >"$PID_FILE"; } ;;
stop) [ ! -e "$PID_FILE" ] || { kill "$(cat "$PID_FILE")"; rm "$PID_FILE"; } ;;
monitor) [ -e "$PID_FILE" ] || exit 7 ;;
meta-data) echo '<resource-agent name="sleeper"><parameters/><actions/></resource-agent>' ;;
*) exit 3 ;;
esac
`;

/** Returns the command line of a process, or an empty string if it has exited. */
function commandOf(pid: string): string {
  try {
    return readFileSync(`/proc/${pid}/cmdline`, 'utf8');
  } catch {
    return '';
  }
}

void t.test('closing the output pipe early leaves no processes or files behind', async (t) => {
  // The path must be short, because it will contain a Unix socket.
  const place = mkdtempSync(join(tmpdir(), 'crm-'));
  t.teardown(() => {
    rmSync(place, { recursive: true, force: true });
  });
  const pidFile = join(place, 'pid');
  const agent = join(place, 'sleeper');
  writeFileSync(agent, AGENT.replaceAll('$PID_FILE', pidFile), { mode: 0o755 });
  const env = { ...process.env, TMPDIR: join(place, 'tmp') };
  mkdirSync(env.TMPDIR);
  const command = `"${process.execPath}" "${CRM_MAIN}" ra test "${agent}" | grep -m 1 'after the start'`;
  const { out } = await runProgram(['sh', '-c', command], { env });
  t.match(out, /monitor right after the start/);
  t.same(readdirSync(env.TMPDIR), []);
  t.equal(commandOf(readFileSync(pidFile, 'utf8').trim()), '', 'the service has exited');
});

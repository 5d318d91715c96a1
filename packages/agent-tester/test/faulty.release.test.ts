import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { testAgent } from '@holdfast/agent-tester';
import { assert } from '@holdfast/base';
import { missing } from '@holdfast/base/test/needs.js';
import t from 'tap';

/** The path is relative to dist-test. */
const directory = fileURLToPath(new URL('../test/faulty/', import.meta.url));

const place = mkdtempSync(join(tmpdir(), 'holdfast-faulty-'));
t.teardown(() => {
  rmSync(place, { recursive: true, force: true });
});

/** This check needs root, because it assigns the old PID to another process. */
const OLD_PID_FILE = /^monitor after a power cut exited with 0 .*: keep the PID file in/;

/** On a slow host, the service exits before the first monitor. */
const ENDED_SOON =
  /^(start exited with 0, but the service .* exited right afterward: |monitor right after the start exited with 7 .*fail if the service does not come up)/;

/** The defects that the report must list for each agent. */
const FAULTS: Readonly<Record<string, readonly RegExp[]>> = {
  webcache: [
    /^stop of a stopped resource exited with 1 .*: exit with 0/,
    /^the service .* inherited the output pipe of the start action, .*: redirect its output to a log/,
  ],
  queue: [
    /^monitor exited with 0 .* after the service's process was killed: check the process itself/,
  ],
  mailer: [/^stop exited with 0 while process \d+ .* was still running: wait for it to exit/],
  index: [/^start of a running resource started a second copy of the service/],
  reports: [/^monitor before the first start exited with 1 .*: exit with 7/],
  ledger: [/^monitor of a second resource .* exited with 0 .*: name its files after/],
  stream: [/^stop did not finish within 3s: send SIGKILL if SIGTERM has no effect/],
  ticker: [
    /^the action stop has no timeout in the metadata/,
    /^the agent reads OCF_RESKEY_port, but its metadata has no parameter port/,
  ],
  pair: [/^neither start nor monitor set a promotion score/],
  proxy: [/^stopping one resource also stopped another that uses the same agent/],
  radio: [ENDED_SOON],
  relay: [ENDED_SOON],
  gauge: [
    /^monitor without an interval exited with 7 .* while the service is running: treat a probe/,
  ],
  'notebook.ts': [
    /^monitor right after the start exited with 7 .*store any state for the next action in a file/,
  ],
  shelf: [
    /^line 7 of shelf reports ".*unexpected operator": quote each variable on that line with "…"/,
    /^monitor right after the start exited with 7/,
  ],
  courier: [
    /^stop after migrate_to exited with 1 .*: exit with 0 whether or not the service has migrated/,
  ],
  census: [/^stop of a promoted resource exited with 1 .*: stop the service in any role/],
  library: [
    /^monitor after a power cut and a start exited with 8 .*: make start discard the old role/,
  ],
  diary: [
    /^monitor in a different working directory exited with 7 .*: use absolute paths/,
    OLD_PID_FILE,
  ],
  garden: [/^monitor with a HOME exited with 7 .*: do not store anything in HOME/, OLD_PID_FILE],
  pager: [OLD_PID_FILE],
  seen: [/^a second stop, right after the first, exited with 1/],
};

const PARAMETERS: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  shelf: { folder: join(place, 'my shelf') },
};

// These tests mostly wait, so they run in parallel.
t.jobs = 4;

for (const [name, expected] of Object.entries(FAULTS)) {
  const title = `the fault of the agent ${name} is named, and no other`;
  const skip = missing({ root: expected.includes(OLD_PID_FILE) });
  void t.test(title, { buffered: true, skip, timeout: 400_000 }, async (t) => {
    const tested = await testAgent({
      file: `${directory}${name}`,
      parameters: PARAMETERS[name] ?? {},
      onCheck: () => undefined,
    });
    assert(tested.ok, 'there is such an agent');
    const faults = tested.value.checks.flatMap((check) => check.faults);
    t.equal(tested.value.outcome, 'failed');
    t.equal(faults.length, expected.length, faults.join('\n'));
    for (const [index, pattern] of expected.entries()) t.match(faults[index], pattern);
  });
}

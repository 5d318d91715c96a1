import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { testAgent } from '@holdfast/agent-tester';
import { assert } from '@holdfast/base';
import { missing } from '@holdfast/base/test/needs.js';
import t from 'tap';

/** From dist-test. */
const folder = fileURLToPath(new URL('../test/faulty/', import.meta.url));

const place = mkdtempSync(join(tmpdir(), 'holdfast-faulty-'));
t.teardown(() => {
  rmSync(place, { recursive: true, force: true });
});

/** Only root can give its number to another process. */
const OLD_PID_FILE = /^monitor after a power cut ended with 0 .*: keep the pid file below/;

/** On a slow host it has ended before the first monitor. */
const ENDED_SOON =
  /^(start ended with 0, and the service .* ended right after it: |monitor right after the start ended with 7 .*fail where the service does not come up)/;

/** What each of them does wrong, as the report must say it. */
const FAULTS: Readonly<Record<string, readonly RegExp[]>> = {
  webcache: [
    /^stop of what is stopped ended with 1 .*: end with 0/,
    /^the service .* still has the output of start, .*: send its output to a log/,
  ],
  queue: [
    /^monitor ended with 0 .* after the service's process was killed: ask for the process itself/,
  ],
  mailer: [/^stop ended with 0 while process \d+ .* still ran: wait until it is gone/],
  index: [/^start of what runs has started it a second time/],
  reports: [/^monitor before the first start ended with 1 .*: end with 7/],
  ledger: [/^monitor of a second resource .* ended with 0 .*: name its files after/],
  stream: [/^stop did not end within 3s: send KILL where TERM has no effect/],
  ticker: [
    /^the action stop has no timeout in the metadata/,
    /^the agent reads OCF_RESKEY_port, but its metadata has no parameter port/,
  ],
  pair: [/^neither start nor monitor has set a promotion score/],
  proxy: [/^stop of one resource has stopped another of the same agent/],
  radio: [ENDED_SOON],
  relay: [ENDED_SOON],
  gauge: [/^monitor without an interval ended with 7 .* while the service runs: answer a probe/],
  'notebook.ts': [/^monitor right after the start ended with 7 .*keep in a file what the next one/],
  shelf: [
    /^line 7 of shelf says ".*unexpected operator": put "…" around each variable/,
    /^monitor right after the start ended with 7/,
  ],
  courier: [/^stop after migrate_to ended with 1 .*: end with 0 whether or not it has moved/],
  census: [/^stop of what is promoted ended with 1 .*: end it in every role/],
  library: [
    /^monitor after a power cut and a start ended with 8 .*: let start forget the old role/,
  ],
  diary: [/^monitor in another working directory ended with 7 .*: write full paths/, OLD_PID_FILE],
  garden: [/^monitor with a HOME ended with 7 .*: keep nothing there/, OLD_PID_FILE],
  pager: [OLD_PID_FILE],
  seen: [/^a second stop, right after the first, ended with 1/],
};

const PARAMETERS: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  shelf: { folder: join(place, 'my shelf') },
};

// They wait more than they work.
t.jobs = 4;

for (const [name, expected] of Object.entries(FAULTS)) {
  const title = `the fault of the agent ${name} is named, and no other`;
  const skip = missing({ root: expected.includes(OLD_PID_FILE) });
  void t.test(title, { buffered: true, skip, timeout: 400_000 }, async (t) => {
    const tested = await testAgent({
      file: `${folder}${name}`,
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

/** Tests how a standby is prepared for its promotion in strict mode, with a script in the place of psql. */
import { chmodSync, readFileSync } from 'node:fs';
import t from 'tap';
import { enforceStrictCommits } from '#src/replication/strict.js';
import { closePostgresSession } from '#src/server/query.js';
import type { PostgresWorld } from '#src/world.js';

const SERVER = { pid: 1, port: '5432', host: '/run/postgresql', status: 'ready' };

function psqlScript(synchronousCommit: string): string {
  return `#!/bin/sh
while read -r line; do
  case $line in
    *synchronousCommit*) echo '{"synchronousCommit":"${synchronousCommit}"}' ;;
    alter*) echo "$line" >>"\${0%/*}/changes" ;;
    ?echo*) echo "\${line#* }" ;;
  esac
done
`;
}

for (const [isStrict, value, isChanged] of [
  [true, 'local', true],
  [true, 'remote_apply', false],
  [false, 'local', false],
] as const)
  void t.test(`synchronous_commit=${value} with synchronous_strict=${isStrict}`, async (t) => {
    const data = t.testdir({ psql: psqlScript(value), changes: '' });
    chmodSync(`${data}/psql`, 0o755);
    const settings = { isStrict, data, binaries: data, user: 'postgres' };
    const world = { settings, signal: new AbortController().signal } as PostgresWorld;
    await enforceStrictCommits(world, SERVER);
    closePostgresSession(world);
    const changes = readFileSync(`${data}/changes`, 'utf8');
    t.equal(changes.includes("set synchronous_commit = 'on'"), isChanged);
  });

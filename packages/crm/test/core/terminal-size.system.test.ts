/** Tests output on consoles and session recorders that do not report their width. */
import { existsSync } from 'node:fs';
import { programPath } from '@holdfast/base/test/programs.js';
import { runProgram } from '@holdfast/base/test/run-program.js';
import t from 'tap';
import { fakeDaemon } from '../support/fake-daemon.js';

const MAIN = programPath('crm');

const skip = !existsSync('/usr/bin/script') && 'needs Debian packages: bsdutils';

void t.test('a terminal without a size gets the default width', { skip }, async (t) => {
  const daemon = await fakeDaemon(t);
  const env = { ...process.env, HOLDFAST_SOCKET: daemon.path };
  const command = `${process.execPath} ${MAIN} status`;
  const { out } = await runProgram(['script', '-qec', command, '/dev/null'], { env });
  t.match(out, '  * Current DC: haone (version 0.1.0) - partition with quorum');
});

/** Tests which environment variables the daemon drops from the shell that started it. */
import { join } from 'node:path';
import { runProgram } from '@holdfast/base/test/run-program.js';
import t from 'tap';

void t.test('agents do not inherit a shadow copy selection', async (t) => {
  const file = join(import.meta.dirname, '../dist/process/inherited-state.js');
  const script = `import { resetDaemonProcess } from ${JSON.stringify(file)};
resetDaemonProcess();
console.log(JSON.stringify(Object.keys(process.env).filter((name) => /^(CIB_|OTHER)/.test(name))));`;
  const copies = { CIB_shadow: 'trial', CIB_shadow_dir: '/tmp', CIB_file: '/tmp/cib.xml' };
  const env = { PATH: process.env['PATH'], ...copies, OTHER: 'stays' };
  const ended = await runProgram([process.execPath, '--input-type=module', '--eval', script], {
    env,
  });
  t.match(ended, { code: 0, out: '["OTHER"]\n' }, ended.err);
});

/** Tests which environment variables the daemon drops from the shell that started it. */
import { join } from 'node:path';
import { DAEMON_MALLOC_TUNABLES } from '@holdfast/base/installation';
import { runProgram } from '@holdfast/base/test/run-program.js';
import t from 'tap';

/** Returns those of the variables that an agent would inherit. */
async function inherited(variables: Readonly<Record<string, string>>): Promise<unknown> {
  const file = join(import.meta.dirname, '../dist/process/inherited-state.js');
  const script = `import { resetDaemonProcess } from ${JSON.stringify(file)};
resetDaemonProcess();
console.log(JSON.stringify(${JSON.stringify(Object.keys(variables))}.filter((name) => name in process.env)));`;
  const env = { PATH: process.env['PATH'], ...variables };
  const { code, out, err } = await runProgram(
    [process.execPath, '--input-type=module', '--eval', script],
    { env },
  );
  return code === 0 ? JSON.parse(out) : err;
}

void t.test('agents do not inherit a shadow copy selection', async (t) => {
  const copies = { CIB_shadow: 'trial', CIB_shadow_dir: '/tmp', CIB_file: '/tmp/cib.xml' };
  t.same(await inherited({ ...copies, OTHER: 'stays' }), ['OTHER']);
});

void t.test(
  "agents inherit the administrator's allocator settings, but not the launcher's",
  async (t) => {
    t.same(await inherited({ GLIBC_TUNABLES: DAEMON_MALLOC_TUNABLES }), []);
    t.same(await inherited({ GLIBC_TUNABLES: 'glibc.malloc.arena_max=4' }), ['GLIBC_TUNABLES']);
  },
);

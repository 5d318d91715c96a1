/** Tests the manual fence agent as an executable. */
import { spawnSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import t from 'tap';

const AGENT = fileURLToPath(new URL('../../sbin/fence_holdfast_manual', import.meta.url));

function run(input: string): { readonly code: number | null; readonly said: string } {
  const done = spawnSync(AGENT, { input, encoding: 'utf8', timeout: 20_000 });
  return { code: done.status, said: done.stdout + done.stderr };
}

void t.test(
  'monitor succeeds, and power actions fail with instructions for the administrator',
  (t) => {
    t.match(run('action=monitor\n'), { code: 0 });
    t.match(run('action=metadata\n'), { code: 0, said: /<resource-agent name="fence-manual"/ });
    for (const action of ['off', 'reboot', 'on', 'status'])
      t.match(
        run(`action=${action}\nplug=haone\n`),
        { code: 1, said: /then run: crm fence confirm haone/ },
        action,
      );
    t.end();
  },
);

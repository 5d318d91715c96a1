/** `npm run accept -- ra-test` must cover every bundled agent. */
import { readdirSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import t from 'tap';
import { ROWS } from './rows.ts';

const OWN = fileURLToPath(new URL('../../../../agents/ocf/holdfast', import.meta.url));

void t.test('every Holdfast agent has a row', (t) => {
  // The Compose agent needs an engine, so agent-conformance.extended.test.ts runs `crm ra test` on a test host.
  // `crm ra test` cannot judge the vm agent, whose process belongs to libvirt; see test/system/hosts/guests.
  for (const name of readdirSync(OWN).filter((each) => each !== 'compose' && each !== 'vm'))
    t.ok(
      ROWS.some((row) => row.name.startsWith(`ocf:holdfast:${name} `)),
      `${name}: add it to test/acceptance/ra-test/rows.ts`,
    );
  t.end();
});

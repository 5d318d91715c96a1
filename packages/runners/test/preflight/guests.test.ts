/** Tests which networks of a guest count against readiness. */
import t from 'tap';
import { examineGuest } from '#src/preflight/guests.js';
import { Inspection } from '#src/preflight/inspection.js';
import { operation } from '../support.ts';
import { place, request } from './support.ts';

const NAT = "<interface type='network'><source network='default'/></interface>";
const BRIDGE = "<interface type='bridge'><source bridge='br0'/></interface>";

void t.test('a guest that has only local networks is not ready', async (t) => {
  const { directory, sh } = place(t);
  const problemsOf = async (devices: string): Promise<readonly string[]> => {
    sh(`cat >till.xml <<END
<domain type='kvm'><name>till</name><memory>1024</memory><devices>${devices}</devices></domain>
END`);
    const op = operation('ocf:heartbeat:VirtualDomain', 'preflight');
    const inspection = new Inspection(
      request({ op: { ...op, parameters: { config: `${directory}/till.xml` } } }),
      {
        run: (words) => {
          const stdout = words.join().includes('default.xml')
            ? '<network><forward/></network>'
            : '';
          return Promise.resolve({ code: 0, stdout, stderr: '', failure: undefined });
        },
        ...{ env: {}, signal: new AbortController().signal, processesOf: () => [] },
        mayBeRunning: () => false,
      },
    );
    await examineGuest(inspection, true);
    return inspection.problems
      .filter(({ code }) => code.startsWith('guest-local'))
      .map(({ message }) => message);
  };
  t.match(await problemsOf(NAT), [/default \(NAT\).*set harmless-warnings guest-local-network/]);
  t.match(await problemsOf("<interface type='user'/>"), [/type user/]);
  t.same(await problemsOf(NAT + BRIDGE), []);
  t.same(await problemsOf(''), []);
});

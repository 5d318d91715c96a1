/** Tests when a survey may use the earlier properties of a unit that systemd does not keep in memory. */
import { setTimeout as sleep } from 'node:timers/promises';
import t from 'tap';
import type { ChildEnd } from '#src/process/child.js';
import { DORMANT_UNITS_MIN, DormantUnits } from '#src/systemd/dormant-units.js';
import { parseUnitProperties, type UnitProperties } from '#src/systemd/unit-properties.js';
import { place } from './preflight/support.ts';

const NAMES = Array.from({ length: DORMANT_UNITS_MIN }, (_, index) => `u${index}.service`);
/** A file counts as unchanged only after a clock tick. */
const SETTLE_MS = 30;

void t.test('a stopped unit is queried again whenever it may have changed', async (t) => {
  const { directory, sh } = place(t);
  const units = `${directory}/etc/systemd/system`;
  sh(`mkdir -p run/systemd/generator ${units}/service.d ${units}/a.target.wants
    cd ${units}; touch ${NAMES.join(' ')} service.d/all.conf`);
  const dormant = new DormantUnits(directory);
  let [loaded, code] = ['', 0];
  const survey = async (): Promise<readonly string[]> => {
    await sleep(SETTLE_MS);
    const queried: string[] = [];
    const look = await dormant.reader({
      look: (name): Promise<UnitProperties | undefined> => {
        queried.push(name);
        const files = `FragmentPath=${units}/${name}\nDropInPaths=${units}/service.d/all.conf`;
        const text = `LoadState=loaded\nActiveState=inactive\n${files}`;
        return Promise.resolve(parseUnitProperties(name, text));
      },
      run: (): Promise<ChildEnd> =>
        Promise.resolve({
          ...{ startedAt: 0, execMs: 0, stdout: loaded, stderr: '', isTruncated: false },
          how: { kind: 'exited', code },
        }),
    });
    for (const name of NAMES) await look(name);
    return queried;
  };
  const table: readonly [why: string, change: () => unknown, queried: readonly string[]][] = [
    ['an edited unit file', () => sh(`echo >>${units}/u1.service`), ['u1.service']],
    ['an edited drop-in', () => sh(`echo >>${units}/service.d/all.conf`), NAMES],
    ['a new drop-in', () => sh(`touch ${units}/service.d/new.conf`), NAMES],
    ['an enabled unit', () => sh(`ln -s ../u1.service ${units}/a.target.wants`), NAMES],
    ['a reload', () => sh('cd run/systemd; rmdir generator; mkdir generator'), NAMES],
    ['a unit in memory', () => (loaded = 'u2.service loaded active running'), ['u2.service']],
    ['no list of units', () => (code = 1), NAMES],
  ];
  await survey();
  for (const [why, change, queried] of table) {
    await survey();
    t.same(await survey(), [], `before ${why}`);
    change();
    t.same(await survey(), queried, why);
    loaded = '';
  }
});

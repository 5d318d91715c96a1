/** Entry point of `npm run accept -- debian-services`. */
import { errorMessage } from '@holdfast/base';
import { runTool } from '@holdfast/harness/command.js';
import { withHosts } from '@holdfast/harness/systemd-hosts.js';
import { statusOf } from '../host-pool.ts';
import { print } from '../install/hosts.ts';
import { markdownTable } from '../table.ts';
import { FAULTS } from './faults.ts';
import { type Cell, runFaults } from './sequence.ts';
import { PAIRS, type Service } from './services.ts';
import { testSettings } from './settings.ts';
import { setUp } from './setup.ts';

const NAMES = PAIRS.flat().map(({ name }) => name);
const USAGE = `npm run accept -- debian-services [--settings] [--service NAME]…

  --settings      change a setting of each service and copy it, instead of injecting the faults
  --service NAME  test only this one of ${NAMES.join(', ')}; may be repeated

Needs root and npm run setup:peers -- --nightly.
`;

const textOf = ({ text, problems }: Cell): string =>
  problems.length === 0 ? text : `${text}; FAILED: ${problems.join('; ')}`;

/** Returns the cells that were judged. An error leaves the remaining ones out. */
async function testPair(services: readonly Service[]): Promise<readonly Cell[]> {
  const cells: Cell[] = [];
  await withHosts({ count: 3, suite: 'trixie' }, async (hosts) => {
    try {
      await setUp(hosts, services);
      await runFaults(hosts, services, (cell) => {
        cells.push(cell);
        print(`${cell.service.name}, ${cell.fault.name}: ${textOf(cell)}`);
      });
    } catch (cause) {
      print(`FAILED: ${errorMessage(cause)}\n${await statusOf(hosts.pair)}`);
    }
  });
  return cells;
}

await runTool(USAGE, { '--service': { oneOf: NAMES }, '--settings': 'flag' }, async (words) => {
  const names = words.has('--service') ? words.texts('--service') : NAMES;
  const pairs = PAIRS.map((services) => services.filter(({ name }) => names.includes(name)));
  if (words.has('--settings')) return testSettings(pairs);
  const cells: Cell[] = [];
  for (const services of pairs) if (services.length > 0) cells.push(...(await testPair(services)));
  const rows = pairs
    .flat()
    .map((service) => [
      service.name,
      service.check ?? 'none',
      ...cells.filter((cell) => cell.service === service).map(textOf),
    ]);
  print(markdownTable(['service', 'check', ...FAULTS.map(({ name }) => name)], rows));
  const passed = cells.filter(({ problems }) => problems.length === 0);
  return passed.length === rows.length * FAULTS.length;
});

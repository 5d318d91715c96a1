/** Compares the Pacemaker series with those that Debian's ha_cluster_exporter derives from Debian's `crm_mon`. */
import { execFileSync, spawn } from 'node:child_process';
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { wallClockNow } from '@holdfast/base';
import { eventuallyValue } from '@holdfast/base/test/eventually.js';
import { missing } from '@holdfast/base/test/needs.js';
import { parseXml } from '@holdfast/cib';
import { readClusterFromXml } from '@holdfast/crm-status';
import t from 'tap';
import { formatExposition } from '#src/exposition.js';
import { pacemakerMetrics } from '#src/pacemaker.js';

const CASES = join(import.meta.dirname, '../../../test/golden/scheduler/xml');
const WRITTEN = 'Tue Mar  5 14:07:09 2024';
const MAINTENANCE = 'ha_cluster_pacemaker_maintenance_mode_enabled';
const ADDRESS = '127.0.96.64:19664';
const skip = missing({ packages: ['prometheus-hacluster-exporter', 'pacemaker-cli-utils'] });

/** The exporter reports neither bundles nor the members of cloned groups, and only one node for each resource. */
function isOmittedByExporter(line: string, cib: string, theirs: readonly string[]): boolean {
  const anywhere = (each: string): string => each.replace(/node="[^"]*"/, '');
  if (line.includes('_resources{') && theirs.map(anywhere).includes(anywhere(line))) return true;
  const [, clone = '', group = ''] = /clone="([^"]*)",group="([^"]*)"/.exec(line) ?? [];
  return clone !== '' && (group !== '' || cib.includes(`<bundle id="${clone}"`));
}

function seriesOf(text: string): readonly string[] {
  return text
    .split('\n')
    .filter((line) => line.startsWith('ha_cluster_pacemaker_'))
    .map((line) => line.replace(/ (\S+)$/, (_, value: string) => ` ${Number(value) || value}`))
    .sort();
}

/** Debian 12's version of the exporter predates this series. Later ones take it from this attribute. */
function maintenanceSeries(file: string): string {
  const options = { env: { ...process.env, CIB_file: file }, encoding: 'utf8' } as const;
  const xml = execFileSync('/usr/sbin/crm_mon', ['--output-as=xml'], options);
  return `${MAINTENANCE} ${Number(xml.includes('maintenance-mode="true"'))}`;
}

void t.test('the series are equal to those of the exporter', { skip }, async (t) => {
  const file = join(t.testdir(), 'cib.xml');
  const exporter = spawn('ha_cluster_exporter', [`--web.listen-address=${ADDRESS}`], {
    env: { ...process.env, CIB_file: file },
    stdio: 'ignore',
  });
  t.teardown(() => exporter.kill());
  const scrape = (): Promise<string> =>
    fetch(`http://${ADDRESS}/metrics`).then(
      (response) => response.text(),
      () => '',
    );
  let compared = 0;
  for (const name of readdirSync(CASES)) {
    // The recorded cases have no time of the last change.
    const text = readFileSync(join(CASES, name), 'utf8').replace(
      '<cib ',
      `<cib cib-last-written="${WRITTEN}" `,
    );
    writeFileSync(file, text);
    const scraped = seriesOf(await eventuallyValue('a response', scrape, (body) => body !== ''));
    const cib = parseXml(text);
    // The exporter fails on some clusters, for example if two series have the same labels.
    if (scraped.length === 0 || !cib.ok) continue;
    const theirs = [...scraped, maintenanceSeries(file)];
    const ours = seriesOf(
      formatExposition(pacemakerMetrics(readClusterFromXml(cib.value, wallClockNow()))),
    );
    const extra = ours.filter((line) => !theirs.includes(line));
    const differences = [
      ...theirs.filter((line) => !ours.includes(line)).map((line) => `missing ${line}`),
      ...extra
        .filter((line) => !isOmittedByExporter(line, text, theirs))
        .map((line) => `extra ${line}`),
    ];
    t.same(differences, [], name);
    if (extra.length === 0) compared += 1;
  }
  t.ok(compared >= 10, `${compared} clusters have exactly the same series`);
});

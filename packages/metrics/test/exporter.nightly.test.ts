/** Compares the Pacemaker series with those that Debian's ha_cluster_exporter derives from Debian's `crm_mon`. */
import { spawn } from 'node:child_process';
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
const ADDRESS = '127.0.96.64:19664';
const skip = missing({ packages: ['prometheus-hacluster-exporter', 'pacemaker-cli-utils'] });

/** The exporter reports neither bundles nor the members of cloned groups, and only one node for each resource. */
function isOmittedByExporter(line: string, cib: string, theirs: readonly string[]): boolean {
  const anywhere = (each: string): string => each.replace(/node="[^"]*"/, '');
  if (line.includes('_resources{') && theirs.map(anywhere).includes(anywhere(line))) return true;
  const [, clone = '', group = ''] = /clone="([^"]*)",group="([^"]*)"/.exec(line) ?? [];
  return clone !== '' && (group !== '' || cib.includes(`<bundle id="${clone}"`));
}

/** Omits the time of the last change, which many cases do not record, and a series that Debian 12's version lacks. */
function seriesOf(text: string): readonly string[] {
  return text
    .split('\n')
    .filter((line) => /^ha_cluster_pacemaker_(?!config_last_change|maintenance_mode)/.test(line))
    .map((line) => line.replace(/ (\S+)$/, (_, value: string) => ` ${Number(value) || value}`))
    .sort();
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
    const text = readFileSync(join(CASES, name), 'utf8');
    // Tickets are not implemented, so the status does not show a resource that a ticket has frozen.
    if (text.includes('loss-policy="freeze"')) continue;
    writeFileSync(file, text);
    const theirs = seriesOf(await eventuallyValue('a response', scrape, (body) => body !== ''));
    const cib = parseXml(text);
    // The exporter fails on some clusters, for example if two series have the same labels.
    if (theirs.length === 0 || !cib.ok) continue;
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

/** Plans the setup of published Compose projects with the real Compose. The test image replaces their images. */
import { cpSync, readFileSync } from 'node:fs';
import { join, posix } from 'node:path';
import { missing } from '@holdfast/base/test/needs.js';
import { casesPath } from '@holdfast/base/test/third-party.js';
import { bootEnginePair, missingEngines, startEngine } from '@holdfast/harness/engines.js';
import { installMockDrbd, MOCK_DISK } from '@holdfast/harness/mock-drbd.js';
import t from 'tap';

type Expectations = Readonly<
  Record<string, { readonly right: string; readonly mustBeReplicated: readonly string[] }>
>;

const skip = missing({ cases: ['workloads'] }) || missingEngines();

/** Gives the container the database that Grafana creates at its first start. */
const USE_GRAFANA = `sed -i '/container_name:/a\\    network_mode: none' compose.yaml
docker compose create --pull never grafana
mkdir -p /root/files/var/lib/grafana; touch /root/files/var/lib/grafana/grafana.db
docker cp /root/files/var grafana:/`;

void t.test('the samples agree with their expectations', { skip }, async (t) => {
  const cases = casesPath('workloads');
  const expectations = JSON.parse(
    readFileSync(join(cases, 'expectations.json'), 'utf8'),
  ) as Expectations;
  const hosts = await bootEnginePair();
  t.teardown(() => hosts.close());
  await installMockDrbd(hosts);
  await startEngine(hosts, 'docker');
  await hosts.each((host) => host.must('rm -f /etc/timezone'));
  for (const [name, { right, mustBeReplicated }] of Object.entries(expectations)) {
    if (name.endsWith('.xml')) continue;
    const hasGrafana = right.includes("Grafana's files");
    cpSync(join(cases, name), join(hosts.share, name), { recursive: true });
    await hosts.one.must(`set -e; cp -r /srv/share/${name} /opt; cd /opt/${name}
      docker compose config --images | xargs -n 1 docker tag localhost/shop:1
      ${hasGrafana ? USE_GRAFANA : ''}`);
    const { code, out, err } = await hosts.one.crm(
      `setup service --compose /opt/${name}/compose.yaml --disk ${MOCK_DISK} --data new --mount /srv/app --address 10.78.0.100 --check 80 --dry-run`,
    );
    if (right.includes('refuse with a fix')) {
      t.equal(code, 1, name);
      t.match(err, /is writable but not replicated; .*move it below \/srv\/app/);
      continue;
    }
    t.equal(code, 0, name, { err });
    t.same(
      [...new Set(out.match(/(?<="place":")(volumes|binds)\/[^"]+/g))].sort(),
      mustBeReplicated
        .map((key) => posix.join(key.startsWith('./') ? 'binds' : 'volumes', key))
        .sort(),
      `${name}: the replicated storage`,
    );
    t.equal(
      /WARNING.*docker\.sock/.test(out + err),
      right.includes('socket'),
      `${name}: the socket`,
    );
    if (hasGrafana)
      t.match(out + err, /grafana will lose \/var\/lib\/grafana\/grafana\.db.*--overwrite/);
  }
});

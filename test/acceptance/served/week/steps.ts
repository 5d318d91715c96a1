/** The steps of which the events consist. */
import { setTimeout as sleep } from 'node:timers/promises';
import { type SystemdHost, untilPairOnline } from '@holdfast/harness/systemd-hosts.js';
import { NO_RULES, SITE_RULES } from '../setup/week/install.ts';
import { faultsOf, ordersOf, SERVICES } from '../setup/week/services.ts';
import { activeNodeOf, LASTING_MS, onActive, onAll, type Scene, type WeekEvent } from './event.ts';

export const MIGRATION_SECONDS = 180;
export const RELOAD_NGINX = '! systemctl -q is-active nginx || systemctl reload nginx';

export function setSiteRules(rules = NO_RULES): string {
  return `echo '${rules}' >${SITE_RULES}; ${RELOAD_NGINX}`;
}

type Step = WeekEvent['play'];

/** Returns a step for a cause that begins, lasts and ends. */
export function forAWhile(begin: Step, end: Step): Step {
  return async (scene) => {
    await begin(scene);
    await sleep(LASTING_MS);
    await end(scene);
  };
}

/** Changes nginx's configuration on all hosts, and confirms the status that an anonymous request then gets. */
export function withSiteRules(rules: string, status: number): Step {
  const request = `curl -so /dev/null -w '%{http_code}' 127.0.0.1:${SERVICES.site.port}/health`;
  return forAWhile(async (scene) => {
    await onAll(setSiteRules(rules))(scene);
    await scene.active.until(request, new RegExp(String(status)));
  }, onAll(setSiteRules()));
}

/** The upstream servers run in the site's own network namespace. */
export function withoutUpstream(port: number): Step {
  const chain = `chain input { type filter hook input priority 0; tcp dport ${port} drop; }`;
  return forAWhile(
    ({ hosts }) => hosts.client.must('nft -f -', `table ip upstream {\n${chain}\n}\n`),
    ({ hosts }) => hosts.client.must('nft delete table ip upstream'),
  );
}

export const stateOf = (container: string, field: string): string =>
  `docker inspect -f '{{.State.${field}}}' ${container}`;

export function runsAgain(container: string): Step {
  return ({ active }) => active.until(stateOf(container, 'Status'), /running/);
}

/** The copy is consistent only if nothing starts the container in the meantime. */
export function backup(begin: string, state: string, end: string): Step {
  return onActive(`docker ${begin} wiki-store-1
    docker cp wiki-store-1:/data - | wc -c
    sleep ${LASTING_MS / 1000}
    ${stateOf('wiki-store-1', 'Status')} | grep -x ${state} ||
      { echo 'the container has not stayed ${state} during the backup'; exit 1; }
    docker ${end} wiki-store-1`);
}

/** The kernel's OOM killer sends the same signal. The hosts have no memory controller that would confine it. */
export const killProcess = (name: string): Step =>
  onActive(`pkill -KILL -f '^[^ ]*python3 /opt/app.py ${name} '`);

export function setLiveRestore(isOn: boolean): string {
  return `config=$(jq '."live-restore" = ${isOn}' /etc/docker/daemon.json)
    echo "$config" >/etc/docker/daemon.json
    systemctl reload docker
    timeout 60 sh -c 'until docker info -f {{.LiveRestoreEnabled}} | grep -x ${isOn}; do sleep 0.5; done'`;
}

/** The worker exits more often than `migration-threshold` allows, and a monitor runs after each exit. */
export async function exitWorkers({ hosts, control }: Scene): Promise<void> {
  const exit = async (host: SystemdHost): Promise<void> => {
    await host.until('docker exec cart-worker-1 touch /limit');
    await sleep(11_000);
  };
  for (let round = 0; round < 4; round += 1)
    await Promise.all([activeNodeOf(hosts, 'cart').then(exit), exit(control)]);
}

function migrationFilesOf(host: SystemdHost): string {
  const names = ['site', 'api', 'feed'] as const;
  return names.map((name) => `${ordersOf(name, host)}/migration`).join(' ');
}

/** The unit `pages` notifies systemd and has no start timeout. `api` counts as started at once. */
export async function migrateSchemas({ active, control }: Scene): Promise<void> {
  // Each restart has its own command, so that none waits for another.
  const migrate = (host: SystemdHost, restart: string, names: string): Promise<string> =>
    host.must(`echo ${MIGRATION_SECONDS} | tee ${migrationFilesOf(host)}
      for name in ${names}; do systemd-run ${restart} $name; done`);
  await Promise.all([
    migrate(active, 'crm resource restart', 'site-pages api-service feed-service'),
    migrate(control, 'systemctl restart', 'pages api feed'),
  ]);
  await sleep(MIGRATION_SECONDS * 1000);
}

/** A service that was never restarted would lose nothing, and pass. The restart commands must have succeeded too. */
export function requireMigrations({ hosts }: Scene): Promise<unknown> {
  return hosts.each((host) =>
    host.must(
      `! ls ${migrationFilesOf(host)} 2>/dev/null | grep . && ! systemctl --failed | grep 'resource restart'`,
    ),
  );
}

/** The cluster's stop timeout is shorter than systemd's 90 s, so each node is fenced when it goes into standby. */
export async function patchHosts(scene: Scene): Promise<void> {
  const { hosts, active, control } = scene;
  const [standby = active] = hosts.pair.all.filter(({ name }) => name !== active.name);
  await active.must(`cibadmin --modify --xml-text '<op id="api-service-stop-0s" timeout="20s"/>'`);
  await onAll(`touch ${faultsOf('api')}/slow-stop`)(scene);
  const patch = async (host: SystemdHost, other: SystemdHost): Promise<void> => {
    await host.reboot(() => other.must(`crm node standby ${host.name}`));
    // A test host boots so quickly that the service could otherwise start on it again.
    await other.until('systemctl is-active api || true', /^active/);
    await other.must(`crm node online ${host.name}`);
    await untilPairOnline(hosts);
    await other.must('crm_resource --wait');
  };
  await Promise.all([control.reboot(), patch(active, standby).then(() => patch(standby, active))]);
}

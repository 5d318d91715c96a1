/** The events of an ordinary week. New ones go at the end, because the position determines the row's number. */
import { certificateCommand, RECOVERY_FILE } from '../setup/week/install.ts';
import { faultsOf, SITE_TLS_PORT, UPSTREAM_PORTS } from '../setup/week/services.ts';
import { onActive, onAll, type WeekEvent } from './event.ts';
import {
  backup,
  exitWorkers,
  forAWhile,
  killProcess,
  migrateSchemas,
  MIGRATION_SECONDS,
  patchHosts,
  RELOAD_NGINX,
  requireMigrations,
  runsAgain,
  setLiveRestore,
  stateOf,
  withoutUpstream,
  withSiteRules,
} from './steps.ts';

const CRASH_RECOVERY_SECONDS = 120;

export const EVENTS: readonly WeekEvent[] = [
  {
    name: `a schema migration delays three starts by ${MIGRATION_SECONDS} s`,
    cause: 'routine',
    targets: ['site', 'api', 'feed'],
    play: migrateSchemas,
    verify: requireMigrations,
  },
  {
    name: `the database crashes, and recovers for ${CRASH_RECOVERY_SECONDS} s`,
    cause: 'routine',
    targets: ['shop'],
    play: onActive(`echo ${CRASH_RECOVERY_SECONDS} >${RECOVERY_FILE}
      pkill -KILL -x mariadbd
      sleep ${CRASH_RECOVERY_SECONDS}`),
  },
  {
    name: 'a queue worker exits four times, by design',
    cause: 'routine',
    targets: ['cart'],
    play: exitWorkers,
    verify: runsAgain('cart-worker-1'),
  },
  {
    name: 'an uploader keeps exiting while the uplink is down',
    cause: 'routine',
    targets: ['cart'],
    play: withoutUpstream(UPSTREAM_PORTS.uploader),
    verify: runsAgain('cart-uploader-1'),
  },
  {
    name: 'the site gets a password (401)',
    cause: 'routine',
    targets: ['site'],
    play: withSiteRules('auth_basic site; auth_basic_user_file passwords;', 401),
  },
  {
    name: 'the site sheds anonymous load (429)',
    cause: 'routine',
    targets: ['site'],
    play: withSiteRules('limit_req zone=anonymous; limit_req_status 429;', 429),
  },
  {
    name: 'a maintenance page (503)',
    cause: 'shared',
    targets: ['site'],
    play: withSiteRules('return 503;', 503),
  },
  {
    name: 'the certificate has expired',
    cause: 'routine',
    targets: ['site'],
    play: forAWhile(
      async (scene) => {
        const expired = certificateCommand(
          '-not_before 20200101000000Z -not_after 20210101000000Z',
        );
        await onAll(`${expired}; ${RELOAD_NGINX}`)(scene);
        await scene.active.until(`openssl s_client 127.0.0.1:${SITE_TLS_PORT} 2>&1`, /has expired/);
      },
      onAll(`${certificateCommand()}; ${RELOAD_NGINX}`),
    ),
  },
  {
    name: 'a reload of nginx and of a unit',
    cause: 'routine',
    targets: ['site', 'api'],
    play: onAll(`${RELOAD_NGINX}; ! systemctl -q is-active api || systemctl reload api`),
  },
  {
    name: 'log rotation',
    cause: 'routine',
    targets: ['site', 'shop'],
    play: onAll('logrotate --force /etc/logrotate.conf'),
    verify: onActive('test -s /var/log/nginx/access.log.1 -a -s /var/log/nginx/access.log'),
  },
  {
    name: 'a package upgrade replaces the running nginx',
    cause: 'routine',
    targets: ['site'],
    play: onAll('apt-get install -qy --reinstall nginx'),
  },
  {
    name: 'a package upgrade restarts a unit',
    cause: 'routine',
    targets: ['api'],
    play: onAll('dpkg --install api-2.deb'),
  },
  {
    name: 'systemd executes itself again, as after its upgrade',
    cause: 'routine',
    targets: ['site', 'api', 'shop', 'ledger'],
    play: onAll('for round in 1 2 3; do systemctl daemon-reexec; sleep 4; done'),
  },
  {
    name: 'the database is restarted beneath the application',
    cause: 'routine',
    targets: ['shop'],
    play: onActive('systemctl restart mariadb'),
  },
  {
    name: 'a backup stops one container',
    cause: 'routine',
    targets: ['wiki'],
    play: backup('stop', 'exited', 'start'),
  },
  {
    name: 'a backup pauses one container',
    cause: 'routine',
    targets: ['wiki'],
    play: backup('pause', 'paused', 'unpause'),
  },
  {
    name: 'a dead upstream',
    cause: 'shared',
    targets: ['api'],
    play: withoutUpstream(UPSTREAM_PORTS.api),
  },
  {
    // The check of the bystander `cart` needs the resolver too.
    name: 'a dead resolver',
    cause: 'shared',
    targets: ['feed'],
    play: forAWhile(
      onAll('systemctl kill -s STOP resolver'),
      onAll('systemctl kill -s CONT resolver'),
    ),
  },
  { name: 'an OOM kill of a unit', cause: 'routine', targets: ['api'], play: killProcess('api') },
  {
    name: 'an OOM kill of a command',
    cause: 'routine',
    targets: ['feed'],
    play: killProcess('feed'),
  },
  {
    name: 'an OOM kill of a container',
    cause: 'routine',
    targets: ['cart'],
    // A container restarts within the client's interval, so the store fails for a second before it is killed.
    play: onActive(`pid=$(${stateOf('cart-web-1', 'Pid')})
      touch ${faultsOf('cart')}/erroring; sleep 1; kill -KILL $pid; rm ${faultsOf('cart')}/erroring`),
  },
  {
    name: 'Docker is restarted',
    cause: 'routine',
    targets: ['cart', 'wiki'],
    play: onAll('systemctl restart docker'),
  },
  {
    name: 'Docker is restarted with live-restore',
    cause: 'routine',
    targets: ['cart', 'wiki'],
    play: onAll(`${setLiveRestore(true)}; systemctl restart docker`),
    undo: onAll(setLiveRestore(false)),
  },
  {
    name: 'a service that shares a volume fails on both nodes',
    cause: 'shared',
    targets: ['ledger'],
    play: forAWhile(
      onAll(`touch ${faultsOf('ledger')}/erroring`),
      onAll(`rm ${faultsOf('ledger')}/erroring`),
    ),
  },
  {
    name: 'a service that shares a volume freezes once',
    cause: 'local',
    targets: ['ledger'],
    play: onActive('systemctl kill -s STOP ledger'),
    undo: onActive('systemctl kill -s CONT ledger || true'),
  },
  {
    name: 'a stop times out, and both nodes are patched',
    cause: 'maintenance',
    targets: ['api'],
    play: patchHosts,
  },
];

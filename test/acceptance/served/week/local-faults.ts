/** Faults of the active node's application, from which the pair must recover within a time limit. */
import { faultsOf, type ServiceName } from '../setup/week/services.ts';
import { onActive, type WeekEvent } from './event.ts';
import { setSiteRules } from './steps.ts';

const ERRORING_MS_MAX = 30_000;
const FROZEN_MS_MAX = 45_000;

/** The file stays, so a restart on the same node does not help. */
function lasting(name: string, target: ServiceName, file: 'erroring' | 'deadlock'): WeekEvent {
  return {
    name,
    cause: 'local',
    targets: [target],
    limitMs: file === 'erroring' ? ERRORING_MS_MAX : FROZEN_MS_MAX,
    play: onActive(`touch ${faultsOf(target)}/${file}`),
    undo: onActive(`rm ${faultsOf(target)}/${file}`),
  };
}

const signalCart = (signal: string): string =>
  `systemctl kill -s ${signal} docker-$(docker inspect -f '{{.Id}}' cart-web-1).scope`;

/** Port 1 is closed, so every page but the checked one has a 502. */
const REDIRECT = `location = /health { return 302 /orders/0; }
location /orders/ { proxy_pass http://127.0.0.1:1; }`;

export const LOCAL_FAULTS: readonly WeekEvent[] = [
  lasting('a unit responds with errors', 'api', 'erroring'),
  lasting('a command responds with errors', 'feed', 'erroring'),
  lasting('a container responds with errors', 'cart', 'erroring'),
  lasting('a unit beside MariaDB on a volume responds with errors', 'shop', 'erroring'),
  {
    name: 'the checked page redirects to a 502',
    cause: 'local',
    targets: ['site'],
    limitMs: ERRORING_MS_MAX,
    play: onActive(setSiteRules(REDIRECT)),
    undo: onActive(setSiteRules()),
  },
  lasting('a unit deadlocks', 'api', 'deadlock'),
  lasting('a command deadlocks', 'feed', 'deadlock'),
  lasting('a unit deadlocks behind nginx', 'site', 'deadlock'),
  {
    name: 'a container freezes',
    cause: 'local',
    targets: ['cart'],
    limitMs: FROZEN_MS_MAX,
    play: onActive(signalCart('STOP')),
    undo: ({ control }) => control.must(signalCart('CONT')),
  },
];

/** A lamp: a process that burns, and a file that says how bright. */
import {
  type Context,
  defineAgent,
  failed,
  notRunning,
  OCF,
  type Outcome,
  promoted,
  success,
  type AgentContext,
} from '@holdfast/agent';
import type { Milliseconds, Severity } from '@holdfast/base';

type Parameters = {
  readonly room: string;
  readonly watts: number;
  readonly is_red: boolean;
  readonly warm_up: Milliseconds;
  readonly colour: string | undefined;
};

type Lamp = Context<object> & { readonly parameters: Parameters };

export const lamp = defineAgent({
  name: 'lamp',
  provider: 'released',
  version: '1.2.0',
  shortdesc: 'A lamp',
  longdesc: 'Burns while it is started.',
  parameters: {
    room: { type: 'string', required: true, unique: true, shortdesc: 'Where it hangs' },
    watts: {
      type: 'integer',
      default: 40,
      minimum: 1,
      maximum: 100,
      aliases: ['power'],
      shortdesc: 'How strong it is',
    },
    is_red: { type: 'boolean', default: false, reloadable: true, shortdesc: 'Red light' },
    warm_up: { type: 'duration', default: '0', shortdesc: 'How long it takes to burn' },
    colour: { type: 'string', values: ['white', 'green'], shortdesc: 'Its glass' },
  },
  actions: {
    start: { timeout: '20s', run: start },
    stop: { timeout: '20s', run: stop },
    monitor: { timeout: '20s', interval: '10s', role: 'Unpromoted', run: monitor },
    promote: { timeout: '10s', run: (lamp) => turn(lamp, 'bright') },
    demote: { timeout: '10s', run: (lamp) => turn(lamp, 'dim') },
    'validate-all': { timeout: '5s', run: () => success },
  },
});

async function start(lamp: Lamp): Promise<Outcome> {
  const { parameters, sleep, launch } = lamp;
  if ((await monitor(lamp)).code === OCF.ok) return success;
  await sleep(parameters.warm_up);
  if (parameters.watts > 90)
    return failed(`${parameters.watts} W blow the fuse`, OCF.notConfigured);
  const burning = await launch(['sleep', '60'], { env: { ROOM: parameters.room } });
  if (!burning.ok) return failed(burning.fault);
  await lamp.files.write(fileOf(lamp, 'pid'), `${burning.value}\n`);
  tell(lamp, 'info', `${lamp.resource} burns in ${parameters.room} since ${lamp.now()}`);
  return success;
}

async function stop(lamp: Lamp): Promise<Outcome> {
  const pid = await pidOf(lamp);
  if (pid !== undefined) await lamp.processes.signal(pid, 'SIGKILL');
  for (const what of ['pid', 'bright']) await lamp.files.remove(fileOf(lamp, what));
  return success;
}

async function monitor(lamp: Lamp): Promise<Outcome> {
  const pid = await pidOf(lamp);
  const burning = pid === undefined ? undefined : await lamp.processes.info(pid);
  if (burning === undefined || burning.isZombie) return notRunning('it is dark');
  return (await lamp.files.read(fileOf(lamp, 'bright'))) === 'bright' ? promoted : success;
}

async function turn(lamp: Lamp, how: string): Promise<Outcome> {
  const said = await lamp.run(['printf', '%s', how], { timeoutMs: 5000 });
  if (said.code !== 0) return failed(said.failure ?? said.stderr);
  await lamp.files.write(fileOf(lamp, 'bright'), said.stdout);
  return success;
}

async function pidOf(lamp: Lamp): Promise<number | undefined> {
  const text = await lamp.files.read(fileOf(lamp, 'pid'));
  return text === undefined ? undefined : Number(text);
}

function fileOf({ stateFolder, resource }: Lamp, what: string): string {
  return `${stateFolder}/lamp-${resource}.${what}`;
}

function tell(world: AgentContext, severity: Severity, text: string): void {
  world.log(severity, text);
}

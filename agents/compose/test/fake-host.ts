/** A host with a simulated Docker, whose containers run in the test host's virtual time. */
import type { HostSystem } from '@holdfast/agent';
import { createAgentTestHost, type TestHostAnswer } from '@holdfast/agent/test-host';
import { agent } from '#src/index.js';

/** The behavior and the state of one container. A test may change both. */
export type FakeContainer = {
  status: string;
  policy: string;
  /** The container exits this long after each start. */
  lifeMs: number;
  exitCode: number;
  listensAfterMs: number;
  health: string | undefined;
  isFlagged: boolean;
  events: string;
  network: string;
  startedAt: number;
  starts: number;
};

export type FakeService = Partial<FakeContainer> & {
  readonly definition?: Readonly<Record<string, unknown>>;
};

const ID_LENGTH = 64;
const FIRST_PID = 50;
const LABEL = 'com.docker.compose';

export class FakeHost {
  isEngineHung = false;
  hangsAtStart = false;
  isKillable = true;
  isManaged = true;
  isMounted = true;
  check = '';
  cgroup = '0::/system.slice/docker-ID.scope';
  mountRoot = '/volumes/orders';
  device = '/srv/volumes/orders';
  /** The delay after which the latest action has asked to be run again. */
  wakeMs: number | undefined;
  readonly context = createAgentTestHost({
    run: (command, _host, { timeoutMs = 0 }) => this.#respond(command, timeoutMs),
  });
  readonly #services: Readonly<Record<string, FakeService>>;
  readonly #containers = new Map<string, FakeContainer>();
  #volume = '';

  constructor(services: Readonly<Record<string, FakeService>>) {
    this.#services = services;
    for (const [name, service] of Object.entries(services))
      this.#containers.set(name, {
        status: 'absent',
        policy: 'no',
        lifeMs: Infinity,
        exitCode: 1,
        listensAfterMs: Infinity,
        health: undefined,
        isFlagged: false,
        events: '',
        network: 'host',
        startedAt: 0,
        starts: 0,
        ...service,
      });
  }

  container(name: string): FakeContainer {
    const found = this.#containers.get(name);
    if (found === undefined) throw new Error(`no container ${name}`);
    if (found.status === 'running' && this.context.now() - found.startedAt >= found.lifeMs)
      found.status = 'exited';
    return found;
  }

  change(name: string, changes: Partial<FakeContainer>): void {
    Object.assign(this.container(name), changes);
  }

  /** Runs an action and returns `CODE: REASON`, followed by any warnings and needs. */
  async call(task: string, changed: object = {}): Promise<string> {
    const parameters = {
      file: '/opt/shop/compose.yaml',
      project: 'shop',
      volume_directory: '/srv',
      CRM_meta_timeout: '300000',
      ...(task === 'monitor' && { CRM_meta_interval: '10000' }),
      ...changed,
    };
    const signal = (pid: number): Promise<boolean> => {
      if (this.isKillable) this.change(this.#names()[pid - FIRST_PID] ?? '', { status: 'exited' });
      return Promise.resolve(true);
    };
    this.wakeMs = undefined;
    const outcome = await agent.perform(
      { task, resource: 'app', parameters },
      {
        ...this.context,
        system: this.#system(),
        processes: { ...this.context.processes, signal },
        watchProcess: () => undefined,
      },
    );
    const details = [...(outcome.warnings ?? []), ...(outcome.needs ?? [])];
    return `${outcome.code}: ${outcome.reason}${details.map((each) => JSON.stringify(each)).join()}`;
  }

  /** Runs the monitor whenever the daemon would. Returns its first failure, or its last result. */
  async monitorFor(seconds: number): Promise<string> {
    const end = this.context.now() + seconds * 1000;
    for (;;) {
      const result = await this.call('monitor');
      if (!result.startsWith('0') || this.context.now() >= end) return result;
      const exits = this.#running().map(
        ({ startedAt, lifeMs }) => startedAt + lifeMs - this.context.now(),
      );
      await this.context.sleep(Math.max(1000, Math.min(this.wakeMs ?? 10_000, ...exits)));
    }
  }

  #names(): readonly string[] {
    return [...this.#containers.keys()];
  }

  #running(): readonly FakeContainer[] {
    return this.#names()
      .map((name) => this.container(name))
      .filter(({ status }) => status === 'running' || status === 'paused');
  }

  #idOf(name: string): string {
    return `${this.#names().indexOf(name)}`.repeat(ID_LENGTH);
  }

  #respond(command: readonly string[], timeoutMs: number): TestHostAnswer {
    if (command[0] === 'sleep') this.wakeMs = Number(command[1]) * 1000;
    if (command.includes('realpath')) return '/srv\n';
    if (command.includes('crm_mon')) return `<resource id="app" managed="${this.isManaged}"/>`;
    if (command.includes('crm_resource')) return this.check || { code: 105 };
    if (!command.includes('docker')) return '';
    if (this.hangsAtStart && command.includes('start')) {
      this.isEngineHung = true;
      void this.context.sleep(timeoutMs);
    }
    if (this.isEngineHung) return { code: 1, stderr: 'no response' };
    const words = command.slice(command.indexOf('docker') + 1);
    return words[0] === 'compose' ? this.#compose(words) : this.#docker(words);
  }

  #compose(words: readonly string[]): string {
    if (words.includes('--no-start'))
      for (const name of this.#names()) this.change(name, { status: 'created' });
    if (words.includes('--detach')) this.#start(words.at(-1) ?? '');
    const services = Object.entries(this.#services).map(
      ([name, { definition }]): [string, object] => [
        name,
        {
          image: 'shop',
          volumes: [{ type: 'volume', source: 'orders', target: '/data' }],
          ...definition,
        },
      ],
    );
    return JSON.stringify({ services: Object.fromEntries(services) });
  }

  #docker(words: readonly string[]): string {
    const [verb = ''] = words;
    const name = this.#names().find((each) =>
      words.some((word) => word.endsWith(this.#idOf(each))),
    );
    const present = this.#names().filter((each) => this.container(each).status !== 'absent');
    if (verb === 'volume') this.#volume = words.at(-1) ?? '';
    if (verb === 'start' || verb === 'restart') this.#start(name ?? '');
    if (verb === 'update') this.change(name ?? '', { policy: 'no' });
    const outputs: Readonly<Record<string, () => string>> = {
      image: () => '[{}]',
      ps: () => present.map((each) => this.#idOf(each)).join('\n'),
      inspect: () => JSON.stringify(present.map((each) => this.#inspect(each))),
      logs: () => 'no database\n',
      volume: () => `${this.device}\n`,
      events: () => this.container(name ?? '').events,
    };
    for (const each of present) this.#store(each);
    return outputs[verb]?.() ?? '';
  }

  #start(name: string): void {
    const { starts } = this.container(name);
    const startedAt = this.context.now();
    this.change(name, {
      status: 'running',
      startedAt,
      starts: starts + 1,
      isFlagged: false,
      events: '',
    });
    if (this.#ownerOf(name) !== undefined)
      this.change(name, { network: this.container(this.#ownerOf(name) ?? '').network });
  }

  #ownerOf(name: string): string | undefined {
    const mode = this.#services[name]?.definition?.['network_mode'];
    return typeof mode === 'string' ? mode.replace('service:', '') : undefined;
  }

  #store(name: string): void {
    this.context.fileTexts.set(
      `/var/lib/docker/containers/${this.#idOf(name)}/config.v2.json`,
      JSON.stringify({ HasBeenManuallyStopped: this.container(name).isFlagged }),
    );
  }

  #inspect(name: string): object {
    const { status, exitCode, startedAt, starts, health, policy } = this.container(name);
    const owner = this.#ownerOf(name);
    return {
      Id: this.#idOf(name),
      Name: `/${name}`,
      Config: { Labels: { [`${LABEL}.project`]: 'shop', [`${LABEL}.service`]: name } },
      State: {
        Status: status,
        ExitCode: status === 'exited' ? exitCode : 0,
        StartedAt: new Date(startedAt + starts).toISOString(),
        Health: { Status: health },
      },
      HostConfig: {
        RestartPolicy: { Name: policy },
        NetworkMode: owner && `container:${this.#idOf(owner)}`,
      },
    };
  }

  #system(): HostSystem {
    const stat = (name: string): string => `1 (${name}) S${' 0'.repeat(20)}`;
    const pids = (): readonly string[] =>
      this.#names().flatMap((name, index) =>
        this.#running().includes(this.container(name)) ? `${FIRST_PID + index}` : [],
      );
    const read = (path: string): string | undefined => {
      const [, , pid, ...rest] = path.split('/');
      const name = this.#names()[Number(pid) - FIRST_PID];
      if (name === undefined)
        return {
          '/proc/1/stat': stat('dockerd'),
          '/proc/1/cgroup': `0::/libpod-conmon-${'0'.repeat(ID_LENGTH)}.scope`,
          '/proc/self/mountinfo': `1 0 8:1 / / rw - ext4 a rw${this.isMounted ? '\n2 1 8:2 / /srv rw - ext4 b rw' : ''}`,
        }[path];
      const { startedAt, listensAfterMs, network } = this.container(name);
      const isListening = this.context.now() - startedAt >= listensAfterMs;
      return {
        stat: stat('app'),
        cgroup: this.cgroup.replaceAll('ID', this.#idOf(name)),
        mountinfo: `3 1 8:1 ${this.mountRoot.replace('NAME', this.#volume)} /data rw - ext4 a rw`,
        'fd/3': 'socket:[7]',
        'ns/net': network,
        'net/tcp': `0: 00000000:1F90 00000000:0000 ${isListening ? '0A' : '01'} 0:0 0:0 0 0 0 7`,
      }[rest.join('/')];
    };
    return {
      pid: 1,
      list: (path) => (path === '/proc' ? ['1', ...pids()] : ['3']),
      read,
      readLink: read,
      realPath: (path) => Promise.resolve(path),
      stat: () => Promise.resolve({ size: 0, mtimeMs: 0 }),
    };
  }
}

/** Returns a host on which the project has been running for a minute. */
export async function runningHost(
  services: Readonly<Record<string, FakeService>>,
): Promise<FakeHost> {
  const host = new FakeHost(services);
  const result = await host.call('start');
  if (!result.startsWith('0')) throw new Error(result);
  await host.context.sleep(60_000);
  await host.call('monitor');
  return host;
}

export const WORKER: FakeService = { definition: { restart: 'always' } };
export const WEB: FakeService = { ...WORKER, listensAfterMs: 0 };

/** Simulates a host with one device, its mount and unmount commands, and processes that keep it busy. */
import type { Ran } from '@holdfast/agent';
import { type AgentTestHost, createAgentTestHost } from '@holdfast/agent/test-host';
import { readMounts, visibleMount } from '@holdfast/base';

const MOUNTS = '/proc/self/mountinfo';

export type FakeMounts = {
  readonly host: AgentTestHost;
  /** Maps the PID of each process that uses the directory to the signal that terminates it. */
  readonly users: Map<number, 'SIGTERM' | 'SIGKILL' | 'never'>;
  /** Overrides the results of the given programs. */
  readonly answers: Map<string, Partial<Ran>>;
  /** Devices that do not exist or have disappeared. */
  readonly gone: Set<string>;
  readonly mountedOn: (directory: string) => string | undefined;
  readonly mount: (source: string, directory: string, options?: string, type?: string) => void;
};

export function fakeMounts(mountOptions?: string): FakeMounts {
  const users: FakeMounts['users'] = new Map();
  const answers: FakeMounts['answers'] = new Map();
  const gone: FakeMounts['gone'] = new Set();
  const made = createAgentTestHost({
    run: ([program = '', ...words]) => {
      const answer = answers.get(program);
      if (answer !== undefined) return answer;
      const last = words.at(-1) ?? '';
      switch (program) {
        case 'readlink':
          return words
            .filter((word) => word.startsWith('/dev/') && !gone.has(word))
            .map((word) => `${realName(word)}\n`)
            .join('');
        case 'findfs':
          return last === 'UUID=17' ? '/dev/drbd0\n' : { code: 1 };
        case 'blkid':
          return 'ext4\n';
        case 'sh':
          return last;
        case 'mount':
          if (!words.includes('-t')) return {};
          mount(mountedName(words.at(-2) ?? ''), last, mountOptions);
          return {};
        case 'umount':
          if (users.size > 0) return { code: 32, stderr: `umount: ${last}: target is busy.\n` };
          write(lines().filter((line) => line !== lineOf(last)));
          return {};
        default:
          return {};
      }
    },
  });
  const host: AgentTestHost = {
    ...made,
    system: {
      pid: 2,
      read: (path) =>
        path.endsWith('/fdinfo/3')
          ? `mnt_id: ${lineOf('/srv/data') ?? ''}`
          : made.fileTexts.get(path),
      list: (path) =>
        path === '/proc' ? [...users.keys()].map(String) : path.endsWith('/fd') ? ['3'] : [],
      readLink: (path) => (path.endsWith('/fd/3') ? '/srv/data/file' : made.fileTexts.get(path)),
      realPath: (path) => Promise.resolve(path),
      stat: () => Promise.resolve(undefined),
    },
    processes: {
      info: made.processes.info,
      signal: (pid, signal) => {
        made.commands.push(`${signal} ${pid}`);
        if (users.get(pid) === signal) users.delete(pid);
        return Promise.resolve(true);
      },
    },
  };
  const lines = (): readonly string[] =>
    (host.fileTexts.get(MOUNTS) ?? '').split('\n').filter((line) => line !== '');
  const write = (next: readonly string[]): void => {
    host.fileTexts.set(MOUNTS, next.map((line) => `${line}\n`).join(''));
  };
  const lineOf = (directory: string): string | undefined =>
    lines().findLast((line) => line.includes(` ${directory} `));
  let lastId = 0;
  const mount = (source: string, directory: string, options = 'rw', type = 'ext4'): void => {
    lastId += 1;
    const parent = visibleMount(readMounts(lines().join('\n')), directory)?.id ?? 0;
    write([
      ...lines(),
      `${lastId} ${parent} 147:${lastId} / ${directory} rw,relatime shared:1 - ${type} ${source} ${options}`,
    ]);
  };
  made.fileTexts.set('/sys/class/block/dm-3/dm/name', 'vg-data\n');
  mount('/dev/vda', '/');
  return {
    ...{ host, users, answers, gone, mount },
    mountedOn: (directory) =>
      lines()
        .findLast((line) => line.includes(` ${directory} `))
        ?.split(' ')
        .at(-2),
  };
}

/** Maps each symbolic link or alias to its device. */
const LINKS: Readonly<Record<string, string>> = {
  '/dev/drbd/by-res/r0/0': '/dev/drbd0',
  'UUID=17': '/dev/drbd0',
  '/dev/vg/data': '/dev/dm-3',
  '/dev/mapper/vg-data': '/dev/dm-3',
};

function realName(device: string): string {
  return LINKS[device] ?? device;
}

/** For a logical volume, `mount` passes the /dev/mapper name to the kernel instead of the link target. */
function mountedName(device: string): string {
  const name = realName(device);
  return name === '/dev/dm-3' ? '/dev/mapper/vg-data' : name;
}

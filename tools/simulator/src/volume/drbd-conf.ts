/** The drbd.conf of one host. The administrator and the agent's guard edit it, and DRBD's handlers are read from it. */
import type { CommandResult, DrbdConfig, FencingPolicy } from '@holdfast/simulated-drbd';
import { formatDump } from '@holdfast/simulated-drbd';
import type { ResourceDesign } from '../scenario/scenario.ts';
import type { VolumeDesign } from '../scenario/volume.ts';
import { DRBD_RESOURCE } from './constraint.ts';

export const CONF_PATH = '/etc/drbd.d/r0.res';

/** A `typo` breaks every `drbdadm` command. A missing address breaks the dump of each resource that has it. */
export const CONF_ERRORS = ['typo', 'other-host', 'own-address', 'other-address'] as const;

type Configuration = VolumeDesign['configuration'];

const EDITS: Readonly<Record<Configuration, (text: string) => string>> = {
  complete: (text) => text,
  'no-fencing': (text) => text.replaceAll(/^ *(fencing|(un)?fence-peer|options) .*\n/gm, ''),
  'no-unfence': (text) => text.replace(/^ *unfence-peer .*\n/m, ''),
  'wrong-script': (text) =>
    text.replace(/-fence-peer(\.9)?/, (_, nine?: string) => `-fence-peer${nine ? '' : '.9'}`),
  discarding: (text) => text.replace('net {', 'net { after-sb-0pri discard-least-changes;'),
};

type Place = {
  readonly host: { readonly name: string };
  readonly peer: string;
  readonly design: ResourceDesign;
};

export function configOf({ host, peer, design }: Place): DrbdConfig {
  const place = { address: '127.0.0.1', disk: '/dev/vdb' };
  return {
    resource: DRBD_RESOURCE,
    local: { name: host.name, ...place },
    peer: { name: peer, ...place },
    port: 7788,
    fencing: 'resource-and-stonith',
    version: design.diskFaultVersion,
    injectedBug: design.injectedBug,
  };
}

export class DrbdConf {
  error: (typeof CONF_ERRORS)[number] | undefined;
  /** Whether the fencing settings were removed after the last start of the instance had begun. */
  isReverted = false;
  /** Whether the guard cannot change the file. */
  isImmutable = false;
  readonly #files: Map<string, string>;
  readonly #config: DrbdConfig;
  readonly #complete: string;

  constructor(files: Map<string, string>, config: DrbdConfig, design: VolumeDesign | undefined) {
    const ping = design?.hasLongPing === true ? ' ping-timeout 30;' : '';
    this.#files = files;
    this.#config = config;
    this.#complete = formatDump(config).replace('net {', `net {${ping}`);
    this.write(design?.configuration ?? 'complete');
  }

  get text(): string {
    return this.#files.get(CONF_PATH) ?? '';
  }

  write(configuration: Configuration): void {
    this.#files.set(CONF_PATH, EDITS[configuration](this.#complete));
  }

  policy(): FencingPolicy {
    return /fencing +resource-and-stonith/.test(this.text) ? 'resource-and-stonith' : 'dont-care';
  }

  hasHandler(name: 'fence' | 'unfence'): boolean {
    const script = `crm-${name}-peer${this.#config.version === 9 ? '.9' : ''}.sh`;
    return this.findRefusal() === undefined && this.text.includes(script);
  }

  /** Returns the error of any `drbdadm` command that changes the resource, if the file has one. */
  findRefusal(): CommandResult | undefined {
    if (this.error === 'typo') return refusal(`${CONF_PATH}:3: Parse error`);
    return this.error === 'other-host' ? refusal('not defined in your config') : undefined;
  }

  dump(words: readonly string[]): CommandResult {
    const { error } = this;
    const lacksAddress =
      error === 'own-address' || (error === 'other-address' && words.includes('all'));
    if (lacksAddress && !words.includes('--dry-run')) return refusal('IP not found on this host');
    const text =
      error === 'other-host'
        ? this.text.replace(`on ${this.#config.local.name}`, 'on x')
        : this.text;
    const dumped = { code: 0, stdout: `# defined at ${CONF_PATH}:1\n${text}`, stderr: '' };
    return (error === 'typo' ? this.findRefusal() : undefined) ?? dumped;
  }
}

export function refusal(stderr: string): CommandResult {
  return { code: 10, stdout: '', stderr };
}

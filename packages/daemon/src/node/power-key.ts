/**
 * Makes systemd ignore the power key while a BMC fences this node. Some BMCs power off by pressing that key. A clean
 * shutdown would then make fencing slow, and leave this node the time to fence its peer.
 */
import { spawn } from 'node:child_process';
import { type NodeName, type Note, note } from '@holdfast/base';
import { deviceKindOf, fencePlanFor, type FencingConfig } from '@holdfast/fencing';

const WHY = 'a BMC fences this node, and a clean shutdown would delay that';

/** A `HandlePowerKey` that the user has set is left in effect. The lock ends with the daemon, which holds the pipe. */
const SCRIPT = `systemd-analyze cat-config systemd/logind.conf | grep -q '^ *HandlePowerKey *=' ||
  exec systemd-inhibit --what=handle-power-key --mode=block --who=Holdfast --why="$0" sh -c 'echo; read -r _'`;

export class PowerKeyLock {
  readonly #log: (entry: Note) => void;
  readonly #env: NodeJS.ProcessEnv;
  #config: FencingConfig | undefined;
  #release: (() => void) | undefined;

  constructor(log: (entry: Note) => void, env = process.env) {
    this.#log = log;
    this.#env = env;
  }

  update(config: FencingConfig, self: NodeName | undefined): void {
    if (config === this.#config || self === undefined) return;
    this.#config = config;
    const devices = fencePlanFor(config, { target: self, action: 'off' }).flat();
    if (config.powerQueries !== 'none' && devices.some((each) => deviceKindOf(each) === 'bmc'))
      this.#release ??= this.#take();
    else this.close();
  }

  close(): void {
    this.#release?.();
    this.#release = undefined;
  }

  /** Without systemd-logind, the command fails, and there is no handler to disable. */
  #take(): () => void {
    const child = spawn('/bin/sh', ['-c', SCRIPT, WHY], {
      env: this.#env,
      stdio: ['pipe', 'pipe', 'ignore'],
    });
    child.on('error', () => undefined);
    child.stdout.once('data', () => {
      this.#log(note('info', 'power-key', `the power key is ignored, because ${WHY}`));
    });
    return () => child.stdin.destroy();
  }
}

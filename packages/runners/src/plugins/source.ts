/** The plugins of one custom module, or of a group of built-in modules, and the processes in which they run. */
import { monotonicNow, note } from '@holdfast/base';
import type { AgentModule, BrokenAgentModule } from './discovery.ts';
import type { LoadedPlugin, PluginLoad, PluginName, UnusableModule } from './protocol.ts';
import { BUILT_IN_LOADERS } from './start-process.ts';
import { PluginSupervisor, type PluginSupervisorOptions } from './supervisor.ts';

/** An unusable module is not imported again for this long, unless it changes or the cause may be in another file. */
const RETRY_AFTER_MS = 60_000;
const RENEW_EVERY_MS_MIN = 60_000;

type Options = Pick<PluginSupervisorOptions, 'settings' | 'log'> & {
  /** Called when an attempt to load the modules has ended. */
  readonly onChange: () => void;
};

export class PluginSource {
  /** The last usable plugins. Running services need them while the file is being replaced. */
  plugins: readonly LoadedPlugin[] = [];
  /** The version of the file that was last tried. */
  version: string | undefined;
  readonly #name: string;
  readonly #options: Options;
  readonly #current = new Map<PluginName, PluginSupervisor>();
  /** Includes the processes of earlier versions that are finishing their operations. */
  readonly #all = new Set<PluginSupervisor>();
  #loader: PluginSupervisor | undefined;
  #unusable: readonly UnusableModule[] = [];
  #loadedAt = monotonicNow();
  #renewedAt = -Infinity;
  #isLikelyToFail = false;

  /** `name` is the path of a custom module, or one of `BUILT_IN_LOADERS`. */
  constructor(name: string, options: Options) {
    this.#name = name;
    this.#options = options;
  }

  get isLoading(): boolean {
    return this.#loader !== undefined;
  }

  /** Whether it is worth waiting for the import in progress. An unchanged module that has hung is likely to hang again. */
  get mayAddPlugins(): boolean {
    return this.isLoading && !this.#isLikelyToFail;
  }

  get hasProcesses(): boolean {
    return this.#all.size > 0;
  }

  get broken(): readonly BrokenAgentModule[] {
    return this.#unusable.map(({ path, reason }) => ({
      path,
      reason: this.plugins.some(({ module }) => module.path === path)
        ? `${reason}; the previous version is used until this is fixed`
        : reason,
    }));
  }

  /** Whether a failed import is worth repeating, because whatever it was missing may now be available. */
  get mayRetry(): boolean {
    const isDue = monotonicNow() - this.#loadedAt > RETRY_AFTER_MS;
    return !this.isLoading && this.#unusable.some(({ hasImports }) => hasImports === true || isDue);
  }

  /** Imports the modules in a new process. The current processes are replaced only if that succeeds. */
  load(modules: readonly AgentModule[]): void {
    if (this.#loader !== undefined) this.#retire(this.#loader);
    this.#isLikelyToFail =
      this.version === modules[0]?.version &&
      !this.#unusable.some(({ hasImports }) => hasImports === true);
    this.version = modules[0]?.version;
    const loader = this.#supervise({
      name: this.#name,
      modules,
      onLoad: (load) => {
        this.#adopt(loader, load);
        this.#options.onChange();
      },
    });
    this.#loader = loader;
  }

  /** Returns the supervisor of a plugin, and starts its process if this is the first use. */
  supervisorOf({ key, module }: LoadedPlugin): PluginSupervisor {
    const supervisor = this.#current.get(key) ?? this.#supervise({ name: key, modules: [module] });
    this.#current.set(key, supervisor);
    return supervisor;
  }

  /** Forgets the plugins of a removed module. Operations in progress are completed. */
  unload(): void {
    for (const supervisor of this.#all) this.#retire(supervisor);
    this.#current.clear();
    this.#loader = undefined;
    this.#unusable = [];
    this.plugins = [];
    this.version = undefined;
  }

  async close(): Promise<void> {
    await Promise.all([...this.#all].map((supervisor) => supervisor.close()));
  }

  #adopt(loader: PluginSupervisor, { plugins, broken }: PluginLoad): void {
    this.#loader = undefined;
    this.#unusable = broken;
    this.#loadedAt = monotonicNow();
    const fenceAgents = plugins.filter(({ key }) => key.startsWith('stonith:'));
    const [first] = plugins;
    if (BUILT_IN_LOADERS.includes(this.#name)) {
      this.plugins = plugins;
      for (const { key } of fenceAgents) this.#current.set(key, loader);
      // A loader that has reported nothing keeps trying.
      if (first !== undefined && fenceAgents.length === 0) this.#retire(loader);
    } else if (first === undefined) this.#retire(loader);
    else {
      const used = plugins.filter(({ key }) => this.#current.has(key));
      for (const supervisor of this.#current.values()) this.#retire(supervisor);
      this.#current.clear();
      this.plugins = plugins;
      loader.name = first.key;
      this.#current.set(first.key, loader);
      // A failover must not have to wait for these processes to start.
      for (const plugin of [...fenceAgents, ...used]) this.supervisorOf(plugin);
    }
  }

  /** Replaces a process that has grown too large. It stays in use until its successor is ready. */
  #renew(old: PluginSupervisor, modules: readonly AgentModule[], residentBytes: number): void {
    const served = (): readonly PluginName[] =>
      [...this.#current].flatMap(([key, each]) => (each === old ? [key] : []));
    if (served().length === 0 || monotonicNow() - this.#renewedAt < RENEW_EVERY_MS_MIN) return;
    this.#renewedAt = monotonicNow();
    const text = `plugin ${old.name} has grown to ${Math.round(residentBytes / 2 ** 20)} MB and may be leaking memory; replacing its process`;
    this.#options.log(note('warning', 'plugins-restarted', text));
    const successor = this.#supervise({
      name: old.name,
      modules,
      onLoad: ({ plugins }) => {
        const keys = served();
        const isUsable =
          keys.length > 0 && keys.every((key) => plugins.some((each) => each.key === key));
        if (isUsable) for (const key of keys) this.#current.set(key, successor);
        this.#retire(isUsable ? old : successor);
      },
    });
  }

  #supervise(own: Pick<PluginSupervisorOptions, 'name' | 'modules' | 'onLoad'>): PluginSupervisor {
    const onOversized = (residentBytes: number): void => {
      this.#renew(supervisor, own.modules, residentBytes);
    };
    const supervisor = new PluginSupervisor({ ...this.#options, ...own, onOversized });
    this.#all.add(supervisor);
    return supervisor;
  }

  #retire(supervisor: PluginSupervisor): void {
    supervisor.retire(() => this.#all.delete(supervisor));
  }
}

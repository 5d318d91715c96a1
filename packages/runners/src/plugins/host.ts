/** Knows which plugins this node has, and passes each operation to the process of its plugin. */
import { assert, note, type Note } from '@holdfast/base';
import { REFRESH_MS_MAX } from '../cached-reads.ts';
import { isDoneWithin } from '../time-limit.ts';
import { type BrokenAgentModule, type FoundAgentModules, isModuleNamed } from './discovery.ts';
import type { PluginEnd } from './pending-operations.ts';
import type { LoadedPlugin, PluginJob, PluginName, PluginSettings } from './protocol.ts';
import { PluginSource } from './source.ts';
import { BUILT_IN_FENCING, BUILT_IN_METADATA } from './start-process.ts';
import type { PluginSupervisor } from './supervisor.ts';

/** How long after startup executables wait for custom plugins, which take precedence if they have the same name. */
const STARTUP_MS_MAX = 2000;

export type PluginHostOptions = PluginSettings & {
  /** The built-in modules. */
  readonly modules: readonly string[];
  /** Further built-in modules, which have no fence agents. */
  readonly resourceModules: readonly string[];
  readonly find: () => Promise<FoundAgentModules>;
};

type Waiter = { readonly isDone: () => boolean; readonly resolve: () => void };

/** The plugin host. Holds processes until `close` is called. */
export class PluginHost {
  readonly #settings: PluginSettings;
  readonly #find: PluginHostOptions['find'];
  readonly #log: (note: Note) => void;
  readonly #builtIn: readonly PluginSource[];
  readonly #custom = new Map<string, PluginSource>();
  readonly #plugins = new Map<PluginName, LoadedPlugin & { readonly source: PluginSource }>();
  readonly #waiters = new Set<Waiter>();
  #found: FoundAgentModules | undefined;
  #broken: readonly BrokenAgentModule[] = [];
  #search: Promise<void> = Promise.resolve();
  /** The search that starts when the current one has ended. */
  #nextSearch: { triesAgain: boolean } | undefined;
  #isStarting = true;
  #isClosed = false;

  constructor(
    { modules, resourceModules, find, ...settings }: PluginHostOptions,
    log: (note: Note) => void,
  ) {
    this.#settings = settings;
    this.#find = find;
    this.#log = log;
    this.#builtIn = [
      this.#loadBuiltIn(BUILT_IN_FENCING, modules),
      this.#loadBuiltIn(BUILT_IN_METADATA, resourceModules),
    ];
    void this.refresh(false);
    void isDoneWithin(this.loaded(), STARTUP_MS_MAX).then(() => {
      this.#isStarting = false;
      this.#wake();
    });
  }

  /** Whether the set of plugins is still unknown. */
  get isLoading(): boolean {
    return this.#found === undefined || this.#sources().some(({ mayAddPlugins }) => mayAddPlugins);
  }

  get broken(): readonly BrokenAgentModule[] {
    return this.#broken;
  }

  /** Resolves when the set of plugins is known. */
  loaded(): Promise<void> {
    return this.#until(() => !this.isLoading);
  }

  has(plugin: PluginName): boolean {
    return this.#plugins.has(plugin);
  }

  keys(): readonly PluginName[] {
    return [...this.#plugins.keys()];
  }

  metadata(plugin: PluginName): string | undefined {
    return this.#plugins.get(plugin)?.metadata;
  }

  /** Returns a string that changes whenever the plugin's file changes, or undefined if there is no such plugin. */
  version(plugin: PluginName): string | undefined {
    return this.#plugins.get(plugin)?.module.version;
  }

  /**
   * Searches for modules that were installed, changed or removed, and begins to load them. With `triesAgain`, this
   * includes unusable modules. Only one search runs at a time, so a stalled disk occupies only one thread.
   */
  refresh(triesAgain: boolean): Promise<void> {
    if (this.#nextSearch === undefined) {
      const next = { triesAgain };
      this.#nextSearch = next;
      this.#search = this.#search.then(async () => {
        this.#nextSearch = undefined;
        this.#loadChanges(await this.#find(), next.triesAgain);
      });
    }
    this.#nextSearch.triesAgain ||= triesAgain;
    return this.#search;
  }

  /**
   * Returns a promise that resolves when it is known which plugin, if any, implements an agent, or undefined if that
   * is already known. `isProgram` means that the agent exists as an executable.
   */
  locate(name: PluginName, isProgram: boolean): Promise<void> | undefined {
    if (this.version(name) === '') return undefined;
    if (this.has(name) || !isProgram) return this.#locateModule(name);
    const mayAppear = (): boolean =>
      this.#isStarting || this.#isLoadingBuiltIn() || this.#isLoadingModuleNamed(name);
    return mayAppear() ? this.#until(() => this.has(name) || !mayAppear()) : undefined;
  }

  /** Runs a job. Killing it also kills everything that it started, and `onEnd` then reports `killed`. */
  perform(
    job: PluginJob,
    mark: string,
    onEnd: (end: PluginEnd) => void,
  ): ReturnType<PluginSupervisor['perform']> {
    const plugin = this.#plugins.get(job.plugin);
    assert(plugin !== undefined, 'the caller has checked that the plugin exists');
    return plugin.source.supervisorOf(plugin).perform({ job, mark, onEnd });
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    this.#plugins.clear();
    this.#wake();
    await Promise.all([...this.#builtIn, ...this.#custom.values()].map((source) => source.close()));
  }

  async #locateModule(name: PluginName): Promise<void> {
    await this.#until(() => !this.#isLoadingBuiltIn());
    if (this.version(name) === '') return;
    if (this.has(name)) await isDoneWithin(this.refresh(false), REFRESH_MS_MAX);
    else await this.refresh(true);
    // Only an agent that no module has defined yet waits for unrelated modules.
    await this.#until(() => {
      const source = this.#plugins.get(name)?.source;
      return !(source?.mayAddPlugins ?? (this.isLoading || this.#isLoadingModuleNamed(name)));
    });
  }

  #isLoadingModuleNamed(name: PluginName): boolean {
    const type = name.split(':').at(-1) ?? '';
    return [...this.#custom].some(
      ([path, { isLoading }]) => isLoading && isModuleNamed(path, type),
    );
  }

  #isLoadingBuiltIn(): boolean {
    return this.#builtIn.some(({ isLoading }) => isLoading);
  }

  #loadBuiltIn(name: string, paths: readonly string[]): PluginSource {
    const source = this.#newSource(name);
    if (paths.length > 0) source.load(paths.map((path) => ({ path, version: '' })));
    return source;
  }

  #newSource(name: string): PluginSource {
    const onChange = (): void => {
      this.#index();
    };
    return new PluginSource(name, { settings: this.#settings, log: this.#log, onChange });
  }

  /** Returns the sources in order of precedence. */
  #sources(): readonly PluginSource[] {
    const paths = new Set(this.#found?.modules.map(({ path }) => path));
    return [...this.#builtIn, ...[...paths].flatMap((path) => this.#custom.get(path) ?? [])];
  }

  #loadChanges(found: FoundAgentModules, triesAgain: boolean): void {
    if (this.#isClosed) return;
    this.#found = found;
    for (const [path, source] of this.#custom) {
      if (found.modules.some((module) => module.path === path)) continue;
      source.unload();
      if (!source.hasProcesses) this.#custom.delete(path);
    }
    for (const module of found.modules) {
      const source = this.#custom.get(module.path) ?? this.#newSource(module.path);
      this.#custom.set(module.path, source);
      if (source.version !== module.version || (triesAgain && source.mayRetry))
        source.load([module]);
    }
    this.#index();
  }

  /** Rebuilds the table of plugins. It stays empty until the built-in ones, which take precedence, are known. */
  #index(): void {
    if (this.#isLoadingBuiltIn()) return;
    const broken = [...(this.#found?.broken ?? [])];
    this.#plugins.clear();
    for (const source of this.#sources()) {
      broken.push(...source.broken);
      for (const plugin of source.plugins) {
        const { path } = plugin.module;
        const other = this.#plugins.get(plugin.key)?.module.path;
        if (other === undefined) this.#plugins.set(plugin.key, { ...plugin, source });
        else if (other !== path)
          broken.push({ path, reason: `agent ${plugin.key} is already defined in ${other}` });
      }
    }
    const logged = new Set(this.#broken.map(describe));
    for (const text of broken.map(describe))
      if (!logged.has(text)) this.#log(note('error', 'plugin-broken', text));
    this.#broken = broken;
    this.#wake();
  }

  #until(isDone: () => boolean): Promise<void> {
    if (this.#isClosed || isDone()) return Promise.resolve();
    return new Promise((resolve) => this.#waiters.add({ isDone, resolve }));
  }

  #wake(): void {
    for (const waiter of this.#waiters) {
      if (!this.#isClosed && !waiter.isDone()) continue;
      this.#waiters.delete(waiter);
      waiter.resolve();
    }
  }
}

function describe({ path, reason }: BrokenAgentModule): string {
  return `${path} cannot be used as an agent: ${reason}`;
}

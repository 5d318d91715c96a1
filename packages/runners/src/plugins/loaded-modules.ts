/** Tracks which modules the plugin thread should load: all except those that crash it. */
import { note, type Note } from '@holdfast/base';
import type { AgentModule, BrokenAgentModule, FoundAgentModules } from './discovery.ts';

/** A module is excluded after it has crashed the thread this many times while loading. */
const FALLS_MAX = 2;

type PluginModulesOptions = {
  /** The built-in modules. */
  readonly installed: readonly string[];
  /** Searches for third-party modules. */
  readonly find: () => FoundAgentModules;
  readonly log: (note: Note) => void;
};

/** The module list, including the failures of earlier threads. */
export class PluginModules {
  /** The module being loaded. If the thread fails now, the failure is attributed to this module. */
  loading: AgentModule | undefined;
  readonly #options: PluginModulesOptions;
  readonly #installed: readonly AgentModule[];
  readonly #falls = new Map<string, number>();
  readonly #told = new Set<string>();
  #found: FoundAgentModules = { modules: [], broken: [] };
  /** Modules that the thread reported as broken. */
  #unusable: readonly BrokenAgentModule[] = [];

  constructor(options: PluginModulesOptions) {
    this.#options = options;
    this.#installed = options.installed.map((path) => ({ path, version: '' }));
    this.refresh();
  }

  get usable(): readonly AgentModule[] {
    const all = [...this.#installed, ...this.#found.modules];
    return all.filter((module) => (this.#falls.get(idOf(module)) ?? 0) < FALLS_MAX);
  }

  get broken(): readonly BrokenAgentModule[] {
    const fallen = [...this.#installed, ...this.#found.modules]
      .filter((module) => !this.usable.includes(module))
      .map(({ path }) => ({ path, reason: endsThread() }));
    return [...this.#found.broken, ...fallen, ...this.#unusable];
  }

  /**
   * Rescans the modules and returns true if any was added, changed or removed. With `triesAgain`, also returns true
   * if a module was unusable, because whatever it was missing may now be available.
   */
  refresh(triesAgain = false): boolean {
    const before = this.#found.modules.map(idOf).join('\n');
    this.#found = this.#options.find();
    this.#tell(this.#found.broken);
    const isSame = this.#found.modules.map(idOf).join('\n') === before;
    return !isSame || (triesAgain && this.#unusable.length > 0);
  }

  /** Records that the thread has finished loading. `broken` lists the modules that failed. */
  loaded(broken: readonly BrokenAgentModule[]): void {
    this.loading = undefined;
    this.#unusable = broken;
    this.#tell(broken);
  }

  /** Records that the thread has exited or was terminated. */
  fell(): void {
    const { loading } = this;
    if (loading === undefined) return;
    this.loading = undefined;
    const falls = (this.#falls.get(idOf(loading)) ?? 0) + 1;
    this.#falls.set(idOf(loading), falls);
    if (falls >= FALLS_MAX) this.#tell([{ path: loading.path, reason: endsThread() }]);
  }

  /** Logs broken modules. Each distinct message is logged only once. */
  #tell(broken: readonly BrokenAgentModule[]): void {
    for (const { path, reason } of broken) {
      const text = `${path} cannot be used as an agent: ${reason}`;
      if (this.#told.has(text)) continue;
      this.#told.add(text);
      this.#options.log(note('error', 'plugin-broken', text));
    }
  }
}

function idOf({ path, version }: AgentModule): string {
  return `${path} ${version}`;
}

function endsThread(): string {
  return `the plugin thread exited ${FALLS_MAX} times while loading it`;
}

/** Which modules the plugins' thread is to load: all but those that end it. */
import { note, type Note } from '@holdfast/base';
import type { AgentModule, BrokenAgentModule, FoundAgentModules } from './agent-modules.ts';

/** A module that ends the thread so often while it loads is left out. */
const FALLS_MAX = 2;

type PluginModulesOptions = {
  /** Modules that came with this installation. */
  readonly installed: readonly string[];
  /** Looks for those of others. */
  readonly find: () => FoundAgentModules;
  readonly log: (note: Note) => void;
};

/** A memory of what happened to earlier threads. */
export class PluginModules {
  /** What happens to the thread now is that module's doing. */
  loading: AgentModule | undefined;
  readonly #options: PluginModulesOptions;
  readonly #installed: readonly AgentModule[];
  readonly #falls = new Map<string, number>();
  readonly #told = new Set<string>();
  #found: FoundAgentModules = { modules: [], broken: [] };
  /** Broken in the thread's eyes. */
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
   * True where a module has come, changed or gone since. `triesAgain`: also where one could not be used, for what
   * it lacked may be there now.
   */
  refresh(triesAgain = false): boolean {
    const before = this.#found.modules.map(idOf).join('\n');
    this.#found = this.#options.find();
    this.#tell(this.#found.broken);
    const isSame = this.#found.modules.map(idOf).join('\n') === before;
    return !isSame || (triesAgain && this.#unusable.length > 0);
  }

  /** The thread has loaded what is usable, but for these. */
  loaded(broken: readonly BrokenAgentModule[]): void {
    this.loading = undefined;
    this.#unusable = broken;
    this.#tell(broken);
  }

  /** The thread has ended, or was ended. */
  fell(): void {
    const { loading } = this;
    if (loading === undefined) return;
    this.loading = undefined;
    const falls = (this.#falls.get(idOf(loading)) ?? 0) + 1;
    this.#falls.set(idOf(loading), falls);
    if (falls >= FALLS_MAX) this.#tell([{ path: loading.path, reason: endsThread() }]);
  }

  /** Each once, as long as it says the same. */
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

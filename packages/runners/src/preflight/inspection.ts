/** The state of one preflight check: its access to the host, and what it has found so far. */
import type { AgentContext } from '@holdfast/agent';
import { isBelow, type Mount } from '@holdfast/base';
import { isLongText, readDigest, readText } from './contents.ts';
import type { Launch } from './launch.ts';
import { type FoundPath, HostPaths } from './paths.ts';
import type { PreflightFindings, PreflightRequest } from './request.ts';
import { roundReads } from './round-reads.ts';
import { type Endpoint, type Listener, readListeners } from './sockets.ts';
import { shortDigest } from './summaries.ts';

type Problem = PreflightFindings['problems'][number];

/** `instance` identifies a running server that is to get only one test connection, because it may count them as errors. */
export type OfferedPort = Endpoint & { readonly instance?: number };

export type InspectionHost = {
  readonly run: AgentContext['run'];
  readonly signal: AbortSignal;
  /** The environment of agents. */
  readonly env: Readonly<Record<string, string | undefined>>;
  /** Returns the PIDs of a resource's main processes on this node. */
  readonly processesOf: (resource: string) => readonly number[];
  /** Returns true if the resource is starting, running or stopping on this node now. The request may be older. */
  readonly mayBeRunning: (resource: string) => boolean;
};

const RESPONSE_MS = 4000;
const VISITS_MAX = 1000;

export class Inspection {
  readonly request: PreflightRequest;
  readonly host: InspectionHost;
  readonly paths: HostPaths;
  readonly mounts: readonly Mount[];
  /** The circumstances of the commands that an agent runs. */
  readonly asAgent: Launch;
  readonly problems: Problem[] = [];
  /** What no check can see beforehand. This does not count against readiness. */
  unknown = new Set<string>();
  /** What should have been examined, but could not be. */
  readonly gaps = new Set<string>();
  /** The ports that clients use. */
  readonly offered: OfferedPort[] = [];
  files = new Map<string, PreflightFindings['files'][number]>();
  /** The configuration files, environment files, certificates and keys that have been found. */
  readonly settings = new Set<string>();
  /** The unit files, programs and scripts whose packages hold the service's settings. */
  packaged = new Set<string>();
  /** The directories of settings that the unit names. */
  readonly settingDirectories = new Set<string>();
  /** The digests of the guesses that have passed. */
  readonly confirmed = new Set<string>();
  /** The command lines, scripts and configuration files that have been searched, by name. */
  texts = new Map<string, string>();
  /** The time at which the running instance started. It may have created any newer file. */
  startedAtMs = Infinity;
  main: { readonly program: string; readonly launch: Launch } | undefined;
  /** The paths that the start creates with their parents, the files that it writes, and those whose mode it sets. */
  readonly created = new Set<string>();
  readonly outputs = new Set<string>();
  readonly reowned = new Set<string>();
  /** Whether the start may create directories whose names are not known. */
  createsDirectories = false;
  /** Whether the service cannot use the blocks that a filesystem reserves for root. */
  isUnprivileged = false;
  /** Whether systemd listens on behalf of the service. */
  inheritsSockets = false;
  readonly #listeners: Partial<Record<Listener['protocol'], Promise<readonly Listener[]>>> = {};
  #visited = new Set<string>();
  #trial: Problem[] | undefined;

  constructor(request: PreflightRequest, host: InspectionHost) {
    this.request = request;
    this.host = host;
    this.asAgent = { account: undefined, directory: '/', env: host.env };
    const responds = async (path: string): Promise<boolean> => {
      const options = { timeoutMs: RESPONSE_MS, env: { LC_ALL: 'C' } };
      const { code, stderr } = await host.run(['stat', '-f', path], options);
      return code === 0 || stderr.includes('Permission denied');
    };
    const reads = roundReads(request);
    this.mounts = reads.mounts;
    this.paths = new HostPaths({ ...reads, signal: host.signal, responds });
  }

  problem(code: string, message: string): void {
    (this.#trial ?? this.problems).push({ code, message });
  }

  /** Reports a test that has neither passed nor failed. The other results still count. */
  cannotTell(message: string): void {
    this.gaps.add(message);
  }

  /** Returns the first items, and reports if there are more. `what` is a plural noun. */
  limited<Item>(items: readonly Item[], max: number, what: string): readonly Item[] {
    if (items.length > max) this.cannotTell(`only the first ${max} ${what} are examined`);
    return items.slice(0, max);
  }

  /** Returns the file, or records why it is unavailable. `what` is a noun such as `program`. */
  async find(what: string, path: string): Promise<FoundPath | undefined> {
    const state = await this.paths.look(path);
    if (state.kind === 'found') return state;
    if (state.kind === 'missing' && (this.isCreated(path) || this.isCreated(state.path)))
      this.unknown.add(`${path} may be created by the start`);
    else if (state.kind === 'missing')
      this.problem(`${what}-missing`, `${what} ${path} does not exist`);
    else if (state.kind === 'unknown' && state.hasFailed) this.cannotTell(`${path} ${state.why}`);
    else if (state.kind === 'unknown') this.unknown.add(`${path} ${state.why}`);
    else this.problem('storage-unresponsive', `${path} ${state.why}`);
    return undefined;
  }

  async text(path: string): Promise<string | undefined> {
    const file = await this.paths.look(path);
    if ((await isLongText(file)) === true) this.cannotTell(`${path} is too large to be searched`);
    return readText(file);
  }

  /** Records a file's digest. Files that a start or a boot creates are left out. */
  async record(path: string, mustMatch: boolean, name = path): Promise<void> {
    const file = await this.paths.look(path);
    const digest =
      file.path.startsWith('/run/') || this.isCreated(path) ? undefined : await readDigest(file);
    if (digest !== undefined && this.files.get(name)?.mustMatch !== true)
      this.files.set(name, { name, path, digest, mustMatch });
  }

  /** Adds a path to the resource's list of files, unless the start creates it. */
  listSetting(path: string): void {
    if (!this.isCreated(path)) this.settings.add(path);
  }

  /** Returns true if the start may create the path. */
  isCreated(path: string): boolean {
    return this.outputs.has(path) || [...this.created].some((each) => isBelow(path, each));
  }

  /** Returns false if the key has been seen before, or if the limit on the work has been reached. */
  isFirstVisit(key: string): boolean {
    if (this.#visited.has(key)) return false;
    if (this.#visited.size < VISITS_MAX) this.#visited.add(key);
    else this.cannotTell(`only the first ${VISITS_MAX} paths and commands are examined`);
    return this.#visited.has(key);
  }

  listeners(protocol: Listener['protocol']): Promise<readonly Listener[]> {
    return (this.#listeners[protocol] ??= readListeners(protocol));
  }

  /** Returns the problems that `check` finds, instead of reporting them. Its confirmed guesses are still reported. */
  async trial(check: () => unknown): Promise<readonly Problem[]> {
    const outer = this.#trial;
    const inner: Problem[] = [];
    this.#trial = inner;
    await check();
    this.#trial = outer;
    return inner;
  }

  /** Examines a step that may fail, only to learn what it creates. */
  async tolerate(check: () => Promise<void>): Promise<void> {
    const { length } = this.problems;
    await this.aside(check);
    this.problems.length = length;
  }

  /** Runs a check that other nodes may skip, so it must not affect the digests or the later guesses. */
  async aside(check: () => Promise<void>): Promise<void> {
    const before = {
      files: new Map(this.files),
      texts: new Map(this.texts),
      packaged: new Set(this.packaged),
      main: this.main,
    };
    const visited = new Set(this.#visited);
    await check();
    Object.assign(this, before);
    this.#visited = visited;
  }

  /**
   * Checks something that the resource only seems to need, such as a path in a script. A failure counts only if the
   * same check has passed on the node that runs the resource, and `isTelling` was true there.
   */
  async guess(key: string, check: () => unknown, isTelling = true): Promise<void> {
    const { isActive, learned = [] } = this.request;
    const problems = await this.trial(check);
    const fact = shortDigest(key).slice(0, 6);
    if (problems.length === 0 && isTelling) this.confirmed.add(fact);
    if (!isActive && learned.includes(fact)) this.problems.push(...problems);
  }
}

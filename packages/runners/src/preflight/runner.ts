/**
 * Runs preflight checks with a deadline, and prepares their findings for publication.
 *
 * A check makes one file system call at a time, and no check starts while an overdue one is still blocked. A stalled
 * disk therefore occupies at most one thread of the daemon.
 */
import { resolve } from 'node:path';
import { hostAgentContext, rejectingOwnLimits } from '@holdfast/agent';
import { processHost } from '@holdfast/agent/process';
import {
  errorMessage,
  fail,
  formatAgentName,
  maskSecretsInText,
  milliseconds,
  PREFLIGHT_FAILED,
} from '@holdfast/base';
import type { Operation, OperationResult } from '@holdfast/executor';
import type { GuestRunner } from '@holdfast/guest';
import { runAgentDirectly } from '../direct-run.ts';
import type { Recording } from '../dispatch.ts';
import { type AskAgents, locateAgent } from '../metadata/queries.ts';
import { agentEnvironment } from '../ocf/environment.ts';
import { locatedOcfAgent, runOcfScript } from '../ocf/runner.ts';
import { hideSecrets } from '../ocf/secrets.ts';
import { printableLine } from '../output/printable-text.ts';
import { initScriptCandidates } from '../systemd/init-scripts.ts';
import { withSystemd } from '../systemd/unit-commands.ts';
import { isDoneWithin } from '../time-limit.ts';
import { FirewallTests } from './firewall.ts';
import { guestRunner } from './guests.ts';
import { Inspection, type InspectionHost } from './inspection.ts';
import { type Instance, observeInstance } from './instance.ts';
import { checkLearned, describeInstance } from './learned.ts';
import { checkNeed } from './needs.ts';
import { examineOcfResource } from './ocf.ts';
import { otherResources, providedPath } from './provided.ts';
import type { PreflightFindings, PreflightRequest } from './request.ts';
import { examineCheck, examineSettings } from './settings.ts';
import { localFileTest, recordSharedFile } from './trees.ts';
import { examineUnit } from './units.ts';
import { listServiceFiles } from './file-list.ts';

type Examined = Pick<PreflightFindings, 'learned' | 'listed'>;

const AGENT_MS = milliseconds(10_000);
const DEADLINE_MS = 15_000;
const MESSAGE_MAX = 300;
const FACTS_MAX = 1000;
const MESSAGES_MAX = 12;

export class PreflightRunner {
  readonly firewall = new FirewallTests();
  readonly #tools: Recording;
  readonly #ask: AskAgents;
  readonly #instances = new Map<string, Instance>();
  /** The last call of each resource's agent, while it has not finished. */
  readonly #agentCalls = new Map<string, Promise<unknown>>();
  readonly #running = new Map<Inspection, AbortController>();

  constructor(tools: Recording, ask: AskAgents) {
    // Without a facility or a file, `ocf_log` writes only to stderr.
    const quiet = { HA_LOGFACILITY: '', HA_LOGFILE: '', HA_DEBUGLOG: '' };
    this.#tools = { ...tools, hostEnvironment: { ...tools.hostEnvironment, ...quiet } };
    this.#ask = ask;
  }

  /** Rejects if there is no result. */
  readonly run = async (request: PreflightRequest): Promise<PreflightFindings> => {
    for (const { host, paths } of this.#running.keys())
      if (host.signal.aborted)
        throw new Error(`an earlier check is still blocked near ${paths.latest}`);
    const controller = new AbortController();
    const inspection = new Inspection(request, this.#host(controller.signal));
    this.#running.set(inspection, controller);
    let result: Examined = {};
    let failure: string | undefined;
    const work = this.#examine(inspection)
      .then((examined) => (result = examined))
      .catch((cause: unknown) => (failure ??= errorMessage(cause)))
      .finally(() => this.#running.delete(inspection));
    if (!(await isDoneWithin(work, DEADLINE_MS))) {
      failure = `the check did not finish within ${DEADLINE_MS / 1000} s`;
      controller.abort();
    }
    const clean = await this.#cleaner(request.op);
    if (failure !== undefined) throw new Error(clean(failure));
    const { learned: facts = [], ...list } = result;
    const learned = inspection.limited(
      facts.filter((fact) => !fact.includes(' ') || clean(fact) === fact),
      FACTS_MAX,
      'needs of the running instance',
    );
    return { ...findingsOf(inspection, clean), ...list, ...(learned.length > 0 && { learned }) };
  };

  /** Runs a command that examines the host, with a timeout. */
  readonly queryHost: GuestRunner = (words) =>
    guestRunner(this.#host(new AbortController().signal).run)(words).catch((cause: unknown) =>
      fail(errorMessage(cause)),
    );

  /** The check of a running resource may be reading a volume, which would make its unmount fail. */
  giveWayTo(op: Operation): void {
    if (op.task !== 'stop' || providedPath(op) === undefined) return;
    for (const [{ request }, controller] of this.#running)
      if (request.isActive) controller.abort(new Error(`${op.resource} was being stopped`));
  }

  close(): void {
    for (const controller of this.#running.values()) controller.abort();
  }

  #host(signal: AbortSignal): InspectionHost {
    const { stateFolder, watches } = this.#tools;
    const env = agentEnvironment(this.#tools);
    const { run } = hostAgentContext(processHost, {
      env,
      stateFolder,
      signal,
      log: () => undefined,
    });
    return {
      run: rejectingOwnLimits(run),
      signal,
      env,
      processesOf: (id) => watches.processesOf(id),
      mayBeRunning: (id) => watches.mayBeRunning(id),
    };
  }

  async #examine(inspection: Inspection): Promise<Examined> {
    const { request, paths } = inspection;
    const { op } = request;
    await this.#tools.secrets.loadWith(
      locateAgent(this.#tools, op.agent),
      op.resource,
      op.parameters,
    );
    for (const other of otherResources(request)) {
      const path = providedPath(other);
      if (path !== undefined) await paths.exclude(path, `is provided by ${other.resource}`);
    }
    const instance = await observeInstance(inspection, this.#instances.get(op.resource));
    inspection.startedAtMs = instance?.startedAtMs ?? 0;
    await (op.agent.class === 'ocf'
      ? this.#examineOcf(inspection, op)
      : this.#examineService(inspection, op));
    if (!request.isActive && !request.listsFiles)
      await checkLearned(inspection, request.learned ?? []);
    await examineCheck(inspection);
    await examineSettings(inspection);
    if (request.listsFiles) return { listed: await listServiceFiles(inspection) };
    for (const path of request.sharedFiles) await recordSharedFile(inspection, path);
    inspection.host.signal.throwIfAborted();
    const learned = await this.#learn(inspection, instance);
    await this.firewall.run(inspection);
    return { learned };
  }

  /** Returns the facts for the other nodes. */
  async #learn(inspection: Inspection, instance: Instance | undefined): Promise<readonly string[]> {
    const { op, resources, isActive } = inspection.request;
    const active = new Set<string>(
      resources.filter((each) => each.isActive).map(({ op }) => op.resource),
    );
    for (const id of this.#instances.keys()) if (!active.has(id)) this.#instances.delete(id);
    if (instance === undefined) return isActive ? [...inspection.confirmed] : [];
    this.#instances.set(op.resource, instance);
    const facts = await describeInstance(inspection, instance);
    for (const guess of inspection.confirmed) instance.confirmed.add(guess);
    return [...facts, ...instance.confirmed];
  }

  async #examineService(inspection: Inspection, { agent }: Operation): Promise<void> {
    const { units, programs, root } = this.#tools;
    const unit = units.unitOf(agent);
    if (unit !== undefined) {
      await withSystemd(this.#tools, (work) => work.finishReloads());
      const all = inspection.request.resources.flatMap(({ op, isActive }) => {
        const name = units.unitOf(op.agent);
        return name === undefined ? [] : { name, isActive };
      });
      return examineUnit(inspection, unit, all);
    }
    const script = programs.lastPath(initScriptCandidates(root, agent.type));
    await checkNeed(inspection, {
      kind: 'program',
      command: [script ?? resolve('/etc/init.d', agent.type)],
    });
  }

  async #examineOcf(inspection: Inspection, op: Operation): Promise<void> {
    const actions = await this.#tools.reloads.actionsOf(op.agent);
    if (actions === undefined) throw new Error("the agent's metadata is not available");
    const found = locatedOcfAgent(this.#tools, op.agent);
    const untraced = Object.entries(op.parameters).filter(([name]) => name !== 'trace_ra');
    const parameters = { ...Object.fromEntries(untraced), CRM_meta_timeout: `${AGENT_MS}` };
    await examineOcfResource(inspection, {
      actions,
      path: found.kind === 'found' ? found.path : undefined,
      call: async (task) => {
        const result = await this.#inTurn(op.resource, () => {
          inspection.host.signal.throwIfAborted();
          return this.#runAgent({ ...op, task, parameters, timeoutMs: AGENT_MS });
        });
        if (result.status !== 'done') throw new Error(result.reason);
        return result;
      },
    });
  }

  /** A list of files may be requested during a check, and a plugin refuses a second preflight action for a resource. */
  async #inTurn<Value>(resource: string, act: () => Promise<Value>): Promise<Value> {
    const call = (this.#agentCalls.get(resource) ?? Promise.resolve()).then(act, act);
    this.#agentCalls.set(resource, call);
    try {
      return await call;
    } finally {
      if (this.#agentCalls.get(resource) === call) this.#agentCalls.delete(resource);
    }
  }

  #runAgent(op: Operation): Promise<OperationResult> {
    return this.#ask(formatAgentName(op.agent), op.task, (mark) =>
      runAgentDirectly(op.timeoutMs, (onEnd) =>
        runOcfScript({ ...this.#tools, keepsOutput: true }, op, mark, onEnd),
      ),
    );
  }

  async #cleaner(op: Operation): Promise<(text: string) => string> {
    const names = await this.#tools.reloads.privateNames(op, false);
    const secrets = this.#tools.secrets.resolve(op.resource, op.parameters);
    return (text) =>
      printableLine(maskSecretsInText(hideSecrets(text, secrets, names), names), MESSAGE_MAX);
  }
}

function findingsOf(inspection: Inspection, clean: (text: string) => string): PreflightFindings {
  const problems = new Map(inspection.problems.map(({ code, message }) => [clean(message), code]));
  return {
    problems: [
      // An accepted code must not crowd out another one.
      ...[...problems]
        .map(([message, code]) => ({ code, message }))
        .filter(
          ({ code }, index, all) =>
            index < MESSAGES_MAX || all.findIndex((each) => each.code === code) === index,
        ),
      ...[...inspection.gaps]
        .slice(0, MESSAGES_MAX)
        .map((text) => ({ code: PREFLIGHT_FAILED, message: clean(text), isPartial: true })),
    ],
    unknown: [...inspection.unknown].slice(0, MESSAGES_MAX).map(clean),
    files: [...inspection.files.values()].map((file) => ({
      ...file,
      name: clean(file.name),
      path: clean(file.path),
      mustMatch: file.mustMatch && !localFileTest(inspection)(file.path),
    })),
  };
}

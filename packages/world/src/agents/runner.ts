/** Runs resource agents on behalf of one daemon. */
import { type CallId, epochMs, milliseconds, OCF } from '@holdfast/base';
import type { Operation } from '@holdfast/executor';
import { isSbdFenceDevice } from '@holdfast/fencing';
import { between } from '../core/random.ts';
import type { FenceDevices } from '../hardware/devices.ts';
import type { Daemon } from '../host/daemon.ts';
import type { SbdFenceAgent } from '../sbd/fence-agent.ts';
import type { AgentFaults } from './faults.ts';
import type { AgentModel, AgentPrinted, AgentRun } from './model.ts';
import type { AgentProcess, AgentProcesses } from './processes.ts';
import type { Services } from './services.ts';

export type RunnerParts = Pick<AgentRun, 'servicesOf'> & {
  readonly services: Services;
  readonly processes: AgentProcesses;
  readonly faults: AgentFaults;
  readonly devices: FenceDevices;
  readonly sbdAgent: SbdFenceAgent;
  readonly modelOf: (op: Operation) => AgentModel;
};

export class AgentRunner {
  readonly #daemon: Daemon;
  readonly #parts: RunnerParts;
  readonly #running = new Map<CallId, AgentProcess>();
  /** The fence device resources that are started. Only this daemon knows about them. */
  readonly #devices = new Set<string>();

  constructor(daemon: Daemon, parts: RunnerParts) {
    this.#daemon = daemon;
    this.#parts = parts;
  }

  run(call: CallId, op: Operation): void {
    const { machine } = this.#daemon;
    const { processes, services, faults, modelOf, servicesOf } = this.#parts;
    const process = processes.begin(op, machine.wallMs(), machine.now());
    const isDevice = op.agent.class === 'stonith';
    const fault = isDevice ? undefined : faults.take(machine.name, op);
    this.#running.set(call, process);
    if (op.intervalMs === 0) machine.log(`runs ${describe(op)}`);
    if (fault === 'hangs') machine.log(`${describe(op)} hangs`);
    machine.context.emit('operation-started', { node: machine.name, op });
    (isDevice ? this.#deviceModel : modelOf(op))({
      ...{ op, machine, services, fault, servicesOf },
      isAlive: () => process.isAlive,
      after: (waitMs, run) => {
        machine.later(waitMs, () => {
          if (process.isAlive) run();
        });
      },
      exit: (rc, printed) => {
        process.isAlive = false;
        if (this.#daemon.isAlive) this.#end(call, process, rc, printed);
      },
      reportTimeout: (timeoutMs) => {
        this.#daemon.input({ kind: 'own-timeout', call, timeoutMs });
      },
      setPromotionScore: (score) => {
        this.#setAttribute(`master-${op.resource}`, score?.toString());
      },
    });
  }

  kill(call: CallId): void {
    const process = this.#running.get(call);
    if (process?.isAlive !== true) return;
    process.isAlive = false;
    this.#daemon.later(between(this.#daemon.machine.random, 1, 20), () => {
      this.#end(call, process, undefined);
    });
  }

  /** Handles the end of a run. `code` is undefined if the agent was killed. */
  #end(
    call: CallId,
    process: AgentProcess,
    code: number | undefined,
    printed?: AgentPrinted,
  ): void {
    const { machine } = this.#daemon;
    const { op, startedAt } = process;
    const rc = code ?? OCF.error;
    this.#running.delete(call);
    this.#parts.processes.record(process, code);
    machine.context.emit('operation-ended', { node: machine.name, op, rc });
    if (rc === OCF.error)
      machine.log(`${describe(op)} ${code === undefined ? 'is killed' : 'fails'}`);
    const result = {
      ...({ rc, status: 'done', output: '', startedAt: epochMs(startedAt) } as const),
      reason: rc === OCF.error ? 'the simulated agent failed' : '',
      execMs: milliseconds(machine.now() - process.since),
      ...printed,
    };
    this.#daemon.input({ kind: 'exited', call, result });
  }

  #setAttribute(name: string, value: string | undefined): void {
    const { machine, node } = this.#daemon;
    const self = node.controller.config.names.get(machine.id) ?? machine.name;
    if (node.controller.replica.nodes.get(self)?.transientAttributes[name] === value) return;
    const update = {
      kind: 'set',
      name: { exact: name },
      node: self,
      value: value ?? null,
    } as const;
    this.#daemon.requestForAgent({ kind: 'update-attributes', update });
  }

  readonly #deviceModel: AgentModel = (run) => {
    const { op, machine } = run;
    run.after(between(machine.random, 5, 60), () => {
      const isUsable = isSbdFenceDevice({ agent: op.agent.type })
        ? this.#parts.sbdAgent.isUsable(this.#daemon, op.parameters)
        : this.#parts.devices.isUsable(machine.name, op.resource);
      if (op.task === 'start' && isUsable) this.#devices.add(op.resource);
      if (op.task === 'stop') this.#devices.delete(op.resource);
      if (op.task === 'monitor' && !this.#devices.has(op.resource)) run.exit(OCF.notRunning);
      else run.exit(isUsable || op.task === 'stop' ? OCF.ok : OCF.error);
    });
  };
}

function describe({ resource, task, intervalMs }: Operation): string {
  return `${resource} ${task}${intervalMs > 0 ? ` every ${intervalMs} ms` : ''}`;
}

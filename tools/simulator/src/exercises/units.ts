/** Simulates systemd units that exit, fail to start or are stopped by hand. The real code decides on their treatment. */
import { OCF } from '@holdfast/base';
import { UNIT_SUSPENSION } from '@holdfast/executor';
import { deadUnitTreatment } from '@holdfast/recovery';
import { type AgentModel, type AgentRun, type Host, StatusReader } from '@holdfast/world';
import type { Bench } from './bench.ts';

/** The time for which the runner remembers that it has restarted a unit alone. */
const WARNING_MS = 120_000;
const EXITED = { code: 'unit-exited', message: 'the unit has exited', harmless: true };
const SUSPENDED = { code: UNIT_SUSPENSION.checked, message: 'the unit was stopped by hand' };

export class Unit {
  /** The host on which the unit cannot start. */
  brokenOn: Host | undefined;
  /** The host on which the unit has been stopped by hand. */
  #suspendedOn: Host | undefined;
  readonly #bench: Bench;
  readonly #id: string;
  readonly #exitedAt = new Map<Host, number>();

  /** `checked` is the resource whose check covers the unit. */
  constructor(bench: Bench, id: string, checked: string) {
    this.#bench = bench;
    this.#id = id;
    const ordinary = bench.world.agentModels.get(id) as AgentModel;
    bench.world.agentModels.set(id, (run) => {
      if (this.#findsDead(run))
        run.after(20, () => {
          this.#onDead(run, checked);
        });
      else ordinary(run);
    });
  }

  stopByHand(host: Host): void {
    this.#suspendedOn = host;
    host.services.deactivate(this.#id);
  }

  startByHand(): void {
    this.#suspendedOn?.services.activate(this.#id, true);
    this.#suspendedOn = undefined;
  }

  #isBroken({ machine }: AgentRun): boolean {
    return this.#bench.isRunning() && this.brokenOn?.name === machine.name;
  }

  #findsDead(run: AgentRun): boolean {
    const { op, services } = run;
    if (op.task === 'start') return this.#isBroken(run);
    return op.task === 'monitor' && op.intervalMs > 0 && services.get(this.#id) === undefined;
  }

  #onDead(run: AgentRun, checked: string): void {
    const { world } = this.#bench;
    const host = world.host(run.machine.name);
    const isStart = run.op.task === 'start';
    if (this.#bench.isRunning() && this.#suspendedOn === host)
      run.exit(OCF.ok, { warnings: [SUSPENDED] });
    else if (this.#mayRestartAlone(run, host, checked)) {
      host.log(`${this.#id} is restarted alone`);
      this.#exitedAt.set(host, world.now());
      if (!this.#isBroken(run)) host.services.activate(this.#id, true);
      run.exit(OCF.ok, { warnings: [EXITED] });
    } else run.exit(isStart ? OCF.error : OCF.notRunning);
  }

  #mayRestartAlone({ op }: AgentRun, host: Host, checked: string): boolean {
    const { world } = this.#bench;
    const { daemon, name: node, services } = host;
    const reading = daemon && new StatusReader(daemon).read();
    if (daemon === undefined || reading === undefined) return false;
    const { controller, executor } = daemon.node;
    if (controller.local.running.get(op.userData)?.targetRc !== OCF.ok) return false;
    const isKnown = world.now() - (this.#exitedAt.get(host) ?? -Infinity) < WARNING_MS;
    const { kind } = deadUnitTreatment({ ...reading, executor }, op, isKnown, host.now());
    if (kind !== 'check') return kind === 'restart-alone';
    const answer = world.checkFaults.answer(
      { node, resource: checked },
      services.uptimeMs(checked),
    );
    return answer?.result === 'passed';
  }
}

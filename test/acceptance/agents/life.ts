/** The lifecycle that is tested for every agent: start, failure, recovery, move and power loss. */
import { eventually } from '@holdfast/base/test/eventually.js';
import {
  MACHINE_WAIT,
  type MachineName,
  type Machines,
  otherMachine,
} from '@holdfast/harness/machines.js';

export type Service = {
  readonly id: string;
  /** Input for `crm configure`. */
  readonly lines: string;
  /**
   * Checks the service directly instead of querying the cluster. Returns `true` if it works, or else `false` or a
   * description of the problem.
   */
  readonly works: (on: MachineName) => Promise<boolean | string>;
  /** Causes a realistic failure of the service. */
  readonly breakIt: (on: MachineName) => Promise<unknown>;
};

type Place = { readonly on: readonly string[]; readonly promoted: readonly string[] };

/**
 * Returns where the cluster reports a resource as running and promoted. The query runs on `from` because the other
 * machine may be down.
 */
export async function placeOf(machines: Machines, id: string, from: MachineName): Promise<Place> {
  const { said } = await machines.run(from, `crm_resource --locate --resource ${id}`);
  const found = [...said.matchAll(/is running on: (\S+)( Promoted)?/g)];
  const names = (those: typeof found): readonly string[] => those.map(([, name = '']) => name);
  return { on: names(found), promoted: names(found.filter(([, , promoted]) => promoted)) };
}

/** Returns the machine that runs the resource. Throws unless there is exactly one. */
export async function homeOf(machines: Machines, id: string): Promise<MachineName> {
  const { on } = await placeOf(machines, id, 'haone');
  const [name] = on;
  if (on.length === 1 && (name === 'haone' || name === 'hatwo')) return name;
  throw new Error(`${id} runs on ${on.join(' and ') || 'no machine'}`);
}

export async function failCount(machines: Machines, id: string, on: MachineName): Promise<number> {
  const said = await machines.must(on, `crm_failcount --query --resource ${id} --node ${on}`);
  const [, count = '0'] = /value=(\w+)/.exec(said) ?? [];
  return count === 'INFINITY' ? Infinity : Number(count);
}

async function worksOnlyOn({ works, id }: Service, on: MachineName, when: string): Promise<void> {
  await eventually(`${id} works on ${on} ${when}`, () => works(on), MACHINE_WAIT);
  if ((await works(otherMachine(on))) === true)
    throw new Error(`${id} works on both machines ${when}`);
}

export async function liveThrough(machines: Machines, service: Service): Promise<void> {
  const { id } = service;
  await machines.configure(service.lines);
  await machines.settled();
  const first = await homeOf(machines, id);
  await worksOnlyOn(service, first, 'after its start');

  await failAndRecover(machines, service, first);

  const second = otherMachine(first);
  await machines.must(first, `crm resource move ${id} ${second}`);
  await worksOnlyOn(service, second, 'after a move');
  await machines.must(first, `crm resource clear ${id}`);
  await machines.settled();
  await worksOnlyOn(service, second, 'after the move was cleared');

  await machines.cutPower(second);
  await eventually(
    `${id} works on ${first} after a power cut`,
    () => service.works(first),
    MACHINE_WAIT,
  );
  await machines.settled();
  await worksOnlyOn(service, first, 'when the other machine is back');
}

/**
 * Breaks the service, then checks that the failure is counted, that the service recovers on the same machine, and
 * that a cleanup resets the fail count.
 */
export async function failAndRecover(
  machines: Machines,
  service: Service,
  on: MachineName,
): Promise<void> {
  const { id } = service;
  await service.breakIt(on);
  await eventually(
    `the failure of ${id} is counted`,
    async () => {
      return (await failCount(machines, id, on)) === 1;
    },
    MACHINE_WAIT,
  );
  await machines.settled();
  await worksOnlyOn(service, on, 'after a failure');
  await machines.must(on, `crm resource cleanup ${id}`);
  const left = await failCount(machines, id, on);
  if (left !== 0) throw new Error(`${id} has ${left} failures after a cleanup`);
}

/** Recovers and moves a service while the job of its timer is running. */
import { newXmlElement, type XmlElement } from '@holdfast/cib';
import { between, type Host, pick } from '@holdfast/world';
import { nvSet } from '../cluster/cib.ts';
import { colocationElement } from '../cluster/constraint-forms.ts';
import { type Bench, REACTION_MS } from './bench.ts';
import { A, B as TIMER, C, FREE as FILES, prefer, put, service } from './elements.ts';

const GROUP = 'x-group';
const TIMER_AGENT = { class: 'systemd', type: 'job.timer' };
const FILESYSTEM_AGENT = { class: 'ocf', provider: 'heartbeat', type: 'Filesystem' };

type Job = { endsAt: number; wasInterrupted: boolean };

type Site = {
  readonly bench: Bench;
  readonly job: Job;
  readonly first: Host;
  readonly hasFilesystem: boolean;
};

const CASES = { restartInPlace, recoveryElsewhere, plannedMove };

export function timerJobs(bench: Bench): void {
  const { world, random } = bench;
  const [name, play] = pick(random, Object.entries(CASES));
  const hasFilesystem = random.chance(1, 3);
  const job = { endsAt: 0, wasInterrupted: false };
  modelJob(bench, job);
  bench.always('operation-started', ({ node, op: { resource, task } }) => {
    const { services } = world.host(node);
    if (resource === FILES && task === 'stop' && services.get(FILES) !== undefined)
      bench.expect(services.get(TIMER) === undefined, 'the job ends before the unmount', 'order');
  });
  const elements = design(bench, hasFilesystem, play === recoveryElsewhere);
  bench.configure('add a service with a timer', ...elements.map(put));
  world.log('world', `the case is ${name}${hasFilesystem ? ', with a filesystem' : ''}`);
  job.endsAt = world.now() + between(random, 3 * REACTION_MS, 6 * REACTION_MS);
  play({ bench, job, hasFilesystem, first: bench.owner(A) as Host });
  bench.settle();
  bench.expect(bench.owner(TIMER) === bench.owner(A), 'the timer runs with its service');
  job.endsAt = 0;
}

/** The timer is the last member of the group, or precedes another program, or follows the group from outside. */
function design({ random }: Bench, hasFilesystem: boolean, moves: boolean): readonly XmlElement[] {
  const timer = service(TIMER, { agent: TIMER_AGENT });
  const members = pick(random, [[timer], [timer, service(C)], []]);
  const group = newXmlElement('group', { id: GROUP }, [
    ...nvSet('meta_attributes', `${GROUP}-meta`, { 'migration-threshold': moves ? '1' : '9' }),
    ...(hasFilesystem ? [service(FILES, { agent: FILESYSTEM_AGENT })] : []),
    service(A),
    ...members,
  ]);
  if (members.length > 0) return [group];
  const order = newXmlElement('rsc_order', { id: 'x-after', first: GROUP, then: TIMER });
  return [group, timer, order, colocationElement('x-with', { first: GROUP, then: TIMER })];
}

/** Like the daemon's, the stop of the timer waits for the job unless the scheduler has limited its grace. */
function modelJob(bench: Bench, job: Job): void {
  const { world } = bench;
  const quick = world.agentModels.get(TIMER);
  world.agentModels.set(TIMER, (run) => {
    const isEnding = bench.isRunning() && run.op.task === 'stop';
    const leftMs = isEnding ? Math.max(0, job.endsAt - world.now()) : 0;
    const isBrief = run.op.parameters['CRM_meta_stop_grace'] !== undefined;
    job.wasInterrupted ||= isBrief && leftMs > 0;
    run.after(isBrief ? 0 : leftMs, () => quick?.(run));
  });
}

function restartInPlace({ bench, job, first }: Site): void {
  first.services.crash(A);
  bench.expectOn(A, first, 2 * REACTION_MS);
  bench.expect(!job.wasInterrupted, 'the job keeps running');
}

function recoveryElsewhere({ bench, job, first, hasFilesystem }: Site): void {
  const waitMs = hasFilesystem ? job.endsAt - bench.world.now() : 0;
  first.services.crash(A);
  bench.expectElsewhere(A, first, waitMs + 2 * REACTION_MS);
  bench.expect(job.wasInterrupted !== hasFilesystem, 'only an unmount waits for the job');
}

function plannedMove({ bench, job, first }: Site): void {
  const target = pick(bench.random, bench.except(first));
  bench.commit(`move the service to ${target.name}`, [prefer(GROUP, target)]);
  const waitMs = job.endsAt - bench.world.now();
  bench.throughout('the service runs during the job', () => bench.owner(A) === first, waitMs);
  bench.expectOn(A, target, 2 * REACTION_MS);
  bench.expect(!job.wasInterrupted, 'the job finishes');
}

/** Resource agent for a disk that DRBD replicates between nodes and that is used on one node at a time. */
import {
  defineAgent,
  failed,
  notRunning,
  OCF,
  type Outcome,
  success,
  withWarnings,
} from '@holdfast/agent';
import { type DrbdResource, readDrbdResources } from '@holdfast/drbd';
import { monitorCopy, rateCopy, startCopy, stopCopy } from './copy.ts';
import { guardForeignVolume } from './foreign-volume.ts';
import { guardResource, planGuard } from './guard.ts';
import { prepareHandover } from './handover.ts';
import { withHostWarnings } from './host-warnings.ts';
import { keepKnownResource, readKnownResource } from './known-resource.ts';
import { VOLUME_PARAMETERS, type VolumeContext } from './parameters.ts';
import { demoteCopy, promoteCopy } from './role.ts';
import { withDeadline } from './wait.ts';
import { describeRisks, unguardedWarning } from './warnings.ts';

type Act = (context: VolumeContext, resource: DrbdResource) => Promise<Outcome> | Outcome;

export const agent = defineAgent({
  name: 'volume',
  provider: 'holdfast',
  version: '1.0.0',
  shortdesc: 'Disk replicated by DRBD',
  longdesc:
    'Brings up a DRBD 8.4 or 9 resource on each node and promotes the copy with the newest data. Configure it as a clone with promotable=true and notify=true. Colocate the resources that use the disk with the promoted instance, and order them after the promotion. A copy that is outdated, inconsistent or in a split brain is not promoted, except that resume-policy=always accepts the loss of writes. Use crm volume status to find such copies and crm volume resolve to resolve a split brain.',
  parameters: VOLUME_PARAMETERS,
  actions: {
    start: {
      timeout: '60s',
      run: (context) => withResource(withDeadline(context), guardAndStart),
    },
    stop: {
      timeout: '100s',
      ignoresInvalidParameters: true,
      // A resource without a valid name was never started.
      run: (context) =>
        isAll(context) || context.parameters.drbd_resource === ''
          ? success
          : withKnownResource(withDeadline(context), stopCopy),
    },
    promote: { timeout: '90s', run: (context) => withResource(context, promoteCopy) },
    demote: { timeout: '90s', run: (context) => withCachedResource(context, demoteCopy) },
    notify: { timeout: '20s', run: notify },
    monitor: {
      timeout: '20s',
      interval: '10s',
      role: 'Promoted',
      operations: [{ interval: '11s', role: 'Unpromoted' }],
      run: (context) => withKnownResource(withDeadline(context), withHostWarnings(guardAndMonitor)),
    },
    // Each monitor reads the reloadable parameters again.
    'reload-agent': { timeout: '20s', run: () => success },
    'validate-all': { timeout: '5s', run: (context) => withResource(context, validate) },
  },
});

async function notify(context: VolumeContext): Promise<Outcome> {
  const { notification, parameters } = context;
  if (context.meta['guard'] !== undefined) return guardForeignVolume(context);
  // The other copies have changed, so this copy's promotion score may change too.
  if (notification?.type === 'post') return withCachedResource(context, rateCopy);
  if (notification?.operation !== 'promote' || !parameters.allow_migration) return success;
  return withCachedResource(context, (...args) => prepareHandover(...args).then(() => success));
}

/** Returns whether the resource name is `all`, which DRBD commands interpret as every resource on the host. */
function isAll({ parameters }: VolumeContext): boolean {
  return parameters.drbd_resource === 'all';
}

async function withResource(context: VolumeContext, act: Act): Promise<Outcome> {
  if (isAll(context)) {
    const reason =
      'drbd_resource=all would control every DRBD resource on the host; specify a single resource';
    return context.isProbe ? notRunning(reason) : failed(reason, OCF.notConfigured);
  }
  const name = context.parameters.drbd_resource;
  const found = await readDrbdResources(context, name);
  if (!found.ok) return failed(found.fault, OCF.notInstalled);
  const [resource] = found.value;
  if (resource === undefined)
    return failed(`drbd.conf does not configure ${name} for this node`, OCF.notInstalled);
  // A replication link can lose its address at the moment the peer fails, and this must not block the failover.
  const { commonFault } = resource;
  const known = commonFault === undefined ? undefined : await readKnownResource(context);
  const isUnchanged = known?.definition !== undefined && known.definition === resource.definition;
  if (isUnchanged && known.commonFault === undefined) return act(context, known);
  await keepKnownResource(context, resource);
  return act(context, resource);
}

/**
 * Runs `act` on a resource that may be running. If drbd.conf cannot be read, the kernel is queried by resource name.
 */
async function withKnownResource(context: VolumeContext, act: Act): Promise<Outcome> {
  const configured = await withResource(context, act);
  if (configured.code !== OCF.notInstalled) return configured;
  const known = await readKnownResource(context);
  const name = context.parameters.drbd_resource;
  const outcome = await act(
    context,
    known ?? { name, hosts: [], host: '', volumes: [], isGuarded: false },
  );
  if (known === undefined && outcome.code === OCF.notRunning) return configured;
  const message = `the next start or promotion will fail: ${configured.reason}`;
  return withWarnings(outcome, [{ code: 'configuration-unreadable', message }]);
}

/**
 * Runs `act` with the configuration that the last start, promotion or monitor has read. Reading drbd.conf takes four
 * commands, and the service is down while a move demotes and notifies.
 */
async function withCachedResource(context: VolumeContext, act: Act): Promise<Outcome> {
  const known = await readKnownResource(context);
  return known === undefined ? withKnownResource(context, act) : act(context, known);
}

async function guardAndStart(context: VolumeContext, found: DrbdResource): Promise<Outcome> {
  const guarded = await guardResource(context, found);
  const resource = guarded.ok ? guarded.value : found;
  if (resource.isGuarded || context.parameters.allow_data_loss) return startCopy(context, resource);
  // A file that cannot be changed is a problem of this node only.
  return guarded.ok
    ? failed(describeRisks(resource), OCF.notConfigured)
    : failed(guarded.fault, OCF.notInstalled);
}

/** A probe changes nothing, because it also runs in maintenance mode. */
async function guardAndMonitor(context: VolumeContext, resource: DrbdResource): Promise<Outcome> {
  if (context.isProbe) return monitorCopy(context, resource);
  const guarded = await guardResource(context, resource);
  if (guarded.ok) return monitorCopy(context, guarded.value);
  const outcome = await monitorCopy(context, resource);
  const warnings = outcome.warnings?.map((each) =>
    each.code === 'unsafe-configuration'
      ? unguardedWarning(guarded.fault, 'fail over or restart')
      : each,
  );
  return { ...outcome, ...(warnings && { warnings }) };
}

async function validate(context: VolumeContext, resource: DrbdResource): Promise<Outcome> {
  if (resource.isGuarded || context.parameters.allow_data_loss) return success;
  // The start adds the missing settings, which leaves only the risks that the administrator has chosen.
  const plan = await planGuard(context, resource);
  const isCurable = plan.ok && plan.value !== undefined && resource.safety?.gaps?.isOnlyRisk;
  return isCurable === true ? success : failed(describeRisks(resource), OCF.notConfigured);
}

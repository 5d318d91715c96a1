/** The recipe `crm setup service`: inspects both nodes and passes the findings to the planners. */
import { fail, isBelow, listOf, ok, type Result } from '@holdfast/base';
import { checkFloatingAddresses, findKeepalivedWarnings } from '../common/address.ts';
import { onBothNodes, startingWith } from '../../change/nodes.ts';
import type { PlanningContext, RecipePlan } from '../common/plan.ts';
import { findCompanion, planBeside } from './companion.ts';
import { planComposeApplication } from '../compose/plan.ts';
import { planData } from '../volume/data/plan.ts';
import { diskPairOf, inspectDevice } from '../volume/device.ts';
import { volumeBytes } from '../volume/disk-plan.ts';
import { layoutOf } from '../volume/directories.ts';
import { checkMountPoints } from '../volume/mount-point.ts';
import { planService, withoutStorage } from './plan.ts';
import { planProgramApplication } from '../units/plan.ts';
import { withHostsPrepared } from './hot-standby/hosts.ts';
import { isHotStandby, withLocalCheck } from './hot-standby/rules.ts';
import type { ServiceAnswers } from './questions.ts';
import { hasDisk } from '../volume/answers.ts';
import { emptyContent, planVolume, type VolumeContent, type VolumeFacts } from '../volume/plan.ts';
import type { Planned, Application } from '../common/application.ts';

type ServiceContext = PlanningContext<ServiceAnswers>;

export async function inspectAndPlan(context: ServiceContext): Planned<RecipePlan> {
  if (!isHotStandby(context.answers))
    return withAddressChecked(context, await planByStorage(context));
  const local = { ...context, answers: withLocalCheck(context.answers) };
  return withAddressChecked(local, await withHostsPrepared(local, await planByStorage(local)));
}

/** Plans a service on a new volume for another recipe. The mount point must be empty, and stays writable. */
export async function planOnEmptyVolume(context: ServiceContext): Planned<RecipePlan> {
  const volume = await inspectVolume(context, { allowsFiles: false });
  if (!volume.ok) return fail([volume.fault]);
  const application = await planApplication(
    { ...context, given: undefined },
    volume.value.directory,
  );
  const storage = planVolume(
    volume.value,
    application.ok ? ok(emptyContent(application.value)) : fail([]),
  );
  return withAddressChecked(context, planService({ ...context, application, storage }));
}

async function withAddressChecked(
  { nodes, answers: { address } }: ServiceContext,
  plan: Result<RecipePlan, readonly string[]>,
): Planned<RecipePlan> {
  if (address === undefined) return plan;
  const errors = await checkFloatingAddresses(nodes, address);
  if (!plan.ok) return fail([...plan.fault, ...errors]);
  if (errors.length > 0) return fail(errors);
  const warnings = [
    ...plan.value.warnings,
    ...(await findKeepalivedWarnings(nodes, listOf(address))),
  ];
  return ok({ ...plan.value, warnings });
}

async function planByStorage(context: ServiceContext): Planned<RecipePlan> {
  if (context.answers.with !== undefined) return planWithCompanion(context);
  if (hasDisk(context.answers)) return planOnVolume(context);
  const application = await planApplication(context, undefined);
  const storage = application.ok ? ok(withoutStorage(application.value)) : fail([]);
  return planService({ ...context, application, storage });
}

function planApplication(
  context: ServiceContext,
  directory: string | undefined,
  sharedDirectory?: string,
): Planned<Application> {
  const { name, compose } = context.answers;
  const plan = compose === undefined ? planProgramApplication : planComposeApplication;
  return plan({ ...context, name, directory, sharedDirectory });
}

async function planWithCompanion(context: ServiceContext): Planned<RecipePlan> {
  const companion = findCompanion(context);
  if (!companion.ok) return fail([companion.fault]);
  const { directory, mountPoints } = companion.value;
  const shared = mountPoints.find((each) => isBelow(each, directory ?? ''));
  const application = await planApplication(context, directory, shared);
  const storage = application.ok
    ? await planBeside(context, companion.value, application.value)
    : fail([]);
  return planService({ ...context, application, storage });
}

async function planOnVolume(context: ServiceContext): Planned<RecipePlan> {
  const volume = await inspectVolume(context, { allowsFiles: true });
  if (!volume.ok) return fail([volume.fault]);
  const application = await planApplication(
    context,
    volume.value.bound[0] ?? volume.value.directory,
  );
  const [one, other] = volume.value.nodes;
  const isUsable = application.ok && one.mountErrors.length + other.mountErrors.length === 0;
  const content = isUsable ? await planContent(context, volume.value, application.value) : fail([]);
  const isOtherSource = content.ok && content.value.source === other.disk.node;
  const storage = planVolume(
    isOtherSource ? { ...volume.value, nodes: [other, one] } : volume.value,
    content,
  );
  return planService({ ...context, application, storage });
}

async function planContent(
  { nodes, answers }: ServiceContext,
  volume: VolumeFacts,
  application: Application,
): Planned<VolumeContent> {
  const sizeBytes = volumeBytes(diskPairOf(volume));
  const data = await planData({
    ...{ nodes, application, directory: volume.directory, copyFrom: answers.copyFrom },
    local: answers.local,
    bound: volume.bound,
    isContainerized: answers.compose !== undefined,
    target: volume.keepsData ? { kind: 'kept' } : { kind: 'new', sizeBytes },
  });
  return data.ok ? ok({ ...data.value, owner: application.owner }) : data;
}

async function inspectVolume(
  context: ServiceContext,
  { allowsFiles }: { readonly allowsFiles: boolean },
): Promise<Result<VolumeFacts, string>> {
  const { name, data = '', mount = [] } = context.answers;
  const nodes = startingWith(context.nodes, data);
  const device = await inspectDevice({ ...context, nodes });
  if (!device.ok) return device;
  const layout = layoutOf(name, mount);
  const facts = await onBothNodes(nodes, async (node) => {
    const found = device.value.nodes[node === nodes[0] ? 0 : 1];
    const errors = await checkMountPoints(node, layout, found.disk, { allowsFiles });
    return errors.ok ? ok({ ...found, mountErrors: errors.value }) : errors;
  });
  return facts.ok ? ok({ ...device.value, ...layout, nodes: facts.value }) : facts;
}

/** Resources that depend on Corosync's C libraries, which Holdfast does not provide. */
import { everyResource } from '../model/every-resource.ts';
import type { CibFault } from '../fault.ts';
import type { Configuration, Primitive } from '../model/model.ts';

/** The affected services, keyed by lowercase agent type or unit name. */
const SERVICES: ReadonlyMap<string, string> = new Map([
  ['controld', 'DLM'],
  ['dlm', 'DLM'],
  ['dlm_controld', 'DLM'],
  ['o2cb', 'OCFS2'],
  ['lvmlockd', 'lvmlockd'],
  ['lvmlocks', 'lvmlockd'],
  ['clvm', 'clustered LVM'],
  ['clvmd', 'clustered LVM'],
  ['cmirrord', 'clustered LVM'],
]);

/** The affected services, keyed by lowercase `parameter=value`. */
const PARAMETERS: ReadonlyMap<string, string> = new Map([
  ['fstype=gfs2', 'GFS2'],
  ['fstype=ocfs2', 'OCFS2'],
  ['vg_access_mode=lvmlockd', 'lvmlockd'],
  ['vg_access_mode=clvmd', 'clustered LVM'],
]);

/** Returns a warning for each resource that uses DLM, GFS2, OCFS2 or LVM's cluster locking. */
export function verifyCibCorosyncClients({ resources }: Configuration): readonly CibFault[] {
  return [...everyResource(resources)].flatMap((each) =>
    each.kind === 'primitive' ? checkPrimitive(each) : [],
  );
}

function checkPrimitive({ id, agent, instance }: Primitive): readonly CibFault[] {
  const service = SERVICES.get(agent.type.toLowerCase().replace(/\.service$/, ''));
  if (service !== undefined) return [warning(id, 'type', agent.type, service)];
  const pairs = instance.flatMap((set) => set.pairs);
  // GFS2 without a lock manager is an ordinary local file system.
  if (pairs.some(({ name, value }) => name === 'options' && value.includes('lock_nolock')))
    return [];
  return pairs.flatMap(({ name, value }) => {
    if (name !== 'fstype' && name !== 'vg_access_mode') return [];
    const needed = PARAMETERS.get(`${name}=${value.trim().toLowerCase()}`);
    return needed === undefined ? [] : [warning(id, name, value, needed)];
  });
}

function warning(element: string, attribute: string, value: string, name: string): CibFault {
  const what = `${name} needs Corosync's C libraries and cannot work with Holdfast; use storage that is active on one node at a time (ext4 or XFS, and LVM with vg_access_mode=system_id)`;
  return { severity: 'warning', element, attribute, value, what };
}

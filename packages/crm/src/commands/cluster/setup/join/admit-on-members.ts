/**
 * Installs the new corosync.conf on every member and then admits the new node. On failure, restores the old file
 * everywhere.
 */
import { fail, ok, type Result } from '@holdfast/base';
import type { AdmissionAnswers, AdmissionResult, NewMember } from './admission.ts';
import type { AdmittingMember } from './member-connection.ts';

/** Connects to all members other than `host` before anything is changed, because each of them needs the new file. */
export async function reachOtherMembers(
  host: AdmittingMember,
  cluster: AdmissionAnswers['look'],
  newcomer: NewMember,
): Promise<Result<readonly AdmittingMember[], string>> {
  const others = cluster.nodes.filter(
    ({ name }) => name !== cluster.node && name !== newcomer.node,
  );
  const members: AdmittingMember[] = [];
  for (const { name, addresses } of others) {
    const reached = await host.reachMember(name, addresses[0] ?? name);
    if (!reached.ok) {
      for (const member of members) member.end();
      return fail(`cannot reach ${name}, which also needs the new corosync.conf: ${reached.fault}`);
    }
    members.push(reached.value);
  }
  return ok(members);
}

export async function admitEverywhere(
  host: AdmittingMember,
  others: readonly AdmittingMember[],
  newcomer: NewMember,
  conf: string,
): Promise<AdmissionResult<AdmissionAnswers['admit']>> {
  const changed: { readonly member: AdmittingMember; readonly before: string }[] = [];
  const taken = await giveConf(others, conf, changed);
  const admitted = taken.ok ? await host.ask({ kind: 'admit', ...newcomer }) : taken;
  if (admitted.ok) return admitted;
  const faults: string[] = [];
  for (const [index, { member, before }] of changed.entries()) {
    // The ring may already include the new node and expect its vote until all members have reloaded the old file.
    const isReloaded = index === changed.length - 1;
    const back = await member.ask({ kind: 'take-conf', conf: before, isReloaded });
    if (!back.ok) faults.push(back.fault);
  }
  if (faults.length === 0) return admitted;
  const fault = `${admitted.fault}; the cluster may still expect the vote of ${newcomer.node} (${faults.join('; ')}): on ${host.name}, run crm corosync push, then crm corosync reload`;
  return { ...admitted, fault };
}

/**
 * Sends the new file to each member. The member and its old file are added to `changed` before the request is sent,
 * because the response may be lost.
 */
async function giveConf(
  others: readonly AdmittingMember[],
  conf: string,
  changed: { readonly member: AdmittingMember; readonly before: string }[],
): Promise<Result<void, string>> {
  for (const member of others) {
    const own = await member.ask({ kind: 'take-conf', conf, isDry: true });
    if (!own.ok) return own;
    changed.push({ member, before: own.value.conf });
    const taken = await member.ask({ kind: 'take-conf', conf });
    if (!taken.ok) return taken;
  }
  return ok(undefined);
}

/**
 * Reports the configured agents and secret parameters that this node lacks. A resource is probed only once on a node
 * where it does not run, so nothing else would notice that one of them was removed later.
 */
import {
  formatAgentName,
  type Instant,
  instantAfter,
  milliseconds,
  SECRET_IN_FILE,
} from '@holdfast/base';
import { type Configuration, everyResource, instanceAttributesOf } from '@holdfast/cib';
import type { ReportEntry } from '@holdfast/ipc/reports';
import type { NodeMachine } from '@holdfast/node';
import type { MissingFile } from '@holdfast/readiness';
import type { Runners } from '@holdfast/runners';
import {
  listReport,
  type MemberReportPublisher,
  readMemberEntries,
  updateMemberReport,
} from './reports.ts';

type Driver = MemberReportPublisher & {
  readonly parts: { readonly runners: Pick<Runners, 'isAgentMissing' | 'isSecretMissing'> };
};

const CHECK_EVERY = milliseconds(10_000);
const ENTRIES_MAX = 100;

export type MissingFilePublisher = {
  /** Starts a check if one is due. Call this after each input to the node. */
  readonly update: (now: Instant) => void;
  /** Resolves when the result of a check that began after this call has been published. Safe mode omits it. */
  readonly refresh: () => Promise<void>;
};

export function openMissingFilePublisher(driver: Driver): MissingFilePublisher {
  const { node, runners } = driver.parts;
  let checkAt: Instant | undefined;
  let running: Promise<void> | undefined;
  const check = async (): Promise<void> => {
    const entries = await missingEntries(node.controller.store.configuration, runners);
    await updateMemberReport(driver, 'agents', listReport(entries));
  };
  const start = (): Promise<void> => (running ??= check().finally(() => (running = undefined)));
  return {
    update: (now) => {
      if (running !== undefined || (checkAt !== undefined && now < checkAt)) return;
      checkAt = instantAfter(now, CHECK_EVERY);
      void start();
    },
    refresh: async () => {
      await running;
      if (node.controller.safeMode.own === undefined) await start();
    },
  };
}

async function missingEntries(
  { resources }: Configuration,
  { isAgentMissing, isSecretMissing }: Driver['parts']['runners'],
): Promise<readonly ReportEntry<'agents'>[]> {
  const primitives = [...everyResource(resources)].filter((each) => each.kind === 'primitive');
  const agents = new Map(primitives.map(({ agent }) => [formatAgentName(agent), agent]));
  const secrets = primitives.flatMap((primitive) =>
    [...instanceAttributesOf(primitive, {}, [])]
      .filter(([, value]) => value === SECRET_IN_FILE)
      .map(([parameter]) => ({ resource: primitive.id, parameter })),
  );
  const missing: ReportEntry<'agents'>[] = [];
  for (const [name, agent] of agents)
    if (await isAgentMissing(agent)) missing.push({ agent: name });
  for (const secret of secrets)
    if (await isSecretMissing(secret.resource, secret.parameter)) missing.push(secret);
  return missing.slice(0, ENTRIES_MAX);
}

export function missingFileRecords(
  node: NodeMachine,
  members: readonly string[],
): readonly MissingFile[] {
  return readMemberEntries(node, 'agents', members).map(
    ({ node, agent, resource = '', parameter = '' }) =>
      agent === undefined
        ? { kind: 'secret', node, resource, parameter }
        : { kind: 'agent', node, agent },
  );
}

/** Handles change requests from clients: checks them, passes them to the node, and records those that are rejected. */
import { fail, maskSecretValue, nodeName, ok, type Result } from '@holdfast/base';
import {
  cibNodeAttributeFault,
  formatCibVersion,
  guardCibDataRecords,
  setNodeAttribute,
  withAttributes,
} from '@holdfast/cib';
import { attributesHere, type OperatorRequest } from '@holdfast/controller';
import type { Methods, Receipt, RpcFault } from '@holdfast/ipc';
import { readNodeMachine } from '@holdfast/node';
import { type EditedConfiguration, parseConfiguration } from './changes.ts';
import { apiChangeNote } from './versions.ts';
import { checkChange, type CheckParts, checkReplacement } from './check-changes.ts';
import type { CibReading } from './cib-document.ts';
import { toApiFault } from '../errors.ts';
import { recordRefusedRequest } from './rejected-changes.ts';
import { recordTransientOverride } from '../../readiness/transient-overrides.ts';

type CommitParts = CheckParts & { readonly reading: CibReading };

type CommitResult = Result<Receipt, RpcFault>;

export async function replaceApiConfiguration(
  parts: CommitParts,
  { base, xml, schema, user, ...note }: Methods['cib.replace']['params'],
): Promise<CommitResult> {
  if (schema !== undefined && parts.access.kind !== 'full')
    return fail({ code: 'forbidden', message: 'only root may change the schema' });
  const declared = schema === undefined ? {} : { 'validate-with': schema };
  const configuration = parseConfiguration(xml);
  const read = configuration.ok
    ? await checkReplacement(
        { ...parts, isUnconfirmed: note.confirmWithinMs !== undefined },
        { base, sent: configuration.value },
      )
    : configuration;
  const about = { kind: 'replace-configuration', base, user, note: apiChangeNote(note) } as const;
  const result = read.ok
    ? await requestApiChange(
        parts,
        { ...about, root: withAttributes(read.value.cib, declared) },
        read.value.warnings,
      )
    : read;
  if (result.ok || result.fault.code === 'stale') return result;
  const sent = configuration.ok ? configuration.value : undefined;
  recordRefusedRequest(parts.world, { user, words: note.words, sent }, result.fault);
  return result;
}

export async function changeApiConfiguration(
  parts: CommitParts,
  edited: EditedConfiguration,
  { user, ...note }: Omit<Methods['cib.change']['params'], 'before' | 'after'>,
): Promise<CommitResult> {
  const read = await checkChange(
    { ...parts, isUnconfirmed: note.confirmWithinMs !== undefined },
    edited,
  );
  const about = { kind: 'change-configuration', user, note: apiChangeNote(note) } as const;
  const result = read.ok
    ? await requestApiChange(parts, { ...about, change: read.value.change }, read.value.warnings)
    : read;
  if (!result.ok)
    recordRefusedRequest(
      parts.world,
      { user, words: note.words, sent: edited.after },
      result.fault,
    );
  return result;
}

export async function setApiNodeAttribute(
  parts: CommitParts,
  params: Methods['node.attribute']['params'],
): Promise<CommitResult> {
  const { node, lifetime, user } = params;
  const refusal = await nodeAttributeFault(parts, params);
  if (refusal === undefined && lifetime === 'reboot')
    await recordTransientOverride(parts.world, params);
  const result =
    refusal === undefined
      ? await requestApiChange(
          parts,
          { kind: 'set-attribute', ...params, node: nodeName(node) },
          recordWarnings(parts, params),
        )
      : fail(refusal);
  // A transient attribute is not part of the configuration.
  if (!result.ok && lifetime === 'forever')
    recordRefusedRequest(parts.world, { user, words: attributeCommand(params) }, result.fault);
  return result;
}

function recordWarnings(
  { reading: { cib, root } }: CommitParts,
  { node, name, value, lifetime }: Methods['node.attribute']['params'],
): readonly string[] {
  const entry = cib.configuration.nodes.find((each) => each.name === node);
  if (lifetime === 'reboot' || entry === undefined) return [];
  const changed = setNodeAttribute(root, { node: entry.name, id: entry.id, name, value });
  return guardCibDataRecords(root, changed).warnings;
}

/** Returns the equivalent shell command, because the request does not include what the user typed. */
function attributeCommand({ node, name, value }: Methods['node.attribute']['params']): string {
  if (value === null) return `node attribute ${node} delete ${name}`;
  return `node attribute ${node} set ${name} ${JSON.stringify(maskSecretValue(name, value)).replace(/^"([\w*]+)"$/, '$1')}`;
}

async function nodeAttributeFault(
  { world, access, reading: { cib, root }, checkInThread }: CommitParts,
  params: Methods['node.attribute']['params'],
): Promise<RpcFault | undefined> {
  const { node, name, value } = params;
  const table = attributesHere(world.parts.node.controller);
  const refusal =
    access.kind === 'rules'
      ? await checkInThread('nodeAttributeRefusal', access, { cib, root }, table, params)
      : undefined;
  if (refusal !== undefined || value === null) return refusal;
  const fault = cibNodeAttributeFault(name, value);
  return fault && { code: 'invalid', message: `${node}: ${name}="${value}": ${fault.what}` };
}

export async function requestApiChange(
  { world }: Pick<CommitParts, 'world'>,
  request: OperatorRequest,
  warnings: readonly string[] = [],
): Promise<CommitResult> {
  const answer = await world.request(request);
  switch (answer.kind) {
    case 'receipt':
      return ok({ ...answer.receipt, warnings: [...warnings, ...answer.receipt.warnings] });
    case 'outcome': {
      const { cib, isDurable } = readNodeMachine(world.parts.node);
      return ok({
        version: formatCibVersion(cib.version),
        storedOn: [],
        durable: isDurable,
        warnings: [],
      });
    }
    case 'fault':
      return fail(toApiFault(answer.fault));
  }
}

/** The `stonith_admin` queries for fence devices and their agents. */
import { nodeName } from '@holdfast/base';
import { newXmlElement } from '@holdfast/cib';
import { deviceKnowsTarget, fencePlanFor, readFencingConfig } from '@holdfast/fencing';
import { ask, type ToolCall, type ToolResult, type ToolSteps } from '../call.ts';
import { readToolCib } from '../cib/source.ts';
import { CRM_EXIT, toolExitCodeOfFault } from '../exit-codes.ts';
import { xmlResult, xmlTextElement } from '../pacemaker-result.ts';
import { toolFailure, toolSuccess } from '../tool.ts';

/** Lists all fence devices, or only those that can fence `node`. */
export function* stonithAdminListDevices(
  call: ToolCall,
  node: string | undefined,
  isXml: boolean,
): ToolSteps<ToolResult> {
  const read = yield* readToolCib(call);
  if (!read.ok) return read.fault;
  const config = readFencingConfig(read.value.cib.configuration);
  const devices =
    node === undefined
      ? config.devices
      : fencePlanFor(config, { target: nodeName(node), action: 'off' }).flat();
  const ids = [...new Set(devices.map(({ id }) => id))];
  return listOfDevices(call, isXml, { name: 'registered fence devices', ids });
}

export function* stonithAdminListInstalled(call: ToolCall, isXml: boolean): ToolSteps<ToolResult> {
  const answer = yield* ask('agent.list', { class: 'stonith' });
  if (!answer.ok) return toolFailure(call, toolExitCodeOfFault(answer.fault), answer.fault.message);
  const ids = answer.value.agents.map((agent) => agent.replace(/^stonith:/, ''));
  return listOfDevices(call, isXml, { name: 'installed fence devices', ids });
}

function listOfDevices(
  call: ToolCall,
  isXml: boolean,
  { name, ids }: { readonly name: string; readonly ids: readonly string[] },
): ToolResult {
  if (isXml) {
    const items = ids.map((text) => xmlTextElement('item', text, { name: 'device' }));
    return xmlResult(call, [newXmlElement('list', { name, count: String(ids.length) }, items)]);
  }
  const count = `${ids.length} fence device${ids.length === 1 ? '' : 's'} found`;
  return toolSuccess([...ids, count].map((line) => `${line}\n`).join(''));
}

export function* stonithAdminListTargets(
  call: ToolCall,
  id: string,
  isXml: boolean,
): ToolSteps<ToolResult> {
  const read = yield* readToolCib(call);
  if (!read.ok) return read.fault;
  const { configuration } = read.value.cib;
  const device = readFencingConfig(configuration).devices.find((each) => each.id === id);
  if (device === undefined) return unknownDevice(call, id);
  const names = configuration.nodes
    .map(({ name }) => name)
    .filter((name) => deviceKnowsTarget(device, name) !== 'no');
  if (!isXml) return toolSuccess(names.map((name) => `${name}\n`).join(''));
  const items = names.map((text) => xmlTextElement('item', text, { name: 'target' }));
  return xmlResult(call, [newXmlElement('list', { name: 'fence targets' }, items)]);
}

function unknownDevice(call: ToolCall, id: string): ToolResult {
  return toolFailure(call, CRM_EXIT.noSuch, `unknown fence device ${id}`);
}

/**
 * Asks the members to query the device for the status of a node that it can fence. Does not power any node on or off.
 */
export function* stonithAdminQueryDevice(call: ToolCall, id: string): ToolSteps<ToolResult> {
  const read = yield* readToolCib(call);
  if (!read.ok) return read.fault;
  const { configuration } = read.value.cib;
  const device = readFencingConfig(configuration).devices.find((each) => each.id === id);
  if (device === undefined) return unknownDevice(call, id);
  const node = configuration.nodes.find(({ name }) => deviceKnowsTarget(device, name) !== 'no');
  if (node === undefined) {
    return toolFailure(call, CRM_EXIT.error, `${id} cannot fence any node`);
  }
  const question = { node: node.name, device: id, really: false, user: call.user };
  const answer = yield* ask('fence.drill', question);
  if (answer.ok) return toolSuccess('');
  return toolFailure(call, CRM_EXIT.error, answer.fault.message);
}

export function* stonithAdminMetadata(
  call: ToolCall,
  agent: string | undefined,
  isXml: boolean,
): ToolSteps<ToolResult> {
  if (agent === undefined)
    return toolFailure(call, CRM_EXIT.usage, 'specify the agent with --agent');
  const answer = yield* ask('agent.metadata', { agent: `stonith:${agent}` });
  if (answer.ok && isXml) return xmlResult(call, [xmlTextElement('metadata', answer.value.xml)]);
  if (answer.ok) return toolSuccess(`${answer.value.xml.trimEnd()}\n`);
  const cause = answer.fault.code === 'not-ready' ? 'Timer expired' : 'No such device';
  const words = `Can't get fence agent meta-data: ${cause} (${answer.fault.message})`;
  return toolFailure(call, toolExitCodeOfFault(answer.fault), words);
}

/** Shows, sets and deletes a resource's parameters, meta-attributes and utilization attributes. */
import { newXmlElement, optionNames } from '@holdfast/cib';
import { currentNode, instanceParameters } from '@holdfast/status';
import type { ToolResult, ToolSteps } from '../call.ts';
import { CRM_EXIT } from '../exit-codes.ts';
import { warnAboutAttributeName } from '../attributes/scope.ts';
import { xmlResult, xmlTextElement } from '../pacemaker-result.ts';
import { toolFailure, toolSuccess } from '../tool.ts';
import { changeCrmResourcePair, type Pair } from './pairs.ts';
import { readCrmResourceInstances } from './read.ts';
import {
  crmResourceNotFound,
  type CrmResourceCall,
  type CrmResourceOptions,
  type CrmResourceVerb,
  isXmlWanted,
} from './verb.ts';

function setTagOf(options: CrmResourceOptions): string {
  const last = options.last('meta', 'utilization');
  if (last === 'meta') return 'meta_attributes';
  return last === 'utilization' ? 'utilization' : 'instance_attributes';
}

/**
 * Prints the effective value for `--node`, or for the node on which the resource is running. A missing value is reported on standard
 * error, and standard output stays empty.
 */
export const crmResourceGetParameter: CrmResourceVerb = function* (resourceCall, wanted = '') {
  const found = yield* readCrmResourceInstances(resourceCall);
  if (!found.ok) return found.fault;
  const { cluster, instances, name } = found.value;
  const [resource] = instances;
  const tag = setTagOf(resourceCall.options);
  const named = resourceCall.options.text('node');
  const node = named === undefined ? undefined : cluster.nodeByName.get(named.toLowerCase());
  if (named !== undefined && node === undefined)
    return crmResourceNotFound(resourceCall.call, 'Node', named);
  const value =
    resource === undefined
      ? undefined
      : tag === 'meta_attributes'
        ? optionValue(resource.meta, tag, wanted)
        : tag === 'utilization'
          ? resource.utilization.get(wanted)
          : optionValue(
              instanceParameters(cluster, resource, node ?? currentNode(resource)),
              tag,
              wanted,
            );
  if (value === undefined)
    return { ...toolSuccess(''), stderr: `Attribute '${wanted}' not found for '${name}'\n` };
  if (!isXmlWanted(resourceCall)) return toolSuccess(`${value}\n`);
  const item = xmlTextElement('item', String(value), { name: wanted });
  const list = newXmlElement('list', { name: 'attributes', count: '1' }, [item]);
  return xmlResult(resourceCall.call, [list]);
};

function optionValue(
  values: ReadonlyMap<string, string>,
  tag: string,
  name: string,
): string | undefined {
  return optionNames(tag, name)
    .map((each) => values.get(each))
    .find((value) => value !== undefined);
}

export const crmResourceSetParameter: CrmResourceVerb = function* (resourceCall, pair = '') {
  const { call, options } = resourceCall;
  const value = options.text('value');
  if (value === undefined)
    return toolFailure(call, CRM_EXIT.usage, 'You need to supply a value with the -v option');
  if (value === '')
    call.warn?.(`the value of ${pair} is empty; to remove it, use --delete-parameter`);
  return yield* changeOne(resourceCall, { name: pair, value });
};

export const crmResourceDeleteParameter: CrmResourceVerb = function* (resourceCall, pair = '') {
  return yield* changeOne(resourceCall, { name: pair, value: null });
};

function* changeOne({ call, options }: CrmResourceCall, pair: Pair): ToolSteps<ToolResult> {
  const id = options.text('resource');
  if (id === undefined)
    return toolFailure(call, CRM_EXIT.usage, 'Must supply a resource id with -r');
  const tag = setTagOf(options);
  warnAboutAttributeName(call, pair.name);
  const isForAll = !options.has('force');
  const place = { id, tag, isForAll, setId: options.text('setName'), pairId: options.text('pair') };
  // As in Pacemaker, only the setting of a meta-attribute follows colocations.
  const isRecursive = options.has('recursive') && tag === 'meta_attributes' && pair.value !== null;
  const changed = yield* changeCrmResourcePair(call, { ...place, isRecursive }, pair);
  return changed.ok ? toolSuccess(changed.value) : changed.fault;
}

/**
 * The daemon's JSON-RPC 2.0 methods. The schemas validate both requests and responses, and the TypeScript types are
 * derived from the schemas.
 */
import { ATTRIBUTE_METHODS } from './methods/attributes.ts';
import { CIB_METHODS } from './methods/cib.ts';
import { CLUSTER_METHODS } from './methods/cluster.ts';
import { DECISION_METHODS } from './methods/decisions.ts';
import { FENCING_METHODS } from './methods/fencing.ts';
import { FINDING_METHODS } from './methods/findings.ts';
import { NODE_FACT_METHODS } from './methods/node-facts.ts';
import { FILE_METHODS } from './methods/files.ts';
import { PREFLIGHT_METHODS } from './methods/preflight.ts';
import { PATCH_METHODS } from './methods/patch.ts';
import { REHEARSAL_METHODS } from './methods/rehearsal.ts';
import { READINESS_METHODS } from './methods/readiness.ts';
import { RESOURCE_METHODS } from './methods/resources.ts';
import { TICKET_METHODS } from './methods/tickets.ts';
import { WEB_METHODS } from './methods/web.ts';
import type { ValueOf } from './schema-parts.ts';
import { OUTAGE_METHODS } from './methods/outages.ts';
import { SERVICE_METHODS } from './methods/services.ts';

export const RPC_METHOD_SCHEMAS = {
  ...CIB_METHODS,
  ...ATTRIBUTE_METHODS,
  ...RESOURCE_METHODS,
  ...TICKET_METHODS,
  ...FENCING_METHODS,
  ...CLUSTER_METHODS,
  ...NODE_FACT_METHODS,
  ...READINESS_METHODS,
  ...FINDING_METHODS,
  ...PREFLIGHT_METHODS,
  ...FILE_METHODS,
  ...SERVICE_METHODS,
  ...OUTAGE_METHODS,
  ...REHEARSAL_METHODS,
  ...PATCH_METHODS,
  ...DECISION_METHODS,
  ...WEB_METHODS,
};

type Schemas = typeof RPC_METHOD_SCHEMAS;

export type MethodName = keyof Schemas;

export type Methods = {
  [Name in keyof Schemas]: {
    params: ValueOf<Schemas[Name]['params']>;
    result: ValueOf<Schemas[Name]['result']>;
  };
};

export const METHOD_NAMES = Object.keys(RPC_METHOD_SCHEMAS) as readonly MethodName[];

export function isMethodName(name: string): name is MethodName {
  return Object.hasOwn(RPC_METHOD_SCHEMAS, name);
}

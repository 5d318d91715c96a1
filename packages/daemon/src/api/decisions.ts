/** The client API for the decisions that this node made as DC. */
import { fail, ok, type Result } from '@holdfast/base';
import { formatXml, newXmlElement, parseXml } from '@holdfast/cib';
import type { Methods, RpcFault } from '@holdfast/ipc';
import { type ApiAccess, apiAccessForCib } from './access/access.ts';
import type { DecisionFiles } from '../storage/decision-files.ts';
import type { PrivateParameters } from './access/private-parameters.ts';
import type { RequestChecker } from './request-checks.ts';

export type Viewer = {
  readonly access: ApiAccess;
  readonly privateParameters: PrivateParameters;
  readonly checkAccess: RequestChecker;
};

/** Returns one decision, with its input CIB filtered for the caller. */
export async function apiDecision(
  decisions: DecisionFiles,
  number: number,
  { access, privateParameters, checkAccess }: Viewer,
): Promise<Result<Methods['decision.query']['result'], RpcFault>> {
  const found = await decisions.find(number);
  if (found === undefined) {
    const message = `decision ${number} does not exist on this node, or is no longer stored`;
    return fail({ code: 'invalid', message });
  }
  if (access.kind === 'full') return ok(found);
  const parsed = parseXml(found.xml);
  const seen = parsed.ok
    ? await checkAccess(
        'visibleCib',
        await apiAccessForCib(access, parsed.value, privateParameters),
        parsed.value,
      )
    : undefined;
  return ok({ ...found, xml: formatXml(seen ?? newXmlElement('cib')) });
}

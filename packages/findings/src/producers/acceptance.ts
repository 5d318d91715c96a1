/** Applies the meta-attribute `harmless-warnings` to findings. */
import type { Finding } from '@holdfast/ipc';
import {
  type Cluster,
  type ClusterResource,
  isDeclaredHarmless,
  needsFailover,
  primitivesOf,
} from '@holdfast/status';
import { findingRule } from '../codes.ts';

/** A resource accepts the findings about itself. Any other finding needs every service, as `rsc_defaults` provides. */
export function withAcceptance(
  { resources }: Cluster,
  findings: readonly Finding[],
): readonly Finding[] {
  const primitives = resources.flatMap(primitivesOf);
  const byId = new Map(primitives.map((each) => [each.xmlId, each]));
  const services = primitives.filter(needsFailover);
  const concerned = (subject: string): readonly ClusterResource[] => {
    const own = byId.get(subject.replace(/:\d+$/, ''));
    if (own !== undefined) return [own];
    return services.length > 0 ? services : primitives;
  };
  return findings.map((finding) => {
    const { code, subject, agentCode = code } = finding;
    const isAccepted =
      findingRule(code).isAcceptable === true &&
      primitives.length > 0 &&
      concerned(subject).every((each) => isDeclaredHarmless(each, agentCode));
    return isAccepted ? { ...finding, isAccepted } : finding;
  });
}

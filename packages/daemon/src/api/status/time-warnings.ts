/** The status warnings that concern clocks, deadlines and the time zone. */
import { describeCibFault, localDateExpression, verifyRuleTimeZone } from '@holdfast/cib';
import { confirmationDueAt, type ControllerState, hasMemberBefore } from '@holdfast/controller';
import type { NodeDriver } from '../../node/driver.ts';
import { unconfirmedCommitWarnings } from '../configuration/versions.ts';
import { memberCertificateWarnings } from '../../members/certificate-reports.ts';

export function timeWarnings(
  { parts, diagnostics }: NodeDriver,
  members: readonly string[],
): readonly string[] {
  const { controller } = parts.node;
  return [
    ...unconfirmedCommitWarnings(
      controller.store.root,
      (untilMs) => confirmationDueAt(controller, untilMs) + controller.wallOffsetMs,
    ),
    ...diagnostics.clocks.warnings(parts.confFile.configured.self.name, members),
    ...memberCertificateWarnings(parts.node, members),
    ...timeZoneWarnings(controller),
  ];
}

function timeZoneWarnings({ store, protocol, view }: ControllerState): readonly string[] {
  const { timeZone = 'UTC' } = store.configuration;
  const hasOlderMembers = view.kind === 'agreed' && hasMemberBefore({ protocol }, '0.4.0');
  if (hasOlderMembers && timeZone !== 'UTC' && localDateExpression(store.root) !== undefined)
    return [
      `a member that runs 0.3.0 or earlier evaluates date rules in UTC instead of ${timeZone} while it is the DC; upgrade Holdfast on every node`,
    ];
  return verifyRuleTimeZone(store.root).map(describeCibFault);
}

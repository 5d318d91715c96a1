/** Combines DRBD's state with what the cluster knows into a promotion score and warnings. */
import { errorMessage, fail, type Result, type Warning } from '@holdfast/agent';
import {
  type DrbdResource,
  type DrbdStatus,
  type DrbdTrust,
  scoreDrbdPromotion,
} from '@holdfast/drbd';
import { removePeerConstraint } from './constraint.ts';
import { tendDivergence } from './divergence.ts';
import type { VolumeContext } from './parameters.ts';
import { readResumedTrust, resumptionWarnings } from './resumption.ts';
import { savedCopyWarnings } from './saved-copy.ts';
import { isDisqualifiedByStall } from './stalled-disk.ts';

export type Assessment = {
  readonly score: Result<number, string>;
  readonly trust?: DrbdTrust | undefined;
  readonly warnings: readonly Warning[];
};

/** If the cluster does not respond, DRBD's state alone decides, so that the service keeps its disk. */
export async function assessCopy(
  context: VolumeContext,
  resource: DrbdResource,
  status: DrbdStatus,
): Promise<Assessment> {
  const terms = {
    isGuarded: resource.isGuarded,
    allowsDataLoss: context.parameters.allow_data_loss,
  };
  if (await isDisqualifiedByStall(context, status))
    return { score: fail('its disk hangs'), warnings: [] };
  try {
    const { isCandidate, loss } = await tendDivergence(context, resource, status);
    if (loss !== undefined)
      return { score: fail(loss), warnings: [{ code: 'diverged', message: loss }] };
    const resumed = await readResumedTrust(context, resource, status);
    const trust = isCandidate === true ? 'forced' : resumed;
    const score = scoreDrbdPromotion(status, { ...terms, trust });
    if (resumed === 'forced' && score.ok) await removePeerConstraint(context);
    const warnings = [
      ...(await savedCopyWarnings(context)),
      ...(await resumptionWarnings(context, resource)),
    ];
    return { score, trust, warnings };
  } catch (cause) {
    const warnings = [{ code: 'recovery', message: errorMessage(cause) }];
    return { score: scoreDrbdPromotion(status, terms), warnings };
  }
}

/** `pacemakerd`: reports the version to agents that query it (C5.8.9). It never starts a daemon. */
import { newXmlElement } from '@holdfast/cib';
import { CRM_EXIT } from '../exit-codes.ts';
import { OUTPUT_OPTIONS } from '../output.ts';
import { xmlResult, xmlTextElement } from '../pacemaker-result.ts';
import { defineTool, PACEMAKER_VERSION, toolFailure, toolSuccess, versionText } from '../tool.ts';

const FEATURE_SET = '3.19.0';
const FEATURES = ['corosync-ge-2', 'systemd'];
const START = 'the cluster daemon is holdfastd; start it with "crm cluster start"';

export const pacemakerd = defineTool({
  summary: 'show the Pacemaker version that these commands emulate',
  options: {
    features: { spelled: '-F --features', help: 'show the version and supported features' },
    ...OUTPUT_OPTIONS,
    shutdown: { spelled: '-S --shutdown', refusal: 'use "crm cluster stop"' },
    standby: { spelled: '-s --standby', refusal: START },
    foreground: { spelled: '-f --foreground', refusal: START },
    pidFile: { spelled: '-p --pid-file', value: 'FILE', refusal: START },
  },
  *run(call, options) {
    if (!options.has('features')) return toolFailure(call, CRM_EXIT.unsupported, START);
    if (options.text('output') !== 'xml')
      return toolSuccess(
        `${versionText(call)} Supporting v${FEATURE_SET}: ${FEATURES.join(' ')}\n`,
      );
    const build = `holdfast-${call.version}`;
    const features = FEATURES.map((name) => xmlTextElement('feature', name));
    const attributes = { version: PACEMAKER_VERSION, build, feature_set: FEATURE_SET };
    return xmlResult(call, [
      newXmlElement('pacemakerd', attributes, [newXmlElement('features', {}, features)]),
    ]);
  },
});

/** `pacemakerd`: reports the version to agents that query it (C5.8.9). It never starts a daemon. */
import { CRM_EXIT } from '../exit-codes.ts';
import { defineTool, toolFailure, toolSuccess, versionText } from '../tool.ts';

export const pacemakerd = defineTool({
  summary: 'show the Pacemaker version that these commands emulate',
  options: {
    features: { spelled: '-F --features', help: 'show the version and supported features' },
  },
  *run(call, options) {
    if (options.has('features'))
      return toolSuccess(`${versionText(call)} Supporting v3.19.0: corosync-ge-2 systemd\n`);
    return toolFailure(
      call,
      CRM_EXIT.unsupported,
      'the cluster daemon on this node is holdfastd, which is already running',
    );
  },
});

/** The steps of the demonstration, in order. */
import type { DemoContext } from './demo-context.ts';
import type { DemoNodeName } from './paths.ts';
import { brokenFencingStep } from './steps/broken-fencing.ts';
import { coldStartStep } from './steps/cold-start.ts';
import { configureClusterStep } from './steps/configure.ts';
import { cutLinkStep } from './steps/cut-link.ts';
import { deadSupplyStep } from './steps/dead-supply.ts';
import { frozenNodeStep } from './steps/frozen-node.ts';
import { gracefulStep } from './steps/graceful.ts';
import { singleLoginPduStep } from './steps/one-login.ts';
import { outdatedCopyStep } from './steps/outdated-copy.ts';
import { powerEvidenceStep } from './steps/power-evidence.ts';
import { pulledPlugStep } from './steps/pulled-plug.ts';
import { secondDeviceStep } from './steps/second-device.ts';
import { switchRebootStep } from './steps/switch-reboot.ts';
import { judgeWholeDemo, WHOLE_RUN } from './steps/verdict.ts';

export type DemoStep = {
  /** The name in the report. Scripts rely on the names and numbers, so add new steps at the end. */
  readonly name: string;
  /** One sentence that describes the step to a viewer. */
  readonly description: string;
  /** Runs the step. Returns its line in the closing table, which has space for 54 characters. */
  readonly run: (stage: DemoContext) => Promise<string>;
};

const COLD_START: DemoStep = {
  name: '1 cold start',
  description: 'haone boots first and waits for hatwo, because it cannot know what hatwo is doing.',
  run: coldStartStep,
};

const configureOn = (node: DemoNodeName): DemoStep => ({
  name: '2 configure',
  description:
    'One script configures a replicated volume, a filesystem, an address and a till, and the customer starts to buy.',
  run: (stage) => configureClusterStep(stage, node),
});

const PULLED_PLUG: DemoStep = {
  name: '4 pulled plug',
  description:
    'hatwo loses power while it is selling; haone confirms that it is off and takes over with every receipt.',
  run: pulledPlugStep,
};

const CUT_LINK: DemoStep = {
  name: '5 cut link',
  description:
    'The cluster link is cut while both nodes are healthy, so one node must power off the other.',
  run: cutLinkStep,
};

/** The default steps. The shop starts on hatwo, to which step 3 would move it. */
export const SHORT_STORY: readonly DemoStep[] = [
  COLD_START,
  configureOn('hatwo'),
  PULLED_PLUG,
  CUT_LINK,
];

export const DEMO_STEPS: readonly DemoStep[] = [
  COLD_START,
  configureOn('haone'),
  {
    name: '3 graceful',
    description:
      'The shop moves to hatwo with its data; then the till is killed, and the cluster restarts it.',
    run: gracefulStep,
  },
  PULLED_PLUG,
  CUT_LINK,
  {
    name: '6 frozen node',
    description:
      'The active node freezes, and its peer powers it off before it can wake up and write again.',
    run: frozenNodeStep,
  },
  {
    name: '7 broken fencing',
    description:
      'A daemon crashes and the power switch (PDU) ignores commands, so the peer must not take over yet.',
    run: brokenFencingStep,
  },
  {
    name: '8 dead BMC',
    description:
      'A node loses power together with its management controller (BMC), so two PDUs must confirm that it is off.',
    run: secondDeviceStep,
  },
  {
    name: '9 dead PDU',
    description:
      'A daemon crashes while the BMC and one of two PDUs are dead, so the peer waits until one of them responds.',
    run: deadSupplyStep,
  },
  {
    name: '10 one login',
    description:
      'Both nodes try to power off each other at once, through an old PDU that allows only one login.',
    run: singleLoginPduStep,
  },
  {
    name: '11 outdated copy',
    description:
      'The replication cable is cut and then the active node loses power; the other copy lacks sales, so the shop stays closed until that node returns.',
    run: outdatedCopyStep,
  },
  {
    name: '12 power evidence',
    description:
      'A drill verifies the PDUs of a node, so when that node loses power, its peer takes over without waiting for the timeouts.',
    run: powerEvidenceStep,
  },
  {
    name: '13 switch reboot',
    description:
      'The switch for the cluster link and all fence devices reboots; when it returns, the nodes must not power off each other.',
    run: switchRebootStep,
  },
];

export const FINAL_STEP: DemoStep = {
  name: WHOLE_RUN,
  description: 'Every receipt that the customer holds is compared with both disks.',
  run: judgeWholeDemo,
};

/**
 * A simulated two-node cluster on a fault-free network. `web` runs on the first node and the fence device on the
 * second.
 */
import { assert, nodeId, nodeName } from '@holdfast/base';
import { encodeCibFile, parseXml } from '@holdfast/cib';
import { simulatedCibXml } from '#src/draw-cib.js';
import type { SimulatedHost } from '#src/host.js';
import type { SimulationPlan } from '#src/plan.js';
import { createSimulatedCluster } from '#src/simulated-cluster.js';

const NAMES = ['haone', 'hatwo'].map((name) => nodeName(name));
const PROPERTIES =
  '<crm_config><cluster_property_set id="cib-bootstrap-options"><nvpair id="o" name="stonith-enabled" value="true"/></cluster_property_set></crm_config><rsc_defaults></rsc_defaults>';
const RESOURCES = `
  <primitive id="fence" class="stonith" type="fence-pdu"><instance_attributes id="f"><nvpair id="f-map" name="pcmk_host_map" value="haone:haone;hatwo:hatwo"/></instance_attributes></primitive>
  <primitive id="web" class="ocf" provider="holdfast" type="service"><operations><op id="m" name="monitor" interval="10s"/></operations></primitive>`;
const CONSTRAINTS =
  '<rsc_location id="l-web" rsc="web" node="haone" score="10"/><rsc_location id="l-fence" rsc="fence" node="hatwo" score="10"/>';

export type Pair = {
  readonly first: SimulatedHost;
  readonly second: SimulatedHost;
  /** Runs the simulation until `isSo` returns true. Throws after one minute of virtual time. */
  readonly runUntil: (what: string, isSo: () => boolean) => void;
};

export function pairPlan(firstCib: string): SimulationPlan {
  return {
    seed: 1,
    scenario: 'cuts',
    plant: undefined,
    nodes: NAMES.map((name, index) => ({
      id: nodeId(index + 1),
      name,
      startsAtMs: 0,
      wallOffsetMs: 0,
      knowsCib: true,
    })),
    tokenMs: 1000,
    waitForAll: true,
    protectedNode: undefined,
    watchdogMs: undefined,
    faultsMs: 0,
    pauseMsMax: 0,
    operatorPauseMsMax: 0,
    lastManStanding: false,
    autoTieBreaker: false,
    hasArbitrator: false,
    cuts: [],
    firstCib,
    resources: ['web'],
  };
}

export function simulatedPair(): Pair {
  const cib = parseXml(simulatedCibXml(NAMES, PROPERTIES, RESOURCES, { constraints: CONSTRAINTS }));
  assert(cib.ok, 'the configuration is XML');
  const plan = pairPlan(encodeCibFile({ root: cib.value, term: 0 }));
  const { hosts, stage } = createSimulatedCluster(plan, () => 0);
  const [first, second] = hosts;
  assert(first !== undefined && second !== undefined, 'a pair has two hosts');
  return {
    first,
    second,
    runUntil: (what, isSo) => {
      const until = stage.agenda.now() + 60_000;
      while (!isSo()) if (!stage.agenda.next(until)) throw new Error(`it never came that ${what}`);
    },
  };
}

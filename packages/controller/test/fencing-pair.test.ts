/** Tests that the cached fencing delays of a pair follow their inputs. */
import { parseXml } from '@holdfast/cib';
import { machineDrillKey, readFencingConfig } from '@holdfast/fencing';
import t from 'tap';
import { recordFenceProof } from '#src/fencing/fence-history.js';
import { pairAgainst } from '#src/fencing/pair.js';
import type { ControllerState } from '#src/state.js';
import { newReplicatedCibStore } from '#src/store/cib-store.js';
import { HAONE, HATWO, member } from './support/member.ts';

function configure(state: ControllerState, delayOfOne: string): ControllerState {
  const device = (node: string, delay: string) =>
    `<primitive id="bmc-${node}" class="stonith" type="fence_ipmilan">
      <instance_attributes id="${node}-params">
        <nvpair id="${node}-hosts" name="pcmk_host_list" value="${node}"/>
        <nvpair id="${node}-delay" name="pcmk_delay_base" value="${delay}"/>
      </instance_attributes>
    </primitive>`;
  const parsed = parseXml(`<cib admin_epoch="0" epoch="1" num_updates="0"><configuration>
    <crm_config/><nodes/><constraints/>
    <resources>${device(HAONE, delayOfOne)}${device(HATWO, '0')}</resources>
  </configuration><status/></cib>`);
  if (!parsed.ok) throw new Error('the CIB is malformed');
  Object.assign(state.store, newReplicatedCibStore(parsed.value, 1));
  return state;
}

const addedMs = (state: ControllerState) =>
  [HAONE, HATWO].map((target) => pairAgainst(state, target)?.addedDelay?.delayMs);

void t.test('the pair of each node is calculated once', (t) => {
  const state = configure(member(), '0');
  const [one, two] = [pairAgainst(state, HAONE), pairAgainst(state, HATWO)];
  t.match([one, two], [{ self: HATWO }, { self: HAONE }]);
  t.equal(pairAgainst(state, HAONE), one);
  t.equal(pairAgainst(state, HATWO), two);
  t.end();
});

void t.test('a changed delay applies at once', (t) => {
  const state = configure(member(), '0');
  t.strictSame(addedMs(state), [15_000, 15_000]);
  t.strictSame(addedMs(configure(state, '15s')), [undefined, undefined]);
  t.end();
});

void t.test('a slow drill lengthens the delay at once', (t) => {
  const state = configure(member(), '0');
  t.strictSame(addedMs(state), [15_000, 15_000]);
  const fencer = readFencingConfig(state.store.configuration);
  for (const device of fencer.devices.filter(({ id }) => id === 'bmc-hatwo'))
    recordFenceProof(state.replica, {
      ...{ target: HATWO, device: device.id, executor: HAONE, kind: 'cycled', isGood: true },
      ...{ words: '', tookMs: 20_500, atMs: 1, goodAtMs: 1, drilledMs: 20_500 },
      drilledPath: machineDrillKey(fencer, device, HATWO),
    });
  t.strictSame(addedMs(state), [24_000, 24_000]);
  t.end();
});

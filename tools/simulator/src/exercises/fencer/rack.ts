/** Replaces the designed fence devices of one node with scripted ones. */
import { newXmlElement } from '@holdfast/cib';
import type { OperatorAnswer, OperatorRequest } from '@holdfast/controller';
import type { FenceAction } from '@holdfast/fencing';
import type { Host, WorldEvent } from '@holdfast/world';
import { fencingLevels } from '../../cluster/fencing.ts';
import { OPERATOR_USER } from '../../run/operator.ts';
import { type CibEdit, putObject, setResourceValue } from '../../steps/cib-edits.ts';
import { type Bench, REACTION_MS } from '../bench.ts';
import { fenceDevice, put, targetRole } from '../elements.ts';
import { SCRIPTED_DEVICE_PREFIX, ScriptedDevice } from './scripted-device.ts';

export type FencerCase = (rack: Rack, bench: Bench) => void;

type Levels = readonly (readonly ScriptedDevice[])[];

/** Enough for a few responses of a device and a write to the disk. */
const SLACK_MS = 1500;

/** Longer than any scripted delay. */
const PEER_DELAY = '75s';

export const PASSWORD = 'x-password';

export class Rack {
  readonly target: Host;
  readonly first: ScriptedDevice;
  readonly second: ScriptedDevice;
  readonly third: ScriptedDevice;
  /** The target has no power while all devices of one of these lists are off. */
  supplies: Levels = [];
  readonly #bench: Bench;
  readonly #notes: readonly WorldEvent<'note'>[];

  constructor(bench: Bench) {
    const { world, one } = bench;
    const onSwitched = (): void => {
      const isOff = this.supplies.some((level) => level.every(({ isOn }) => !isOn));
      // The simulated operator would switch on an outlet that stays off, but does not repair a node.
      if (isOff) world.hardware.fail(one.name);
      else world.hardware.repair(one.name);
    };
    const device = (index: number): ScriptedDevice =>
      new ScriptedDevice(
        world,
        `${SCRIPTED_DEVICE_PREFIX}${Math.floor(world.now())}-${index}`,
        onSwitched,
      );
    this.#bench = bench;
    this.#notes = bench.collect('note');
    this.target = one;
    this.first = device(1);
    this.second = device(2);
    this.third = device(3);
    bench.expendable.add(one.name);
  }

  /** Configures the devices as the target's fencing levels. */
  install(levels: Levels, ...edits: CibEdit[]): void {
    const { name: target } = this.target;
    for (const device of levels.flat())
      device.parameters = { pcmk_host_list: target, ...device.parameters };
    const topology = levels.map((level, index) =>
      newXmlElement('fencing-level', {
        id: `${target}-${index + 1}`,
        target,
        index: String(index + 1),
        devices: level.map(({ id }) => id).join(),
      }),
    );
    this.installWithoutLevels(levels.flat(), ...topology.map(put), ...edits);
    this.supplies = levels;
  }

  installWithoutLevels(devices: readonly ScriptedDevice[], ...edits: CibEdit[]): void {
    const { name } = this.target;
    const designed = fencingLevels(this.#bench.stage.cluster, name);
    const peerDelay = { pcmk_delay_base: `${this.#bench.other.name}:${PEER_DELAY}` };
    this.supplies = devices.map((device) => [device]);
    this.#bench.configure(
      `fence ${name} with ${JSON.stringify(devices.map(({ parameters }) => parameters))}`,
      ...designed.flat().map(({ id }) => targetRole(id, 'Stopped')),
      ...designed.map((_, index) => putObject('fencing-topology', `${name}-${index + 1}`)),
      ...devices.map(({ id, agent, parameters }) =>
        put(
          fenceDevice(id, agent, {
            password: PASSWORD,
            discharge_time: '0',
            ...peerDelay,
            ...parameters,
          }),
        ),
      ),
      ...this.#protectPeer(),
      ...edits,
    );
  }

  /** Lets the target of a pair lose every race, so that the cluster adds nothing to the scripted delays. */
  #protectPeer(): readonly CibEdit[] {
    const { stage, other } = this.#bench;
    if (stage.cluster.nodes !== 2) return [];
    const [[device] = []] = fencingLevels(stage.cluster, other.name);
    const delay = `${other.name}:${PEER_DELAY}`;
    return device
      ? [setResourceValue(device.id, 'instance_attributes', 'pcmk_delay_base', delay)]
      : [];
  }

  /** Brings the target back and restores the designed devices. */
  remove(): void {
    const bench = this.#bench;
    bench.expect(
      this.#notes.every(({ note }) => !note.text.includes(PASSWORD)),
      'no password is logged',
    );
    this.supplies = [];
    bench.world.repairAll();
    bench.startAll();
    bench.restoreConfiguration();
  }

  /** A confirmation is reported as stale if the target has booted before the ring has noticed its loss. */
  hasLogged(event: string): boolean {
    const events = event === 'fence-confirmed' ? [event, 'fence-stale'] : [event];
    return this.#notes.some(({ note }) => events.includes(note.event));
  }

  expectLogged(event: string, limitMs: number = REACTION_MS): void {
    this.#bench.eventually(`${event} is logged`, () => this.hasLogged(event), limitMs);
  }

  /** Crashes the target's daemon, and waits until fencing begins. */
  loseTarget(): void {
    const notes = this.#bench.collect('note');
    this.target.crashDaemon();
    this.#bench.eventually('fencing begins', () =>
      notes.some(({ note }) => note.event === 'fence-started'),
    );
  }

  /** Expects the next run of the action after `leastMs` to `mostMs`, and returns the host that runs it. */
  expectCall(device: ScriptedDevice, action: string, leastMs = 0, mostMs: number = leastMs): Host {
    const bench = this.#bench;
    const [count, since] = [device.count(action), bench.world.now()];
    const what = `${device.id} receives "${action}"`;
    // A call that is due at once may have been made since the exercise last looked.
    const index =
      leastMs === 0 && count === 1 && (device.calls(action)[0]?.at ?? 0) > since - 100 ? 0 : count;
    bench.eventually(what, () => device.count(action) > index, mostMs + SLACK_MS);
    const { at = 0, caller = '' } = device.calls(action)[index] ?? {};
    bench.expect(at > since + leastMs - 100, `${what} after ${leastMs} ms, not ${at - since} ms`);
    return bench.world.host(caller);
  }

  expectNoCall(device: ScriptedDevice, action: string, lengthMs: number = REACTION_MS): void {
    const count = device.count(action);
    this.#bench.throughout(
      `${device.id} receives no "${action}"`,
      () => device.count(action) === count,
      lengthMs,
    );
  }

  expectCount(device: ScriptedDevice, action: string, wanted: number): void {
    const count = device.count(action);
    this.#bench.expect(
      count === wanted,
      `${device.id} has received "${action}" ${wanted} times, not ${count}`,
    );
  }

  /** Expects that fencing is confirmed, and that every outlet is then switched on again. */
  expectReboot(limitMs: number = REACTION_MS): void {
    this.expectLogged('fence-confirmed', limitMs);
    this.expectPower();
  }

  expectPower(limitMs: number = 2 * SLACK_MS): void {
    const devices = [this.first, this.second, this.third];
    this.#bench.eventually('every outlet is on', () => devices.every(({ isOn }) => isOn), limitMs);
  }

  /** Sends a request to a node other than the target. Returns a function that waits for the expected response. */
  send(request: OperatorRequest): (result: 'succeeds' | 'fails') => void {
    const bench = this.#bench;
    const [answers, text]: [OperatorAnswer[], string] = [[], JSON.stringify(request)];
    bench.stage.operator.send(bench.other, text, request, (answer) => answers.push(answer));
    return (result) => {
      bench.eventually(`${text} is answered`, () => answers.length > 0, 2 * REACTION_MS);
      bench.expect((answers[0]?.kind === 'fault') === (result === 'fails'), `${text} ${result}`);
      bench.expect(!JSON.stringify(answers).includes(PASSWORD), 'no response contains a password');
    };
  }

  expectSuccess(request: OperatorRequest): void {
    this.send(request)('succeeds');
  }

  expectFailure(request: OperatorRequest): void {
    this.send(request)('fails');
  }

  fence(action: FenceAction, device?: ScriptedDevice): OperatorRequest {
    return { kind: 'fence', node: this.target.name, action, device: device?.id };
  }

  drill(device?: ScriptedDevice): OperatorRequest {
    return { kind: 'drill', node: this.target.name, device: device?.id };
  }

  confirmation(): OperatorRequest {
    return { kind: 'confirm-fenced', node: this.target.name, by: OPERATOR_USER };
  }
}

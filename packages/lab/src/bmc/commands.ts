/** The commands that a simulated BMC supports, each with its required privilege (IPMI v2.0 appendix G). */
import {
  IPMI_COMMAND,
  COMPLETION_CODE,
  PRIVILEGE_LEVEL,
  type IpmiRequest,
  type IpmiCipherSuite,
  readChassisControl,
  writeChassisStatus,
} from '@holdfast/ipmi';
import type {
  SimulatedBmcActivePhase,
  SimulatedBmc,
  SimulatedBmcSession,
  SimulatedBmcWorld,
} from './state.ts';
import type { OutletCommand } from '../command.ts';

type Reply = {
  readonly completion: number;
  readonly data?: Uint8Array;
  /** Whether the session ends after this response. */
  readonly isLast?: boolean;
  /** Whether the request was a power control command. */
  readonly isOrder?: boolean;
};

type Within = {
  readonly bmc: SimulatedBmc;
  readonly session: SimulatedBmcSession;
  readonly stage: SimulatedBmcActivePhase;
  readonly world: SimulatedBmcWorld;
};

type Known = {
  readonly netFn: number;
  readonly command: number;
  readonly level: number;
  readonly answer: (data: Uint8Array, within: Within) => Reply;
};

const NO_SUCH_SESSION = 0x87;
const SOFT_OFF = 5;
const CHANNEL_LAN = 1;
const RECORDS_BYTES = 16;
const LIST_INDEX_MASK = 0x3f;

const KNOWN: readonly Known[] = [
  {
    ...IPMI_COMMAND.chassisStatus,
    level: PRIVILEGE_LEVEL.user,
    answer: (_data, { world }) => done(writeChassisStatus(world.power())),
  },
  { ...IPMI_COMMAND.chassisControl, level: PRIVILEGE_LEVEL.operator, answer: control },
  { ...IPMI_COMMAND.deviceId, level: PRIVILEGE_LEVEL.user, answer: () => done(DEVICE_ID) },
  { ...IPMI_COMMAND.setPrivilege, level: PRIVILEGE_LEVEL.callback, answer: setPrivilege },
  { ...IPMI_COMMAND.closeSession, level: PRIVILEGE_LEVEL.callback, answer: close },
];

/** Device ID 0x20, revision 1, firmware 1.00, IPMI 2.0, chassis device, no manufacturer ID. */
const DEVICE_ID = Uint8Array.of(0x20, 1, 1, 0, 2, 0x80, 0, 0, 0, 0, 0, 0, 0, 0, 0);

export function simulateBmcCommand(request: IpmiRequest, within: Within): Reply {
  const outside = answerBeforeBmcLogin(request, within.bmc);
  if (outside !== undefined) return outside;
  const { netFn, command, data } = request;
  const known = KNOWN.find((each) => each.netFn === netFn && each.command === command);
  if (known === undefined) return { completion: COMPLETION_CODE.invalidCommand };
  if (within.stage.level < known.level)
    return { completion: COMPLETION_CODE.insufficientPrivilege };
  if (known.command !== IPMI_COMMAND.closeSession.command && within.world.isNodeBusy())
    return { completion: COMPLETION_CODE.busy };
  return known.answer(data, within);
}

/** Handles the commands that are allowed before login. Returns undefined for all other commands. */
export function answerBeforeBmcLogin(
  { netFn, command, data }: IpmiRequest,
  bmc: SimulatedBmc,
): Reply | undefined {
  const is = (other: { readonly netFn: number; readonly command: number }): boolean =>
    other.netFn === netFn && other.command === command;
  if (is(IPMI_COMMAND.authCapabilities)) return done(authCapabilities(bmc, data));
  if (is(IPMI_COMMAND.channelCipherSuites)) return done(cipherSuites(bmc, data));
  return undefined;
}

function control(data: Uint8Array, { world, stage }: Within): Reply {
  const verb = data[0] === SOFT_OFF ? 'off' : readChassisControl(data);
  if (verb === undefined) return { completion: COMPLETION_CODE.badField };
  const command: OutletCommand = verb === 'cycle' || verb === 'reset' ? 'reboot' : verb;
  if (command === 'reboot' && world.power() === 'off')
    return { completion: COMPLETION_CODE.notInThisState };
  const isTaken = world.order(command, stage.user.name);
  return {
    completion: isTaken ? COMPLETION_CODE.done : COMPLETION_CODE.unspecified,
    isOrder: true,
  };
}

function setPrivilege([wanted = 0]: Uint8Array, { stage }: Within): Reply {
  const most = Math.min(stage.limit, PRIVILEGE_LEVEL[stage.user.privilege]);
  if (wanted === 0) return done(Uint8Array.of(stage.level));
  if (wanted > PRIVILEGE_LEVEL.administrator)
    return { completion: COMPLETION_CODE.levelNotAvailable };
  if (wanted > most) return { completion: COMPLETION_CODE.levelAboveLimit };
  if (wanted < PRIVILEGE_LEVEL.user) return { completion: COMPLETION_CODE.badField };
  stage.level = wanted;
  return done(Uint8Array.of(wanted));
}

/** Closes the caller's own session. Closing another session is not supported. */
function close(data: Uint8Array, { bmc, session, stage, world }: Within): Reply {
  const named = data.length < 4 ? 0 : Buffer.from(data).readUInt32LE(0);
  if (named !== session.managedId) return { completion: NO_SUCH_SESSION };
  bmc.sessions.delete(named);
  world.tell('closed', stage.user.name);
  return { completion: COMPLETION_CODE.done, isLast: true };
}

/** Advertises RMCP+ only and non-null user names. Bit 5 indicates that K[G] is set. */
function authCapabilities({ config }: SimulatedBmc, data: Uint8Array): Uint8Array {
  const isExtended = ((data[0] ?? 0) & 0x80) !== 0;
  const status = (config.kg === undefined ? 0 : 0x20) | 0x04;
  return Uint8Array.of(CHANNEL_LAN, isExtended ? 0x80 : 0, status, isExtended ? 2 : 0, 0, 0, 0, 0);
}

/** Returns the 5-byte cipher suite records in 16-byte chunks. A shorter chunk marks the end. */
function cipherSuites({ config }: SimulatedBmc, data: Uint8Array): Uint8Array {
  const all = config.suites.flatMap(suiteRecord);
  const from = ((data[2] ?? 0) & LIST_INDEX_MASK) * RECORDS_BYTES;
  return Uint8Array.of(CHANNEL_LAN, ...all.slice(from, from + RECORDS_BYTES));
}

function suiteRecord(suite: IpmiCipherSuite): readonly number[] {
  const { id, authentication, integrity, confidentiality } = suite;
  return [0xc0, id, authentication, 0x40 | integrity, 0x80 | confidentiality];
}

function done(data: Uint8Array): Reply {
  return { completion: COMPLETION_CODE.done, data };
}

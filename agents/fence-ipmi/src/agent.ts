/** Fence agent that controls a BMC over IPMI 2.0 (RMCP+). */
import {
  type DeviceAnswer,
  defineFenceAgent,
  type FenceContext,
  unlessAborted,
} from '@holdfast/agent';
import { fail, ok, type Result } from '@holdfast/base';
import {
  COMPLETION_CODE,
  describeIpmiFault,
  type IpmiFault,
  chassisPowerCommand,
  readChassisStatus,
  readIpmiLogin,
  type IpmiSession,
  CHASSIS_STATUS_COMMAND,
} from '@holdfast/ipmi';
import { bmcClient } from './client.ts';
import { IPMI_PARAMETERS } from './parameters.ts';

type Asked = FenceContext<typeof IPMI_PARAMETERS>;

type Purpose = 'fence' | 'monitor' | 'poll';

/** Cipher suites for `cipher=auto`, strongest first. Suites weaker than 3 must be configured explicitly. */
const SUITES_AUTO: readonly number[] = [17, 3];

export const agent = defineFenceAgent({
  name: 'fence-ipmi',
  version: '1.0.0',
  shortdesc: 'Fence agent for BMCs over IPMI 2.0',
  longdesc:
    "Controls a machine's power through its BMC (iLO, iDRAC, IMM, XCC or any other that supports IPMI 2.0 over LAN). The machine counts as off only if the BMC confirms this after the command. A BMC that shares the machine's power supply stops responding when power is lost. A missing response is an error and is never treated as off, so you need a second fencing level: a PDU, or the watchdog with an arbitrator. Each device controls one machine, so set pcmk_host_list.",
  parameters: IPMI_PARAMETERS,
  isSingle: true,
  actions: {
    set: (context, _plug, wanted) =>
      ask(context, 'fence', async (session) => {
        const told = await session.ask(chassisPowerCommand(wanted), true);
        if (told.ok) return ok(undefined);
        if (!isUndecided(told.fault))
          return isRejection(told.fault) && (await readPower(session)) === wanted
            ? ok(undefined)
            : told;
        context.log('warning', `${tell(context, told.fault)}; checking the power status`);
        return ok(undefined);
      }),
    status: (context) => status(context, 'fence'),
    measure: async (context) => {
      const state = await status(context, 'poll');
      return state.ok ? ok({ state: state.value }) : state;
    },
    monitor: (context) =>
      ask(context, 'monitor', async (session) => {
        const answer = await session.ask(CHASSIS_STATUS_COMMAND, true);
        return answer.ok ? ok(undefined) : answer;
      }),
  },
});

function status(context: Asked, purpose: Purpose): Promise<DeviceAnswer<'on' | 'off'>> {
  return ask(context, purpose, async (session) => {
    const answer = await session.ask(CHASSIS_STATUS_COMMAND, true);
    if (!answer.ok) return answer;
    const chassis = readChassisStatus(answer.value);
    if (chassis === undefined)
      return fail({ kind: 'useless-answer', what: 'the chassis status response is too short' });
    if (chassis.troubles.length > 0)
      context.log('warning', `${where(context)} reports ${chassis.troubles.join(', ')}`);
    return ok(chassis.power);
  });
}

/** A BMC that responds with one of these codes is not ready, so its power status may be outdated. */
const NOT_READY: readonly number[] = [
  COMPLETION_CODE.busy,
  COMPLETION_CODE.starting,
  COMPLETION_CODE.updatingFirmware,
  COMPLETION_CODE.updatingRecords,
];

/** Returns whether a command may have been rejected because the power is already in the requested state. */
function isRejection(fault: IpmiFault): boolean {
  return fault.kind === 'command-refused' && !NOT_READY.includes(fault.completion);
}

async function readPower(session: IpmiSession): Promise<string | undefined> {
  const response = await session.ask(CHASSIS_STATUS_COMMAND, true);
  return response.ok ? readChassisStatus(response.value)?.power : undefined;
}

const UNDECIDED: readonly number[] = [
  COMPLETION_CODE.notInThisState,
  COMPLETION_CODE.timeout,
  COMPLETION_CODE.notProvided,
  COMPLETION_CODE.duplicate,
];

/**
 * Returns whether an error leaves the outcome of a power command unknown. A command whose response was lost may have
 * been executed, and some BMCs reject a command if the power is already in the requested state. The status query that
 * follows resolves both cases.
 */
function isUndecided(fault: IpmiFault): boolean {
  if (fault.kind === 'command-refused') return UNDECIDED.includes(fault.completion);
  return fault.kind === 'no-answer' && fault.step === 'command';
}

async function ask<Value>(
  context: Asked,
  purpose: Purpose,
  work: (session: IpmiSession) => Promise<Result<Value, IpmiFault>>,
): Promise<DeviceAnswer<Value>> {
  const { parameters } = context;
  const secrets = await readSecrets(context);
  if (!secrets.ok) return secrets;
  const login = readIpmiLogin({
    username: parameters.username,
    ...secrets.value,
    suites: parameters.cipher === 'auto' ? SUITES_AUTO : [Number(parameters.cipher)],
    privilege: parameters.privlvl,
    repeatMs: parameters.ipmi_repeat,
    loginMs: parameters.login_timeout,
    commandMs: parameters.shell_timeout,
  });
  if (!login.ok) return fail(tell(context, login.fault));
  const address = { host: parameters.ip, port: parameters.ipport };
  const client = bmcClient(address, login.value, context.monotonicNow());
  const request = client[purpose](work, context).then((answer) =>
    answer.ok ? answer : fail(tell(context, answer.fault)),
  );
  // A canceled session logs out in the background.
  return unlessAborted(context.signal, request);
}

type Secrets = { readonly password: string; readonly kg: Uint8Array | undefined };

async function readSecrets(context: Asked): Promise<DeviceAnswer<Secrets>> {
  const { kg, hexadecimal_kg: digits, lanplus, password_script: script } = context.parameters;
  if (!lanplus)
    return fail('lanplus=false: only IPMI 2.0 is supported; remove the lanplus parameter');
  if (kg !== undefined && digits !== undefined)
    return fail('kg and hexadecimal_kg are both set; set only one of them');
  const group = digits === undefined ? utf8(kg) : bytesOf(digits);
  if (script === undefined) return ok({ password: context.parameters.password ?? '', kg: group });
  // The script's output is the password, so it must never appear in an error message.
  const { code, stdout, failure } = await context.run([script]);
  if (code !== 0)
    return fail(`password_script ${script} failed: ${failure ?? `exit code ${code ?? 'unknown'}`}`);
  return ok({ password: stdout.replace(/\r?\n$/, ''), kg: group });
}

function utf8(text: string | undefined): Uint8Array | undefined {
  return text === undefined ? undefined : new TextEncoder().encode(text);
}

function bytesOf(digits: string): Uint8Array {
  return Uint8Array.from(digits.replace(/^0x/i, '').match(/../g) ?? [], (pair) =>
    parseInt(pair, 16),
  );
}

function where({ parameters }: Asked): string {
  return `BMC ${parameters.ip} port ${parameters.ipport}`;
}

function tell(context: Asked, fault: IpmiFault): string {
  const { username, privlvl } = context.parameters;
  return describeIpmiFault(fault, { where: where(context), username, privilege: privlvl });
}

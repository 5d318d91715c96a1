/** A Redfish service (DMTF DSP0266) for one machine. It maps requests to responses and has no socket of its own. */
import { randomBytes } from 'node:crypto';
import { isRecord } from '@holdfast/base';
import type { OutletBank } from '../bank.ts';
import { labNowMs } from '../clock.ts';
import type { OutletCommand } from '../command.ts';
import type { PduEventSource } from '../event-log.ts';
import type { RedfishConfig, RedfishUser } from './config.ts';
import {
  REDFISH_RESET,
  REDFISH_ROOT,
  REDFISH_SESSIONS,
  REDFISH_SYSTEMS,
  type RedfishInventory,
  redfishResource,
} from './resources.ts';
import { REDFISH_VENDORS, type RedfishMessage } from './vendors.ts';

/** The monitor of the most recent reset task. The service keeps no older tasks. */
const TASK_MONITOR = `${REDFISH_ROOT}/TaskService/TaskMonitors/1`;

/** Maps each reset type to an outlet command. Reset types that require power have no effect while the system is off. */
const RESETS: ReadonlyMap<string, OutletCommand> = new Map([
  ['On', 'on'],
  ['ForceOn', 'on'],
  ['ForceOff', 'off'],
  ['GracefulShutdown', 'off'],
  ['ForceRestart', 'reboot'],
  ['GracefulRestart', 'reboot'],
  ['PowerCycle', 'reboot'],
]);

export type RedfishRequest = {
  readonly method: string;
  readonly path: string;
  readonly body: unknown;
  /** The credentials of HTTP Basic authentication. */
  readonly login: { readonly name: string; readonly password: string } | undefined;
  /** The value of the `X-Auth-Token` header. */
  readonly token: string | undefined;
  readonly peer: { readonly address: string; readonly port: number };
};

export type RedfishResponse = {
  readonly status: number;
  readonly body?: object;
  readonly headers?: Readonly<Record<string, string>>;
  /** Whether the request reached the power button. The `loseAnswers` fault drops only such responses. */
  readonly isPowerCommand?: boolean;
};

const UNAUTHORIZED: RedfishResponse = {
  ...error(401, 'NoValidSession', 'A valid session or valid credentials are required.'),
  headers: { 'WWW-Authenticate': 'Basic realm="Redfish"' },
};
const WRONG_METHOD = error(405, 'OperationNotAllowed', 'The resource does not allow this method.');
const NOT_FOUND = error(404, 'ResourceMissingAtURI', 'There is no resource at this URI.');

/** The service of one BMC, with its sessions and its cached power state. */
export class RedfishService {
  readonly #config: RedfishConfig;
  readonly #bank: OutletBank;
  readonly #inventory: RedfishInventory;
  /** Maps each session token to its user. */
  readonly #sessions = new Map<string, RedfishUser>();
  #cached = { state: '', expiresAtMs: 0 };

  /** The bank has one outlet, which acts as the machine's power button. */
  constructor(config: RedfishConfig, bank: OutletBank) {
    const vendor = REDFISH_VENDORS[config.vendor];
    const unused = Array.from({ length: config.systems - 1 }, (_, index) => String(index + 2));
    this.#config = config;
    this.#bank = bank;
    this.#inventory = {
      name: config.name,
      vendor,
      systemIds: [vendor.systemId, ...unused],
      resetTypes: [...RESETS.keys()],
      powerState: () => this.#powerState(),
    };
  }

  get sessions(): number {
    return this.#sessions.size;
  }

  respond(request: RedfishRequest): RedfishResponse {
    return this.#bank.faults.unreadable &&
      request.method === 'GET' &&
      request.path.includes('/Systems/')
      ? error(500, 'InternalError', 'The state of the system is not available.')
      : this.#dispatch(request);
  }

  #dispatch(request: RedfishRequest): RedfishResponse {
    const { vendor } = this.#inventory;
    const path = request.path.replace(/\/$/, '');
    if (vendor.trailingSlash === 'redirect' && path === request.path)
      return { status: 308, headers: { Location: `${path}/` } };
    if (path === '/redfish') return { status: 200, body: { v1: `${REDFISH_ROOT}/` } };
    if (path === REDFISH_ROOT) return this.#read(path, request);
    if (this.#bank.faults.busy) return messageResponse(vendor.sessionLimit);
    if (path === REDFISH_SESSIONS && request.method === 'POST') return this.#logIn(request);
    const user = this.#authenticate(request);
    if (user === undefined) return UNAUTHORIZED;
    if (path.startsWith(`${REDFISH_SESSIONS}/`) && request.method === 'DELETE')
      return this.#logOut(path.slice(REDFISH_SESSIONS.length + 1), request);
    return path.endsWith(REDFISH_RESET)
      ? this.#reset(path, request, user)
      : this.#read(path, request);
  }

  #read(path: string, { method }: RedfishRequest): RedfishResponse {
    if (path === TASK_MONITOR && this.#config.tasks) return this.#task();
    const body = redfishResource(path, this.#inventory);
    if (body === undefined) return NOT_FOUND;
    return method === 'GET' ? { status: 200, body } : WRONG_METHOD;
  }

  #reset(path: string, request: RedfishRequest, user: RedfishUser): RedfishResponse {
    const { systemIds, resetTypes } = this.#inventory;
    const system = systemIds.findIndex((id) => path === `${REDFISH_SYSTEMS}/${id}${REDFISH_RESET}`);
    if (system < 0) return NOT_FOUND;
    if (request.method !== 'POST') return WRONG_METHOD;
    if (user.readOnly === true)
      return error(403, 'InsufficientPrivilege', 'The account may not switch the power.');
    const command = RESETS.get(textOf(request.body, 'ResetType'));
    if (command === undefined)
      return error(
        400,
        'ActionParameterNotSupported',
        `ResetType must be one of ${resetTypes.join(', ')}.`,
      );
    return system === 0 ? this.#switch(command, sourceOf(request, user.name)) : { status: 204 };
  }

  #switch(command: OutletCommand, by: PduEventSource): RedfishResponse {
    const { busy, sameState, success } = this.#inventory.vendor;
    if (this.#bank.takeBusy()) return messageResponse(busy);
    if (sameState !== undefined && this.#bank.outlets[0]?.power === command)
      return messageResponse(sameState);
    const isRefused = this.#bank.order(1, command, by) === 'refused';
    const accepted = success === undefined ? { status: 204 } : messageResponse(success);
    const immediate = isRefused
      ? error(500, 'InternalError', 'The power control failed.')
      : accepted;
    return { ...(this.#config.tasks ? runningTask() : immediate), isPowerCommand: true };
  }

  /** A task monitor returns 202 while the task runs, and then the result of the operation. */
  #task(): RedfishResponse {
    if (this.#bank.faults.refuse) return error(500, 'InternalError', 'The power control failed.');
    return this.#bank.outlets[0]?.isPending === true ? runningTask() : { status: 204 };
  }

  #powerState(): string {
    const nowMs = labNowMs();
    if (nowMs < this.#cached.expiresAtMs) return this.#cached.state;
    const [shown] = this.#bank.shown();
    const [steady, changing] =
      shown?.power === 'on' ? ['On', 'PoweringOff'] : ['Off', 'PoweringOn'];
    const isChanging = shown?.isPending === true && this.#bank.outlets[0]?.ordered !== shown.power;
    const state = isChanging ? changing : steady;
    this.#cached = { state, expiresAtMs: nowMs + this.#config.cacheMs };
    return state;
  }

  #authenticate(request: RedfishRequest): RedfishUser | undefined {
    const { token, login } = request;
    if (token !== undefined) return this.#sessions.get(token);
    return login === undefined
      ? undefined
      : this.#checkPassword(login.name, login.password, request);
  }

  #checkPassword(name: string, password: string, request: RedfishRequest): RedfishUser | undefined {
    const user = this.#config.users.find(
      (each) => each.name === name && each.password === password,
    );
    if (user === undefined)
      this.#bank.log.add({ kind: 'session', what: 'denied', user: name }, sourceOf(request, name));
    return user;
  }

  #logIn(request: RedfishRequest): RedfishResponse {
    const name = textOf(request.body, 'UserName');
    const user = this.#checkPassword(name, textOf(request.body, 'Password'), request);
    if (user === undefined) return UNAUTHORIZED;
    const isFull = this.#sessions.size >= this.#config.sessions;
    const what = isFull ? 'busy' : 'opened';
    this.#bank.log.add({ kind: 'session', what, user: name }, sourceOf(request, name));
    if (isFull) return messageResponse(this.#inventory.vendor.sessionLimit);
    const token = randomBytes(16).toString('hex');
    this.#sessions.set(token, user);
    const location = `${REDFISH_SESSIONS}/${token}`;
    return {
      status: 201,
      headers: { 'X-Auth-Token': token, Location: location },
      body: {
        '@odata.id': location,
        '@odata.type': '#Session.v1_3_0.Session',
        Id: token,
        Name: 'Session',
        UserName: name,
      },
    };
  }

  #logOut(token: string, request: RedfishRequest): RedfishResponse {
    const user = this.#sessions.get(token)?.name;
    if (user === undefined) return NOT_FOUND;
    this.#sessions.delete(token);
    this.#bank.log.add({ kind: 'session', what: 'closed', user }, sourceOf(request, user));
    return { status: 204 };
  }
}

function runningTask(): RedfishResponse {
  return {
    status: 202,
    headers: { Location: TASK_MONITOR },
    body: { '@odata.type': '#Task.v1_4_3.Task', Id: '1', Name: 'Reset', TaskState: 'Running' },
  };
}

function sourceOf({ peer }: RedfishRequest, user: string): PduEventSource {
  return { kind: 'redfish', ...peer, user };
}

function error(status: number, key: string, text: string): RedfishResponse {
  return messageResponse({ status, id: `Base.1.8.${key}`, text });
}

function messageResponse({ status, id, text }: RedfishMessage): RedfishResponse {
  const info = [{ '@odata.type': '#Message.v1_0_8.Message', MessageId: id, Message: text }];
  return { status, body: { error: { code: id, message: text, '@Message.ExtendedInfo': info } } };
}

function textOf(body: unknown, field: string): string {
  const value = isRecord(body) ? body[field] : undefined;
  return typeof value === 'string' ? value : '';
}

/**
 * A Redfish client for the duration of one fencing action. It retries, follows redirects within the BMC, and uses
 * HTTP Basic authentication: a BMC has few sessions, and an agent that is killed could not close its own.
 */
import type { DeviceAnswer } from '@holdfast/agent';
import { fail, isRecord, ok, redactSecretValues, type Result } from '@holdfast/base';
import {
  type DeviceEndpoint,
  type HttpResponse,
  type Transport,
  type TransportError,
} from '@holdfast/device-http';
import type { BmcMemory } from './memory.ts';
import { describeResponse, isBusy } from './messages.ts';
import type { RedfishContext } from './parameters.ts';

const REDIRECTS_MAX = 3;
const REDIRECT_STATUSES: readonly number[] = [301, 302, 307, 308];
const QUOTE_CHARS_MAX = 300;
/** The pause before a request is repeated. */
export const RETRY_PAUSE_MS = 250;
const LOGIN_PAUSE_MS = 1000;

type ClientUse = {
  readonly memory: BmcMemory;
  /** Whether the action is one of the cluster's periodic queries. */
  readonly isPeriodic: boolean;
};

type Exchange = Result<HttpResponse, TransportError>;

export class RedfishClient {
  readonly context: RedfishContext;
  readonly memory: BmcMemory;
  readonly #isPeriodic: boolean;
  readonly #settings: DeviceEndpoint;
  readonly #transport: Transport;
  /** Set when the BMC rejects the credentials. They are not sent again, because BMCs lock an account after a few failures. */
  #denial: TransportError | undefined;

  constructor(
    context: RedfishContext,
    settings: DeviceEndpoint,
    transport: Transport,
    use: ClientUse,
  ) {
    this.memory = use.memory;
    this.#isPeriodic = use.isPeriodic;
    this.context = context;
    this.#settings = settings;
    this.#transport = transport;
  }

  /** Returns the JSON object at a link. Anything but a current response with status 200 is an error. */
  async get(link: string): Promise<DeviceAnswer<object>> {
    const sent = await this.send(link);
    if (!sent.ok) return fail(sent.fault.text);
    const { status, json, ageSeconds } = sent.value;
    const request = `GET ${this.quote(link)}`;
    if (status !== 200) {
      const advice =
        status === 404 ? '; check systems_uri and redfish_uri, and that Redfish is enabled' : '';
      return fail(`${request} failed (${this.describe(sent.value)})${advice}`);
    }
    if (!isRecord(json))
      return fail(
        `the response to ${request} is not a JSON object; check that ip and ipport belong to a Redfish service`,
      );
    if (ageSeconds > 0)
      return fail(
        `the response to ${request} comes from a cache and is ${ageSeconds} s old; connect to the BMC directly`,
      );
    // The service root requires no login.
    if (link !== this.context.parameters.redfish_uri) this.memory.isLoginValid = true;
    return ok(json);
  }

  /**
   * Sends a GET request, or a POST request if there is a body, and repeats it while the BMC is unreachable or busy. A
   * POST request whose response was lost is not repeated, because only the caller knows whether that is necessary.
   */
  async send(link: string, body?: object): Promise<Exchange> {
    const { monotonicNow, parameters, signal } = this.context;
    const startedAt = monotonicNow();
    for (;;) {
      const sent = await this.#followRedirects(link, body);
      const limitMs = this.#retryLimitMs(sent, body !== undefined);
      if (signal.aborted || monotonicNow() - startedAt + RETRY_PAUSE_MS >= limitMs) {
        if (sent.ok || sent.fault.kind === 'permanent') return sent;
        const advice =
          sent.fault.kind === 'unreachable'
            ? "check the cable, ip, ipport and the machine's power supply"
            : `if the BMC is slow, increase shell_timeout (now ${parameters.shell_timeout} ms)`;
        return fail({ ...sent.fault, text: `no response (${sent.fault.text}); ${advice}` });
      }
      await this.context.sleep(RETRY_PAUSE_MS);
    }
  }

  /** Describes a rejection for an error message. */
  describe(response: HttpResponse): string {
    return this.quote(describeResponse(response));
  }

  /**
   * Prepares text from the BMC for a log. A server can echo the request, and the daemon cannot mask a password that it
   * does not know, such as the output of `password_script`.
   */
  quote(text: string): string {
    const { password, credentials } = this.#settings;
    const masked = redactSecretValues(text, [password, credentials]);
    const shortened =
      masked.length > QUOTE_CHARS_MAX ? `${masked.slice(0, QUOTE_CHARS_MAX)}…` : masked;
    return shortened.replace(/\p{Cc}+/gu, ' ');
  }

  /** Returns how long after the first attempt a request with this result may be repeated. */
  #retryLimitMs(sent: Exchange, isPost: boolean): number {
    const { login_timeout: connectMs, shell_timeout: responseMs } = this.context.parameters;
    if (sent.ok) return isBusy(sent.value) ? responseMs : 0;
    switch (sent.fault.kind) {
      case 'unreachable':
        return connectMs;
      case 'unanswered':
        return isPost ? 0 : responseMs;
      case 'permanent':
        return 0;
    }
  }

  async #followRedirects(link: string, body: object | undefined): Promise<Exchange> {
    let url = this.#resolve(link, this.#settings.origin);
    for (let redirects = 0; redirects <= REDIRECTS_MAX; redirects += 1) {
      if (!url.ok) return url;
      const sent = await this.#sendOnce(url.value, body);
      if (!sent.ok) return sent;
      const { status, location } = sent.value;
      if (!REDIRECT_STATUSES.includes(status) || location === undefined) return sent;
      url = this.#resolve(location, url.value);
    }
    const text = `${this.quote(link)} is redirected more than ${REDIRECTS_MAX} times; check that ip and ipport belong to a Redfish service`;
    return fail({ kind: 'permanent', text });
  }

  /** Resolves a link or redirect. Another origin is rejected, because it would get the password and could report Off. */
  #resolve(link: string, base: URL): Result<URL, TransportError> {
    const url = URL.canParse(link, base.href) ? new URL(link, base) : undefined;
    if (url?.origin === this.#settings.origin.origin) return ok(url);
    const target =
      url === undefined ? 'an invalid URL' : this.quote(`${url.protocol}//${url.host}`);
    const text = `the service refers to ${target}, but the agent sends requests only to the configured address; if that is the same BMC, set ip and ipport accordingly`;
    return fail({ kind: 'permanent', text });
  }

  async #sendOnce(url: URL, body: object | undefined): Promise<Exchange> {
    if (this.#denial !== undefined) return fail(this.#denial);
    const {
      username,
      login_timeout: connectMs,
      shell_timeout: responseMs,
    } = this.context.parameters;
    const keepsAlive = this.#isPeriodic && this.context.parameters.keep_alive;
    const path = url.pathname + url.search;
    const headers = {
      Authorization: `Basic ${this.#settings.credentials}`,
      'OData-Version': '4.0',
      'User-Agent': 'holdfast-fence-redfish',
    };
    const sent = await this.#transport({ path, headers, body, connectMs, responseMs, keepsAlive });
    if (!sent.ok || sent.value.status !== 401 || isBusy(sent.value)) return sent;
    // A stray 401 must not fail fencing, so credentials that were valid until now get one more attempt.
    const mayBeStray = this.memory.isLoginValid === true && !this.#isPeriodic;
    this.memory.isLoginValid = false;
    if (mayBeStray) {
      await this.context.sleep(LOGIN_PAUSE_MS);
      return this.#sendOnce(url, body);
    }
    const text = `login denied for user ${username} (HTTP 401); check the user name and password, that the account is not locked, and that HTTP Basic authentication is enabled`;
    this.#denial = { kind: 'permanent', text };
    return fail(this.#denial);
  }
}

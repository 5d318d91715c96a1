/** The differences between the Redfish services of BMC vendors that affect power control, as their users report them. */

export type RedfishMessage = {
  readonly status: number;
  readonly id: string;
  readonly text: string;
};

export type RedfishVendor = {
  /** The ID of the computer system, which is the last segment of its URI. */
  readonly systemId: string;
  /** `links` if all links end with a slash, or `redirect` if a request without one is redirected. */
  readonly trailingSlash: 'ignored' | 'links' | 'redirect';
  /** Whether the reset action lists the reset types that it accepts. */
  readonly listsResetTypes: boolean;
  /** The response to an accepted reset, which has the format of an error. If undefined, the response is 204. */
  readonly success: RedfishMessage | undefined;
  /** The response to a reset if the system is already in the requested state. If undefined, the reset is accepted. */
  readonly sameState: RedfishMessage | undefined;
  /** The response to a reset while the BMC is busy. */
  readonly busy: RedfishMessage;
  readonly sessionLimit: RedfishMessage;
};

const GENERIC: RedfishVendor = {
  systemId: '1',
  trailingSlash: 'ignored',
  listsResetTypes: true,
  success: undefined,
  sameState: undefined,
  busy: {
    status: 503,
    id: 'Base.1.8.ServiceTemporarilyUnavailable',
    text: 'The BMC is busy.',
  },
  sessionLimit: {
    status: 503,
    id: 'Base.1.8.SessionLimitExceeded',
    text: 'All sessions are in use.',
  },
};

const SUCCESS: RedfishMessage = {
  status: 200,
  id: 'Base.1.4.Success',
  text: 'The request succeeded.',
};

/** An iLO sends this error both if the system is in the requested state and shortly after the state has changed. */
const ILO_WRONG_STATE: RedfishMessage = {
  status: 400,
  id: 'iLO.2.14.InvalidOperationForSystemState',
  text: 'The power state does not allow this operation.',
};

export const REDFISH_VENDORS = {
  generic: GENERIC,
  idrac: {
    ...GENERIC,
    systemId: 'System.Embedded.1',
    sameState: {
      status: 409,
      id: 'IDRAC.2.8.PSU501',
      text: 'The server is already in the requested power state.',
    },
    busy: { status: 500, id: 'IDRAC.2.8.SYS518', text: 'The iDRAC is not ready.' },
    sessionLimit: { ...GENERIC.sessionLimit, id: 'IDRAC.2.8.RAC0218' },
  },
  ilo: {
    ...GENERIC,
    trailingSlash: 'links',
    success: SUCCESS,
    sameState: ILO_WRONG_STATE,
    busy: ILO_WRONG_STATE,
  },
  supermicro: { ...GENERIC, trailingSlash: 'redirect', listsResetTypes: false, success: SUCCESS },
} as const satisfies Readonly<Record<string, RedfishVendor>>;

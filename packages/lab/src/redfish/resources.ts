/** The read-only resources of the simulated Redfish service. */
import type { RedfishVendor } from './vendors.ts';

export const REDFISH_ROOT = '/redfish/v1';
export const REDFISH_SYSTEMS = `${REDFISH_ROOT}/Systems`;
export const REDFISH_SESSIONS = `${REDFISH_ROOT}/SessionService/Sessions`;
export const REDFISH_RESET = '/Actions/ComputerSystem.Reset';

export type RedfishInventory = {
  readonly name: string;
  readonly vendor: RedfishVendor;
  /** The IDs of the computer systems. The first is the machine. */
  readonly systemIds: readonly string[];
  readonly resetTypes: readonly string[];
  /** Returns the machine's `PowerState`. */
  readonly powerState: () => string;
};

/** Returns the resource at a path without a trailing slash, or undefined if there is none. */
export function redfishResource(path: string, inventory: RedfishInventory): object | undefined {
  const { vendor, systemIds } = inventory;
  const systems = systemIds.map((id) => `${REDFISH_SYSTEMS}/${id}`);
  switch (path) {
    case REDFISH_ROOT:
      return serviceRoot(inventory);
    case REDFISH_SYSTEMS:
      return collection(
        path,
        'ComputerSystem',
        systems.map((each) => link(vendor, each)),
      );
    case `${REDFISH_ROOT}/Chassis`:
      return collection(path, 'Chassis', []);
    case `${REDFISH_ROOT}/Managers`:
      return collection(path, 'Manager', []);
    default:
      return systems.includes(path)
        ? computerSystem(path, path === systems[0], inventory)
        : undefined;
  }
}

function serviceRoot({ name, vendor }: RedfishInventory): object {
  return {
    '@odata.id': `${REDFISH_ROOT}/`,
    '@odata.type': '#ServiceRoot.v1_5_0.ServiceRoot',
    Id: 'RootService',
    Name: name,
    RedfishVersion: '1.8.0',
    Systems: link(vendor, REDFISH_SYSTEMS),
    Chassis: link(vendor, `${REDFISH_ROOT}/Chassis`),
    Managers: link(vendor, `${REDFISH_ROOT}/Managers`),
    Links: { Sessions: link(vendor, REDFISH_SESSIONS) },
  };
}

function computerSystem(path: string, isMachine: boolean, inventory: RedfishInventory): object {
  const { name, vendor, resetTypes } = inventory;
  return {
    ...link(vendor, path),
    '@odata.type': '#ComputerSystem.v1_13_0.ComputerSystem',
    Id: path.slice(REDFISH_SYSTEMS.length + 1),
    Name: isMachine ? name : 'Unused system',
    SystemType: 'Physical',
    Manufacturer: 'Holdfast',
    Model: 'Simulated server',
    PowerState: isMachine ? inventory.powerState() : 'Off',
    Status: { State: 'Enabled', Health: 'OK' },
    Actions: {
      '#ComputerSystem.Reset': {
        target: link(vendor, path + REDFISH_RESET)['@odata.id'],
        ...(vendor.listsResetTypes ? { 'ResetType@Redfish.AllowableValues': resetTypes } : {}),
      },
    },
  };
}

function collection(path: string, memberType: string, members: readonly object[]): object {
  return {
    '@odata.id': path,
    '@odata.type': `#${memberType}Collection.${memberType}Collection`,
    Name: path.slice(REDFISH_ROOT.length + 1),
    'Members@odata.count': members.length,
    Members: members,
  };
}

function link({ trailingSlash }: RedfishVendor, path: string): { readonly '@odata.id': string } {
  return { '@odata.id': trailingSlash === 'links' ? `${path}/` : path };
}

/** Describes the settings that tie a project to one node, but that do not prevent a start on the other. */
import { ownValue } from '@holdfast/base';
import type { Configuration, ServiceDefinition } from './configuration.ts';
import type { ComposeStorage } from './project.ts';
import { devicePaths } from './requirements.ts';
import { engineSocketOf, hostnameSource } from './services.ts';

const STATELESS_DEVICE = /^\/dev\/(net\/tun|fuse|kvm|dri|nvidia|null|zero|u?random|kmsg|drbd)/;

export function findCaveats(
  configuration: Configuration,
  storage: readonly ComposeStorage[],
): readonly string[] {
  const writers = storage
    .filter(({ placement }) => placement === 'relocated' || placement === 'on-volume')
    .flatMap(({ uses }) => uses.flatMap(({ service, isReadOnly }) => (isReadOnly ? [] : service)));
  return [
    ...Object.entries(configuration.services).flatMap(([name, service]) =>
      [
        ...(writers.includes(name) ? changingHostname(service) : []),
        ...hostMounts(service),
        ...outsideReferences(service),
        ...changingAddresses(configuration, service),
      ].map((text) => `service ${name} ${text}`),
    ),
    ...Object.entries(configuration.networks ?? {})
      .filter(([, { external }]) => external === true)
      .map(
        ([key, { name = key }]) =>
          `other containers on the external network ${name} do not move with the project; set them up with --with, or run them on both nodes`,
      ),
    ...storage
      .filter(
        ({ key, placement }) =>
          placement === 'read-only' &&
          ownValue(configuration.volumes ?? {}, key)?.external === true,
      )
      .map(
        ({ key }) =>
          `the external volume ${key} is neither copied nor compared; keep its contents equal on both nodes`,
      ),
  ];
}

function changingHostname(service: ServiceDefinition): readonly string[] {
  const source = hostnameSource(service);
  if (source === 'file' || source === 'agent') return [];
  return [
    `gets another host name at every ${source === 'node' ? 'move' : 'start'}; if it names its data after the host, set hostname: in the Compose file`,
  ];
}

function hostMounts(service: ServiceDefinition): readonly string[] {
  const socket = engineSocketOf(service);
  const sources = (service.volumes ?? []).map(({ source = '' }) => source);
  return [
    ...(socket === undefined
      ? []
      : [
          `can reach the engine's socket through ${socket}; any containers and volumes that it creates stay on one node, so declare them in the Compose file`,
        ]),
    ...devicePaths(service)
      .filter((path) => !STATELESS_DEVICE.test(path))
      .map((path) => `uses each node's own device ${path}; data on that device is not replicated`),
    ...sources
      .filter((path) => path !== socket && /^\/.*(\.sock(et)?|_socket)$/.test(path))
      .map(
        (path) =>
          `uses the socket ${path}; its server must run on both nodes, or move with the project`,
      ),
    ...sources
      .filter((path) => /^\/(etc|var\/lib\/dbus)\/(machine-id|hostname)$/.test(path))
      .map(
        (path) =>
          `mounts ${path}, which differs between the nodes; if it must not change, mount a copy from the project directory`,
      ),
  ];
}

function outsideReferences(service: ServiceDefinition): readonly string[] {
  const {
    network_mode: network,
    ipc,
    pid,
    volumes_from: lenders = [],
    external_links: links = [],
  } = service;
  const names = [network, ipc, pid, ...lenders]
    .flatMap((entry = '') => /^container:([^:]+)/.exec(entry)?.[1] ?? [])
    .concat(links.map((link) => link.replace(/:.*/, '')));
  return [...new Set(names)].map(
    (name) =>
      `needs the container ${name}; unless that belongs to this project, set it up with --with, or run it on both nodes`,
  );
}

/** Other hosts see these addresses, and the cluster does not announce them. */
function changingAddresses(
  { networks = {} }: Configuration,
  service: ServiceDefinition,
): readonly string[] {
  return Object.entries(service.networks ?? {}).flatMap(([name, attachment]) => {
    const { driver } = ownValue(networks, name) ?? {};
    const { ipv4_address: ip, mac_address: mac = service.mac_address } = attachment ?? {};
    if (driver === 'ipvlan')
      return `has the node's MAC address on the ipvlan network ${name}, so clients lose it after a move until their ARP entries expire; publish its ports instead`;
    if (driver !== 'macvlan' || (ip !== undefined && mac !== undefined)) return [];
    return `may get another IP or MAC address on the macvlan network ${name} at every start; set ipv4_address and mac_address`;
  });
}

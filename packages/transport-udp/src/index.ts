export { describeUdpFault, type UdpAddress, type UdpFault } from './fault.ts';
export { maxUdpPayload, normalizeUdpAddress } from './interfaces.ts';
export type { UdpLinkAddresses } from './link-socket.ts';
export { openUdp, type UdpOptions, type UdpTransport } from './udp.ts';

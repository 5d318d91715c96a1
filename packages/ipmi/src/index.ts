export { describeIpmiFault, type IpmiFault, type IpmiPrivilege } from './fault.ts';
export {
  rakp3Proof,
  type RakpExchange,
  type IpmiSessionKeys,
  rakp2Proof,
  IPMI_SECRET_BYTES,
  ipmiSessionKeys,
  rakp4Proof,
  ipmiUserKey,
} from './keys.ts';
export { PRIVILEGE_LEVEL, type IpmiLogin, type IpmiLoginOptions, readIpmiLogin } from './login.ts';
export {
  IPMI_COMMAND,
  COMPLETION_CODE,
  decodeIpmiRequest,
  encodeIpmiResponse,
  type IpmiRequest,
} from './message.ts';
export {
  decodeIpmiPacket,
  encodeIpmi15Packet,
  encodeRmcpPlusPacket,
  encodeRmcpPong,
  IPMI_PAYLOAD_TYPE,
  type Ipmi15Packet,
  type RmcpPlusPacket,
} from './packet.ts';
export {
  chassisPowerCommand,
  type ChassisPowerVerb,
  readChassisStatus,
  CHASSIS_STATUS_COMMAND,
  readChassisControl,
  writeChassisStatus,
} from './power.ts';
export {
  decodeOpenRequest,
  decodeRakp1,
  decodeRakp3,
  encodeOpenResponse,
  encodeRakp2,
  encodeRakp4,
  encodeRakpRefusal,
  RANDOM_BYTES,
  type Rakp1,
  RMCP_STATUS,
} from './rakp.ts';
export { openIpmiPacket, type IpmiProtection, sealIpmiPacket } from './seal.ts';
export { makeIpmiSession, stepIpmiSession } from './session.ts';
export { type IpmiCipherSuite, suiteById, suiteOf, IPMI_CIPHER_SUITES } from './suites.ts';
export { type BmcAddress, IpmiSession, openIpmiSession, withIpmiSession } from './udp.ts';
export {
  isFreshIpmiSequence,
  makeIpmiSequenceWindow,
  recordIpmiSequence,
  type IpmiSequenceWindow,
} from './window.ts';

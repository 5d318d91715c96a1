export { connectOverSsh, type SshOptions } from './connect.ts';
export { type RemoteOutput, type SshConnection, withRemoteFiles } from './connection.ts';
export { sshFingerprint } from './host-key.ts';
export { generateSshKeyPair } from './key-pair.ts';
export type { SshQuestions } from './questions.ts';
export { parseSshTarget, type SshDestination, type SshTarget } from './target.ts';

/** Reads the key that all nodes share from its configured location, if encryption is enabled. */
import { existsSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fail, ok, type Result } from '@holdfast/base';
import { type CorosyncConf, reliesOnImpliedEncryption } from '@holdfast/corosync-conf';
import {
  describeKeyFault,
  type KeyFault,
  readKeyFile,
  readKeyText,
} from '@holdfast/datagram-crypto';
import { HOLDFASTD_EXIT, type StartFault } from '../cli/exit.ts';
import { CIB_FILE } from '../storage/cib-files.ts';

/** Returns the key, or undefined if datagrams are not encrypted. */
export function readSharedKey(conf: CorosyncConf): Result<Uint8Array | undefined, StartFault> {
  const { sealed, keyFile, key } = conf.totem;
  if (!sealed) return ok(undefined);
  const read =
    keyFile === undefined && key !== undefined
      ? readKeyText(conf.file, key)
      : readKeyFile(keyPathOf(conf));
  if (read.ok) return read;
  const sentence = `${conf.file}: encryption is enabled (secauth or crypto_cipher), but the key cannot be used: ${describeKeyFault(read.fault)}.`;
  return fail({ code: codeOf(read.fault), sentences: [sentence] });
}

function keyPathOf({ file, totem }: CorosyncConf): string {
  return totem.keyFile ?? join(dirname(file), 'authkey');
}

/**
 * Refuses the first start on a file whose ring Corosync 2 would have encrypted. A node that has run before starts as
 * it did then, because its peers are unencrypted too.
 */
export function refuseUnusedKey(
  conf: CorosyncConf,
  text: string,
  stateDirectory: string,
): StartFault | undefined {
  if (conf.totem.sealed || !reliesOnImpliedEncryption(text)) return undefined;
  const hasKey = conf.totem.key !== undefined || existsSync(keyPathOf(conf));
  if (!hasKey || existsSync(join(stateDirectory, CIB_FILE))) return undefined;
  const sentence = `${conf.file}: this node has a cluster key, but totem.secauth is not set, so traffic would not be encrypted as it is by Corosync 2; set secauth: on on all nodes, or secauth: off to join an unencrypted cluster.`;
  return { code: HOLDFASTD_EXIT.config, sentences: [sentence] };
}

function codeOf({ kind }: KeyFault): number {
  switch (kind) {
    case 'absent':
      return HOLDFASTD_EXIT.noInput;
    case 'forbidden':
      return HOLDFASTD_EXIT.permission;
    case 'readable-by-others':
    case 'wrong-length':
    case 'short-text':
    case 'exists':
      return HOLDFASTD_EXIT.config;
    case 'disk':
      return HOLDFASTD_EXIT.io;
  }
}

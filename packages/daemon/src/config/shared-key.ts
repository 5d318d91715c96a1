/** Reads the key that all nodes share from its configured location, if encryption is enabled. */
import { dirname, join } from 'node:path';
import { fail, ok, type Result } from '@holdfast/base';
import type { CorosyncConf } from '@holdfast/corosync-conf';
import {
  describeKeyFault,
  type KeyFault,
  readKeyFile,
  readKeyText,
} from '@holdfast/datagram-crypto';
import { HOLDFASTD_EXIT, type StartFault } from '../cli/exit.ts';

/** Returns the key, or undefined if datagrams are not encrypted. */
export function readSharedKey(conf: CorosyncConf): Result<Uint8Array | undefined, StartFault> {
  const { sealed, keyFile, key } = conf.totem;
  if (!sealed) return ok(undefined);
  const read =
    keyFile === undefined && key !== undefined
      ? readKeyText(conf.file, key)
      : readKeyFile(keyFile ?? join(dirname(conf.file), 'authkey'));
  if (read.ok) return read;
  const sentence = `${conf.file}: encryption is enabled (secauth or crypto_cipher), but the key cannot be used: ${describeKeyFault(read.fault)}.`;
  return fail({ code: codeOf(read.fault), sentences: [sentence] });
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

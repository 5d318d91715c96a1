/** Reads the requests that a joining host sends to a member. */
import { isIP } from 'node:net';
import { fail, ok, parseJson, type Result } from '@holdfast/base';
import { setupNodeName } from '../options.ts';
import { readSshRequest } from '../ssh/requests.ts';
import type { AdmissionRequest, NewMember } from './admission.ts';

/**
 * Parses a request received over the network. Names and addresses are validated strictly, because they are written to
 * a file.
 */
export function parseAdmissionRequest(text: string): Result<AdmissionRequest, string> {
  const read = parseJson(text);
  if (read === undefined) return fail('not a valid crm cluster join request');
  const sshRequest = readSshRequest(read);
  return sshRequest === undefined ? readJoinRequest(read) : ok(sshRequest);
}

function readJoinRequest(read: unknown): Result<AdmissionRequest, string> {
  const request = Object(read) as Partial<
    NewMember & { kind: string; conf: string; isReloaded: boolean; isDry: boolean }
  >;
  const { kind, conf, isReloaded, isDry = false } = request;
  if (kind === 'look') return ok({ kind });
  if (kind === 'take-conf' && typeof conf === 'string')
    return ok({ kind, conf, isDry, ...(isReloaded === undefined ? {} : { isReloaded }) });
  const member = readNewMember(request);
  return (kind === 'prepare' || kind === 'admit') && member !== undefined
    ? ok({ kind, ...member })
    : fail('not a valid crm cluster join request; both hosts must run the same version');
}

function readNewMember(request: Partial<NewMember>): NewMember | undefined {
  const { node, addresses, addedLinks = [], isReplacement = false, isRepeated = false } = request;
  if (typeof node !== 'string' || !setupNodeName(node).ok) return undefined;
  if (!isAddressList(addresses) || !isAddressList(addedLinks)) return undefined;
  return {
    node,
    addresses,
    ...(addedLinks.length > 0 && { addedLinks }),
    isReplacement,
    isRepeated,
  };
}

function isAddressList(value: unknown): value is readonly string[] {
  return Array.isArray(value) && value.every((each) => isIP(String(each)) !== 0);
}

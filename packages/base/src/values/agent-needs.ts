/**
 * The result of the `preflight` action: what a start needs from the host. The daemon checks each need, because only it
 * knows which mounts, devices and addresses other resources provide.
 */

/** The default is the user that runs the cluster. */
type AsUser = { readonly user?: string | undefined };

export type Need =
  /** Includes the interpreter, the libraries, and the files that the arguments or a script name. */
  | (AsUser & {
      readonly kind: 'program';
      readonly command: readonly string[];
      readonly directory?: string | undefined;
      readonly env?: Readonly<Record<string, string>>;
    })
  /** A program that the agent itself runs. It only has to exist. */
  | { readonly kind: 'tool'; readonly name: string }
  /** A configuration file or key. Its digest is recorded, so do not list data or logs. */
  | (AsUser & { readonly kind: 'file'; readonly path: string; readonly mustMatch?: boolean })
  /** `write` includes free space. With `create`, the start creates the directory if it is missing. */
  | (AsUser & {
      readonly kind: 'directory';
      readonly path: string;
      readonly access?: 'write' | 'create';
    })
  /** No other program may listen on the port. The defaults are TCP and all addresses. */
  | {
      readonly kind: 'port';
      /** Whether the node or another resource must provide `address`. */
      readonly needsAddress?: boolean;
      readonly port: number;
      readonly address?: string | undefined;
      readonly protocol?: 'tcp' | 'udp';
    }
  /** A connected interface for a floating address: `nic`, or else the one in the subnet. */
  | { readonly kind: 'address'; readonly ip: string; readonly nic?: string | undefined }
  | {
      readonly kind: 'mount';
      readonly device: string;
      readonly directory: string;
      readonly type?: string | undefined;
      readonly options?: string | undefined;
    }
  /** Something other than a file that must be the same on all nodes, such as a container image. */
  | {
      readonly kind: 'identity';
      readonly name: string;
      readonly digest: string;
      /** Only digests with the same basis are compared. Change it when you change how the digest is calculated. */
      readonly basis?: string;
    }
  /** Something that cannot be examined before the start. It is only displayed. */
  | { readonly kind: 'unknown'; readonly text: string };

const PREFIX = 'holdfast-need:';

/** The types of each need's fields. A question mark makes a field optional. */
const FIELDS: Readonly<Record<Need['kind'], Readonly<Record<string, string>>>> = {
  program: { command: 'list', directory: 'string?', env: 'table?', user: 'string?' },
  tool: { name: 'string' },
  file: { path: 'string', mustMatch: 'boolean?', user: 'string?' },
  directory: { path: 'string', access: 'string?', user: 'string?' },
  port: { port: 'number', address: 'string?', protocol: 'string?', needsAddress: 'boolean?' },
  address: { ip: 'string', nic: 'string?' },
  mount: { device: 'string', directory: 'string', type: 'string?', options: 'string?' },
  identity: { name: 'string', digest: 'string', basis: 'string?' },
  unknown: { text: 'string' },
};

export function formatNeeds(list: readonly Need[] = []): string {
  return list.map((need) => `${PREFIX}${JSON.stringify(need)}\n`).join('');
}

/** Reads the needs in an agent's output. Throws if one is malformed. */
export function parseNeeds(output: string): readonly Need[] {
  return output
    .split('\n')
    .filter((line) => line.startsWith(PREFIX))
    .map((line, index) => parseNeed(line.slice(PREFIX.length), `need ${index + 1} of the agent`));
}

function parseNeed(json: string, place: string): Need {
  let need: Readonly<Record<string, unknown>>;
  try {
    need = { ...(JSON.parse(json) as object) };
  } catch {
    throw new Error(`${place} is not valid JSON`);
  }
  const [, fields] = Object.entries(FIELDS).find(([kind]) => kind === need['kind']) ?? [];
  if (fields === undefined)
    throw new Error(`${place} has no valid kind; use one of ${Object.keys(FIELDS).join(', ')}`);
  for (const [name, type] of Object.entries(fields)) {
    const wanted = type.replace('?', '');
    const isValid = need[name] === undefined ? type !== wanted : typeOf(need[name]) === wanted;
    if (!isValid) throw new Error(`${place}: ${name} must be a ${wanted}`);
  }
  return need as Need;
}

function typeOf(value: unknown): string {
  if (typeof value !== 'object' || value === null) return typeof value;
  if (Object.values(value).some((each) => typeof each !== 'string')) return 'object';
  return Array.isArray(value) ? 'list' : 'table';
}

/** Replaces the digest of a file that could not be read. Such a file is neither equal nor different. */
export const UNKNOWN_DIGEST = 'unknown';

/** The code of a problem, and the basis of a digest, that concern only a live migration. A failover does not need one. */
export const LIVE_MIGRATION = 'guest-migration';

/** The code of a preflight test that has neither passed nor failed. */
export const PREFLIGHT_FAILED = 'preflight-failed';

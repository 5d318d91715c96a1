/** The description of a service, and the names under which its processes and files are tracked. */
import { resourceFileName } from '@holdfast/base';
import type { TimedAgentContext } from '../agent-context.ts';

export type ServiceProcess = {
  /** The program and its arguments. The program may stay in the foreground, start other processes, or daemonize. */
  readonly command: readonly string[];
  readonly env: Readonly<Record<string, string>>;
  /**
   * The PID file. Its path identifies the service, so it must be different for each resource. The program may write
   * its own PID to this file.
   */
  readonly pidFile: string;
  readonly directory?: string | undefined;
  /** Default: the user who runs the agent. */
  readonly user?: string | undefined;
  /** The signal that is sent to stop the service. Defaults to `SIGTERM`. */
  readonly stopSignal?: string;
  /** Time between the stop signal and SIGKILL. It is shortened to fit the operation's timeout. */
  readonly stopTimeoutMs: number;
  /** Whether a manually started process with the same command counts as the service. Default: true. */
  readonly matchesCommand?: boolean;
  /**
   * Set if the resource has no other processes, in which case all orphaned processes from its operations belong to the
   * service.
   */
  readonly isWholeResource?: boolean;
  /** Whether to run the service in its own cgroup, if the host allows creating one. Default: true. */
  readonly usesCgroup?: boolean;
};

/** The fields that an action's context has but a manually constructed one may lack. */
type OperationDetails = {
  readonly resource?: string;
  readonly task?: string;
  readonly meta?: Readonly<Record<string, string>>;
};

export type ServiceContext = TimedAgentContext & OperationDetails;

/** The minimal context needed to find a service. */
export type ServiceLookupContext = Pick<ServiceContext, 'files' | 'processes'> &
  Partial<ServiceContext>;
export type ServiceLookup = Pick<ServiceProcess, 'pidFile'> & Partial<ServiceProcess>;

/**
 * Environment variables that hold the service's mark. The first is set in the service's processes, the second in its
 * keeper.
 */
export const SERVICE_MARK = 'HOLDFAST_SERVICE';
export const KEEPER_MARK = 'HOLDFAST_SERVICE_KEEPER';

export const SERVICE_CGROUP_PREFIX = 'holdfast-service-';

/**
 * Returns the mark of a service. It is computed, not stored, so the processes can be found after the state
 * files are lost. The namespaces distinguish nodes that share a kernel.
 */
export function serviceMark(context: ServiceLookupContext, { pidFile }: ServiceLookup): string {
  const namespaces = ['pid', 'net'].map((kind) =>
    context.system?.readLink(`/proc/self/ns/${kind}`),
  );
  return uniqueName(pidFile, [context.stateFolder, ...namespaces].join('\0'));
}

/**
 * Returns the path of a state file. The keeper writes the `keeper` file. The `members` file lists the processes of a
 * service that has no keeper.
 */
export function serviceStateFile(
  { stateFolder = '' }: ServiceLookupContext,
  { pidFile }: ServiceLookup,
  kind: 'keeper' | 'members',
): string {
  return `${stateFolder}/${uniqueName(pidFile, '')}.${kind}`;
}

export function serviceLogFile(context: ServiceLookupContext, { pidFile }: ServiceLookup): string {
  const directory = context.logDirectory ?? context.stateFolder ?? '';
  return `${directory}/${resourceFileName(context.resource ?? baseName(pidFile))}.service.log`;
}

export function baseName(path: string): string {
  return path.slice(path.lastIndexOf('/') + 1);
}

/** Returns a name made of a readable prefix and a 64-bit FNV-1a hash. */
function uniqueName(pidFile: string, scope: string): string {
  let hash = 0xcbf29ce484222325n;
  for (const character of `${pidFile}\0${scope}`) {
    hash = BigInt.asUintN(64, (hash ^ BigInt(character.codePointAt(0) ?? 0)) * 0x100000001b3n);
  }
  const readable = baseName(pidFile).replaceAll(/^service-|\.pid$|[^\w.-]/g, '');
  return `${readable.slice(0, 64)}-${hash.toString(16).padStart(16, '0')}`;
}

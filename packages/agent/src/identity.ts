/**
 * Remembers what an agent has started or adopted, so that it is still found after its configured name has changed.
 *
 * PIDs, mount IDs, device numbers and interface indexes are reused after a boot, and mean something else on another
 * node. Every identity is therefore stored with its origin, and is ignored anywhere else.
 */
import { errorMessage, resourceFileName } from '@holdfast/base';
import type { AgentContext, ProcessInfo } from './agent-context.ts';

type FileContext = Pick<AgentContext, 'files'> & Partial<Pick<AgentContext, 'system' | 'log'>>;
type ResourceContext = FileContext &
  Pick<AgentContext, 'stateFolder'> & { readonly resource: string };

/** No method rejects: a resource can run without its identity, and a failed stop gets the node fenced. */
export type Identity<Value extends object> = {
  /** Returns undefined if nothing was remembered on this node since it booted. The fields are not validated. */
  readonly recall: () => Promise<Partial<Value> | undefined>;
  /** Stores the value as JSON, unless it is unchanged. The field name `origin` is reserved. */
  readonly remember: (value: Value) => Promise<void>;
  readonly forget: () => Promise<void>;
};

export type ProcessIdentity = {
  /** Returns the remembered process if it is still running. A later process with the same PID does not count. */
  readonly recall: () => Promise<ProcessInfo | undefined>;
  /** Does nothing if the process does not exist. */
  readonly remember: (pid: number) => Promise<void>;
  readonly forget: () => Promise<void>;
};

/** Returns an identity of the resource. `kind` is a short word that becomes part of the file name. */
export function resourceIdentity<Value extends object>(
  context: ResourceContext,
  kind: string,
): Identity<Value> {
  const name = resourceFileName(context.resource, `${kind}-.json.new`);
  return identityFile(context, `${context.stateFolder}/${kind}-${name}.json`);
}

/** Returns an identity that consists of a PID and the start time of that process. */
export function processIdentity(
  context: ResourceContext & Pick<AgentContext, 'processes'>,
  kind = 'process',
): ProcessIdentity {
  const identity = resourceIdentity<Pick<ProcessInfo, 'pid' | 'startTime'>>(context, kind);
  return {
    recall: async () => {
      const { pid, startTime } = (await identity.recall()) ?? {};
      const found = typeof pid === 'number' ? await context.processes.info(pid) : undefined;
      return found?.isZombie === false && found.startTime === startTime ? found : undefined;
    },
    remember: async (pid) => {
      const found = await context.processes.info(pid);
      if (found !== undefined) await identity.remember({ pid, startTime: found.startTime });
    },
    forget: identity.forget,
  };
}

/** Returns the identity that is stored at `path`. Release 0.3.0 stored no origin, so such a file is accepted. */
export function identityFile<Value extends object>(
  context: FileContext,
  path: string,
): Identity<Value> {
  const { files } = context;
  const warn = (cause: unknown): void => {
    context.log?.('warning', `could not update ${path}: ${errorMessage(cause)}`);
  };
  return {
    recall: async () => {
      try {
        const text = (await files.read(path)) ?? '';
        const { origin, ...value } = JSON.parse(text) as Record<string, unknown>;
        return isFromElsewhere(context, origin) ? undefined : (value as Partial<Value>);
      } catch {
        return undefined;
      }
    },
    remember: async (value) => {
      const text = `${JSON.stringify({ ...value, origin: currentOrigin(context) })}\n`;
      if ((await files.read(path).catch(() => undefined)) !== text)
        await files.write(path, text).catch(warn);
    },
    forget: () => files.remove(path).catch(warn),
  };
}

/** Identifies this boot of this node. The namespaces distinguish nodes that share a kernel. */
export function currentOrigin({ system }: Pick<FileContext, 'system'>): string | undefined {
  const boot = system?.read('/proc/sys/kernel/random/boot_id')?.trim();
  const namespaces = ['pid', 'net'].map((kind) => system?.readLink(`/proc/self/ns/${kind}`));
  return boot === undefined ? undefined : [boot, ...namespaces].join(' ');
}

export function isFromElsewhere(context: Pick<FileContext, 'system'>, origin: unknown): boolean {
  return origin !== undefined && origin !== (currentOrigin(context) ?? origin);
}

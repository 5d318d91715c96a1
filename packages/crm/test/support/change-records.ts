/** Lets a scripted host store the lock and the records of the runner, without running its scripts. */
import { ok } from '@holdfast/base';
import { CHANGE_RECORDS_PATH, SETUP_DIRECTORY } from '@holdfast/crm-status';
import { CHANGE_LOCK_PATH } from '#src/change/lock.js';
import type { NodePair } from '#src/change/nodes.js';
import type { Connector } from '#src/change/run.js';
import type { ClusterHostAccess } from '#src/host/cluster-hosts.js';

function isRunnerFile(path: string): boolean {
  return (
    [CHANGE_RECORDS_PATH, CHANGE_LOCK_PATH].includes(path) ||
    /^\/var\/lib\/holdfast-setup\/\w+\.json$/.test(path)
  );
}

function isRunnerScript([, , script = '', , first = '']: readonly string[]): boolean {
  return (
    script.includes('boot_id') || [CHANGE_LOCK_PATH, `${SETUP_DIRECTORY}/compose`].includes(first)
  );
}

/** The lock is always free, and no process of an earlier command is alive. */
export function withChangeRecords(
  access: ClusterHostAccess,
  files = new Map<string, Buffer>(),
): ClusterHostAccess {
  return {
    end: () => undefined,
    run: (words, options) =>
      isRunnerScript(words)
        ? Promise.resolve(ok({ code: 0, stdout: Buffer.from(''), stderr: '' }))
        : access.run(words, options),
    readFile: (path) =>
      isRunnerFile(path) ? Promise.resolve(ok(files.get(path))) : access.readFile(path),
    writeFile: (path, content, mode) => {
      if (!isRunnerFile(path)) return access.writeFile(path, content, mode);
      files.set(path, Buffer.from(content));
      return Promise.resolve(ok(undefined));
    },
  };
}

export function connectorOf([one, other]: NodePair): Connector {
  const nodes = [
    { ...one, access: withChangeRecords(one.access) },
    { ...other, access: withChangeRecords(other.access) },
  ] as const;
  return (_, act) => act(nodes);
}

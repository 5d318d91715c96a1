/** Serves the agent's calls to `crm_attribute`, `crm_node` and similar tools from the virtual cluster. */
import { hostname } from 'node:os';
import { errorMessage, ok, wallClockNow } from '@holdfast/base';
import { installedVersion } from '@holdfast/base/installation';
import {
  serveToolSocket,
  type Server,
  type ToolSocketAnswer,
  type ToolSocketClient,
} from '@holdfast/ipc';
import { CRM_EXIT, runTool, type ToolRequest } from '@holdfast/pacemaker-tools';
import type { VirtualCluster } from './virtual-cluster.ts';

export type VirtualToolsOptions = {
  readonly path: string;
  readonly cluster: VirtualCluster;
  /** This host's node name in the virtual cluster. */
  readonly node: string;
  /** Called when the agent makes a request that a virtual cluster cannot handle. */
  readonly onUnanswered: (program: string) => void;
};

export function serveVirtualTools(options: VirtualToolsOptions): Promise<Server> {
  return serveToolSocket({
    path: options.path,
    handler: async (client) => {
      const { program } = client.call;
      try {
        return await runCall(options, client);
      } catch (cause) {
        const why = errorMessage(cause);
        const stderr = `${program}: this is a bug in Holdfast: ${why}\n`;
        return { code: CRM_EXIT.software, stdout: '', stderr };
      }
    },
  });
}

async function runCall(
  { cluster, node, onUnanswered }: VirtualToolsOptions,
  client: ToolSocketClient,
): Promise<ToolSocketAnswer> {
  const { program, words, environment } = client.call;
  const steps = runTool({
    ...{ program, words, environment, user: 'root', node: { name: node, id: 1 } },
    ...{ host: hostname(), nowMs: wallClockNow(), version: installedVersion() },
  });
  let step = steps.next();
  while (step.done !== true) {
    const answer = await answerRequest(cluster, client, step.value);
    if (answer === undefined) {
      onUnanswered(program);
      return { code: CRM_EXIT.unsupported, stdout: '', stderr: `${program}: ${UNANSWERED}\n` };
    }
    step = steps.next(answer);
  }
  return step.value;
}

const UNANSWERED = 'this request needs a real cluster, which crm ra test does not provide';

/** Returns the response to a request, or undefined if only a real cluster can handle it. */
function answerRequest(
  cluster: VirtualCluster,
  client: ToolSocketClient,
  { name, params }: ToolRequest,
): unknown {
  if (name === 'cib.read') return ok(cluster.readCib());
  if (name === 'cib.replace') return cluster.replaceCib(params);
  if (name === 'cib.change') return cluster.changeCib(params);
  if (name === 'attribute.update') return cluster.updateAttribute(params);
  if (name === 'attribute.query') return cluster.queryAttributes(params);
  if (name === 'attribute.refresh') return ok({ outcome: '' });
  if (name === 'file.read') return client.readFile(params.path);
  if (name === 'file.write') return client.writeFile(params.path, params.content);
  return name === 'input.read' ? client.readInput() : undefined;
}

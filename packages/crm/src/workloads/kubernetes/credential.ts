/** Creates the agent's service account, and stores its token on both nodes. */
import { shellLine } from '@holdfast/base';
import { kubernetesAgentManifest } from '@holdfast/bootstrap';
import type { RecipeStep } from '../common/plan.ts';
import { AGENT_KUBECONFIG, KUBERNETES_DIRECTORY, LOCAL_API } from './files.ts';
import { FIND_KUBECTL, FIND_PROGRAMS, type KubernetesHosts } from './hosts.ts';

const MANIFEST = `${KUBERNETES_DIRECTORY}/agent-rbac.yaml`;
const KUBECTL = 'kubectl --request-timeout 30s';

/** The token never appears in a plan or in the arguments of a program. */
const WRITE_KUBECONFIG = String.raw`${KUBECTL} apply --filename ${MANIFEST}
field() { ${KUBECTL} --namespace kube-system get secret holdfast-token --output "jsonpath={.data.$1}"; }
for attempt in $(seq 90); do token=$(field token | base64 -d); [ -z "$token" ] || break; sleep 1; done
[ -n "$token" ] || { echo 'kube-controller-manager has not issued a token; check that it runs' >&2; exit 1; }
authority=$(field 'ca\.crt')
umask 077; cat >${AGENT_KUBECONFIG}.new <<END
{ "apiVersion": "v1", "kind": "Config", "current-context": "holdfast",
  "contexts": [{ "name": "holdfast", "context": { "cluster": "pair", "user": "holdfast" } }],
  "clusters": [{ "name": "pair", "cluster": { "server": "$server", "tls-server-name": "kubernetes", "certificate-authority-data": "$authority" } }],
  "users": [{ "name": "holdfast", "user": { "token": "$token" } }] }
END
sync ${AGENT_KUBECONFIG}.new; mv ${AGENT_KUBECONFIG}.new ${AGENT_KUBECONFIG}`;

/** Kubernetes keeps a stored token even after its signing key has been replaced. */
const REPLACE_REJECTED_TOKEN = `if ${KUBECTL} --kubeconfig ${AGENT_KUBECONFIG} get --raw /api 2>&1 | grep -q 'logged in'; then
  ${KUBECTL} --namespace kube-system delete secret holdfast-token; write_kubeconfig
fi`;

/**
 * `kubeconfig` is the administrator's file on the first host. With `isLocal`, each agent uses the API server on its own
 * node, and the last steps then prove that both servers accept the token.
 */
export function credentialSteps(
  hosts: KubernetesHosts,
  kubeconfig: string,
  isLocal: boolean,
): readonly RecipeStep[] {
  const [{ node, hasAccount }] = hosts;
  const prelude = [FIND_PROGRAMS, FIND_KUBECTL];
  const asAdministrator = [...prelude, `export KUBECONFIG=${shellLine(kubeconfig)}`];
  return [
    { kind: 'file', node, path: MANIFEST, content: kubernetesAgentManifest() },
    {
      ...{ kind: 'commands', node, title: "create the agent's credential" },
      commands: [
        ...asAdministrator,
        `server=${isLocal ? LOCAL_API : "$(kubectl config view --minify --output 'jsonpath={.clusters[0].cluster.server}')"}`,
        ...['write_kubeconfig() {', ...WRITE_KUBECONFIG.split('\n'), '}', 'write_kubeconfig'],
        ...REPLACE_REJECTED_TOKEN.split('\n'),
      ],
      undo: hasAccount
        ? []
        : [
            ...asAdministrator,
            `${KUBECTL} delete --ignore-not-found --filename ${MANIFEST} || echo 'warning=the service account kube-system/holdfast could not be deleted'`,
          ],
    },
    {
      kind: 'copy',
      node,
      path: KUBERNETES_DIRECTORY,
      files: [MANIFEST, AGENT_KUBECONFIG],
      isPartial: true,
    },
    ...hosts
      .filter(({ programs }) => programs.has('kubectl') || programs.has('k3s'))
      .map((host): RecipeStep => ({
        ...{
          kind: 'commands',
          node: host.node,
          title: 'verify that the API accepts the credential',
          undo: [],
        },
        commands: [
          ...prelude,
          `list() { ${KUBECTL} --kubeconfig ${AGENT_KUBECONFIG} get --raw /api/v1/nodes; }`,
          'for attempt in $(seq 20); do list 2>/dev/null && exit; sleep 3; done; list',
        ],
      })),
  ];
}

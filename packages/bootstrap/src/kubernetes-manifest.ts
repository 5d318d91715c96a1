/** The Kubernetes objects that give `ocf:holdfast:kubernetes` its credential. */

const ACCOUNT = `apiVersion: v1
kind: ServiceAccount
metadata: { name: holdfast, namespace: kube-system }
automountServiceAccountToken: false
---
# Do not list this Secret in the ServiceAccount: Kubernetes would delete it after a year without use.
apiVersion: v1
kind: Secret
type: kubernetes.io/service-account-token
metadata:
  name: holdfast-token
  namespace: kube-system
  annotations: { kubernetes.io/service-account.name: holdfast }
`;

const ROLES = `apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: { name: holdfast }
rules:
  - { apiGroups: [""], resources: [nodes], verbs: [get, list, patch] }
  - { apiGroups: [""], resources: [nodes/status], verbs: [patch] }
  - { apiGroups: [""], resources: [persistentvolumes], verbs: [list] }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: { name: holdfast }
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: holdfast }
subjects: [{ kind: ServiceAccount, name: holdfast, namespace: kube-system }]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: { name: holdfast, namespace: kube-node-lease }
rules:
  - { apiGroups: [coordination.k8s.io], resources: [leases], verbs: [get] }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: { name: holdfast, namespace: kube-node-lease }
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: Role, name: holdfast }
subjects: [{ kind: ServiceAccount, name: holdfast, namespace: kube-system }]
`;

/** Returns a CEL expression that is true if a map of the Node differs only in the given keys. */
function unchangedExcept(path: string, keys: readonly string[]): string {
  return `>-
        [variables.nodes.map(n, n.${path}.orValue({}))].all(m, m.all(each, each.all(k,
        k in ${JSON.stringify(keys)} ||
        (k in m[0] && k in m[1] && m[0][k] == m[1][k]))))`;
}

const POLICY = `# RBAC cannot limit a patch to certain fields. This policy does, and needs Kubernetes 1.30 or later.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: { name: holdfast }
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
      - { apiGroups: [""], apiVersions: [v1], operations: [UPDATE], resources: [nodes, nodes/status] }
  matchConditions:
    - name: holdfast
      expression: request.userInfo.username == "system:serviceaccount:kube-system:holdfast"
  variables:
    - name: nodes
      expression: "[dyn(oldObject), dyn(object)]"
    - name: taints
      expression: >-
        variables.nodes.map(n, n.?spec.?taints.orValue([]).filter(t,
        !(t.key == "node.kubernetes.io/out-of-service" && t.effect == "NoExecute")))
    - name: conditions
      expression: variables.nodes.map(n, n.?status.?conditions.orValue([]))
  validations:
    - message: Holdfast may change only the out-of-service taint
      expression: variables.taints[0] == variables.taints[1]
    - message: Holdfast may change only the taints in the spec
      expression: ${unchangedExcept('?spec', ['taints'])}
    - message: Holdfast may change only the annotations in the metadata
      expression: ${unchangedExcept('?metadata', ['annotations', 'managedFields'])}
    - message: Holdfast may change only its own annotation
      expression: ${unchangedExcept('metadata.?annotations', ['holdfast/release'])}
    - message: Holdfast may change only the conditions in the status
      expression: ${unchangedExcept('?status', ['conditions'])}
    - message: Holdfast may change only the Ready condition, and only to False
      expression: >-
        size(variables.conditions[0]) == size(variables.conditions[1]) &&
        variables.conditions[0].all(c, c.type == "Ready" || c in variables.conditions[1]) &&
        variables.conditions[1].all(c, (c.type == "Ready" && c.status == "False") || c in variables.conditions[0])
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata: { name: holdfast }
spec: { policyName: holdfast, validationActions: [Deny] }
`;

/** Returns YAML for `kubectl apply`. The token then appears in the Secret `kube-system/holdfast-token`. */
export function kubernetesAgentManifest(): string {
  return [POLICY, ACCOUNT, ROLES].join('---\n');
}

/** Interrupts the setup of Kubernetes with etcd and real kubeadm. */
import {
  bootKubernetesHosts,
  KUBECTL,
  missingKubernetesHosts,
  SETUP_KUBERNETES,
} from '@holdfast/harness/kubernetes-hosts.js';
import type { SystemdHosts } from '@holdfast/harness/systemd-hosts.js';
import t, { type Test } from 'tap';
import { compareWithControl } from './interrupt.ts';

async function prepare(t: Test): Promise<SystemdHosts> {
  const hosts = await bootKubernetesHosts();
  t.teardown(() => hosts.close());
  return hosts;
}

void t.test('Kubernetes', { skip: missingKubernetesHosts() }, (t) =>
  compareWithControl(t, prepare, [
    {
      line: SETUP_KUBERNETES.replace(/^crm | --yes$/g, ''),
      after: ({ two }) => two.until(`${KUBECTL} get nodes`, /haone +Ready[^]*hatwo +Ready/),
    },
  ]),
);

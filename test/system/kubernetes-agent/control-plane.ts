/** A real etcd, API server and controller manager on the host outside a pair of machines. There are no kubelets. */
import { type ChildProcess, spawn } from 'node:child_process';
import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { eventually, eventuallyValue } from '@holdfast/base/test/eventually.js';
import { type EndedProgram, runProgram } from '@holdfast/base/test/run-program.js';
import { kubernetesAgentManifest } from '@holdfast/bootstrap';
import { KUBERNETES_PROGRAMS, KUBERNETES_VERSION } from '@holdfast/harness/kubernetes-hosts.js';
import type { Machines } from '@holdfast/harness/machines.js';
import { stopProcess } from '@holdfast/harness/processes.js';

const BIN = KUBERNETES_PROGRAMS[KUBERNETES_VERSION];
export const WAIT = { timeoutMs: 240_000, intervalMs: 1000 } as const;

export function missingControlPlane(): string | false {
  return (
    ![BIN, '/usr/bin/etcd'].every(existsSync) &&
    'needs Kubernetes and etcd (npm run setup:peers -- --nightly)'
  );
}

export class ControlPlane {
  readonly directory = mkdtempSync(join(tmpdir(), 'hf-kubernetes-'));
  readonly url: string;
  readonly #machines: Machines;
  readonly #processes = new Map<string, ChildProcess>();

  constructor(machines: Machines) {
    this.#machines = machines;
    this.url = `https://${machines.outside}:6443`;
  }

  async start(): Promise<void> {
    const { directory: dir } = this;
    const { outside, runOutside } = this.#machines;
    const common = `--cert-dir ${dir} --apiserver-advertise-address ${outside} --kubernetes-version $(${BIN}/kubeadm version -o short)`;
    const { code, said } = await runOutside(`${BIN}/kubeadm init phase certs all ${common} &&
      ${BIN}/kubeadm init phase kubeconfig super-admin --kubeconfig-dir ${dir} ${common}`);
    if (code !== 0) throw new Error(said);
    this.#launch('etcd', `etcd --data-dir ${dir}/data`);
    this.#launch(
      'api',
      `${BIN}/kube-apiserver --etcd-servers=http://127.0.0.1:2379 --advertise-address=${outside}
      --tls-cert-file=${dir}/apiserver.crt --tls-private-key-file=${dir}/apiserver.key --client-ca-file=${dir}/ca.crt
      --authorization-mode=RBAC --anonymous-auth=false --service-account-issuer=https://kubernetes.default.svc
      --service-account-key-file=${dir}/sa.pub --service-account-signing-key-file=${dir}/sa.key`,
    );
    await eventually(
      'the API is ready',
      async () => (await this.run('get --raw /readyz')).code === 0,
      WAIT,
    );
    this.#launch(
      'controllers',
      `${BIN}/kube-controller-manager --kubeconfig=${dir}/super-admin.conf --leader-elect=false
      --secure-port=0 --service-account-private-key-file=${dir}/sa.key --node-monitor-grace-period=1h
      --controllers=serviceaccount,serviceaccount-token,nodelifecycle,taint-eviction-controller,podgc`,
    );
  }

  /** Applies the manifest, and returns the agent's token. */
  async createToken(): Promise<string> {
    await this.must('apply -f -', kubernetesAgentManifest());
    const read = (): Promise<string> =>
      this.must('-n kube-system get secret holdfast-token -o jsonpath={.data.token}');
    return atob(await eventuallyValue('the token exists', read, (token) => token !== '', WAIT));
  }

  /** Runs kubectl as the administrator. `line` is split at spaces. */
  run(line: string, input = ''): Promise<EndedProgram> {
    const options = [
      `--kubeconfig=${this.directory}/super-admin.conf`,
      `--cache-dir=${this.directory}/cache`,
    ];
    return runProgram(
      [...this.#machines.enterOutside, `${BIN}/kubectl`, ...options, ...line.split(' ')],
      {},
      input,
    );
  }

  async must(line: string, input = ''): Promise<string> {
    const { code, out, err } = await this.run(line, input);
    if (code !== 0) throw new Error(`kubectl ${line}: ${err}`);
    return out;
  }

  signal(name: 'etcd' | 'api', signal: NodeJS.Signals): void {
    this.#processes.get(name)?.kill(signal);
  }

  async close(): Promise<void> {
    await Promise.all([...this.#processes.values()].map((each) => stopProcess(each, 'SIGKILL')));
    rmSync(this.directory, { recursive: true, force: true });
  }

  #launch(name: string, line: string): void {
    const [program = '', ...words] = [...this.#machines.enterOutside, ...line.split(/\s+/)];
    this.#processes.set(name, spawn(program, words, { stdio: 'ignore' }));
  }
}

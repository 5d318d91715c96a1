/**
 * Runs an agent's `drbdadm` and `drbdsetup` commands. The simulated DRBD reads no drbd.conf and has one fixed name, so
 * the commands that depend on either are answered here.
 */
import { InvariantError } from '@holdfast/base';
import type { CommandResult } from '@holdfast/simulated-drbd';
import { DRBD_RESOURCE } from './constraint.ts';
import { refusal } from './drbd-conf.ts';
import type { Replica } from './replica.ts';

const NOT_SIMULATED = 99;
const SUCCESS: CommandResult = { code: 0, stdout: '', stderr: '' };
/** The name of a resource after `drbdsetup rename-resource`. */
const NEW_NAME = 'renamed';

/** What `drbdadm up` prints if the backing device is late, or is another one without metadata. */
export const DEVICE_ERRORS: Readonly<Record<string, string>> = {
  absent: 'open(/dev/vdb) failed: No such file or directory',
  blank: 'No valid meta data found',
};

export function runDrbdCommand(
  replica: Replica,
  words: readonly string[],
  done: (result: CommandResult) => void,
): void {
  const answer =
    words[0] === 'drbdadm' ? answerDrbdadm(replica, words) : answerSetup(replica, words);
  if (answer !== undefined) {
    done(answer);
    return;
  }
  const { isRenamed } = replica.past;
  replica.execute(
    words.map((word) => (word === NEW_NAME ? DRBD_RESOURCE : word)),
    (result) => {
      if (result.code === NOT_SIMULATED) throw new InvariantError(result.stderr);
      const stdout = words[1] === 'show' ? withNodeIds(replica, result.stdout) : result.stdout;
      done({ ...result, stdout: isRenamed ? stdout.replace(DRBD_RESOURCE, NEW_NAME) : stdout });
    },
  );
}

function answerDrbdadm(replica: Replica, words: readonly string[]): CommandResult | undefined {
  const { conf, deviceError = '' } = replica;
  if (words.includes('dump')) return conf.dump(words);
  if (replica.past.isRenamed) return refusal('Failure: (158) Unknown resource');
  // The agent then looks for the metadata of another version of DRBD, which no disk has.
  if (words[1] === 'sh-md-dev') return refusal('no such device');
  const error = DEVICE_ERRORS[deviceError];
  const opensDevice = replica.status() === undefined && ['up', 'get-gi'].includes(words[1] ?? '');
  if (error !== undefined && opensDevice) return refusal(error);
  // The model's ping timeout is fixed.
  const setsPing = words.some((word) => word.startsWith('--ping-timeout='));
  return conf.findRefusal() ?? (setsPing ? SUCCESS : undefined);
}

function answerSetup(replica: Replica, words: readonly string[]): CommandResult | undefined {
  if (words.includes(replica.past.isRenamed ? DRBD_RESOURCE : NEW_NAME))
    return words[1] === 'down' ? SUCCESS : refusal('No such resource');
  if (!words.includes('--fencing=resource-and-stonith')) return undefined;
  if (words[1] !== (replica.design.diskFaultVersion === 9 ? 'net-options' : 'disk-options'))
    return refusal("unrecognized option '--fencing'");
  replica.activateFencing();
  return SUCCESS;
}

function withNodeIds({ design, host, peer }: Replica, shown: string): string {
  if (design.diskFaultVersion !== 9) return shown;
  const id = Number(host.name > peer);
  const lines = `connection { _peer_node_id ${1 - id}; }\n_this_host {\nnode-id ${id};`;
  return shown.replace('_this_host {', lines);
}

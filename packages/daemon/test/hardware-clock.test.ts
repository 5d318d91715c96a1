import t from 'tap';
import { canMissPauses } from '#src/node/hardware-clock.js';

const guest = () => ({
  proc: { cpuinfo: 'processor\t: 0\nflags\t\t: fpu sse2 hypervisor lahf_lm\n' },
});

void t.test('only a virtual machine without a hardware clock can miss a pause', (t) => {
  const root = t.testdir({
    guest: guest(),
    xen: { proc: { cpuinfo: '' }, sys: { hypervisor: { type: 'xen\n' } } },
    clock: { ...guest(), sys: { class: { rtc: { rtc0: { since_epoch: '1\n' } } } } },
    container: { ...guest(), run: { systemd: { container: 'lxc\n' } } },
    board: { proc: { cpuinfo: 'processor\t: 0\nFeatures\t: fp asimd\n' } },
  });
  const hosts = ['guest', 'xen', 'clock', 'container', 'board'];
  t.same(
    hosts.filter((name) => canMissPauses(`${root}/${name}`)),
    ['guest', 'xen'],
  );
  t.end();
});

/** Tests the levels that the cluster forms for a node without a topology. */
import t from 'tap';
import { bench, config, device, OFF } from './support/bench.ts';

void t.test(
  'PDUs without a host map are all switched off, except those that do not list the node',
  (t) => {
    for (const listing of [['left'], ['right'], ['left', 'right']]) {
      const pdus = ['left', 'right'].map((id) => device(id, { ip: id }));
      const { ask, answer } = bench(config(pdus));
      const said: string[] = [];
      const pending = ask('f', 'n1', 'off', 0);
      for (const line of pending) {
        said.push(line);
        const [, id = '', action, call] = /^run (\S+) (\S+) .*#(\d+)$/.exec(line) ?? [];
        const names = listing.includes(id) ? 'n1' : 'n2';
        if (call !== undefined)
          pending.push(...answer(Number(call), action === 'status' ? OFF : 0, 0, names));
      }
      t.same(
        said.flatMap((line) => /^run (\S+) off/.exec(line)?.[1] ?? []),
        listing,
      );
      t.match(said.at(-1), `fenced n1 (off) by ${listing.join('+')} `);
    }
    t.end();
  },
);

void t.test('a PDU that rejects the plug is skipped only if it works otherwise', (t) => {
  for (const [monitor, result] of [
    [0, 'fenced n1 (off) by right '],
    [1, 'failed n1'],
  ] as const) {
    const pdus = ['left', 'right'].map((id) => device(id, { ip: id, pcmk_host_check: 'status' }));
    const { ask, answer } = bench(config(pdus));
    const said = ask('f', 'n1', 'off', 0);
    for (const line of said) {
      const [, id, action = '', call] = /^run (\S+) (\S+) .*#(\d+)$/.exec(line) ?? [];
      const codes: Record<string, number> = { monitor, off: 0, status: id === 'left' ? 1 : OFF };
      if (call !== undefined) said.push(...answer(Number(call), codes[action] ?? 1, 0));
    }
    t.match(said.at(-1), result);
  }
  t.end();
});

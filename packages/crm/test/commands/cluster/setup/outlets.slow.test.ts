/** Tests that setup shows the outlets of a simulated PDU before it asks for one. */
import { answersFromFenceDevice, fenceKindNamed } from '@holdfast/bootstrap';
import { bench } from '@holdfast/lab/test/bench.js';
import { testFenceLogins } from '#src/commands/cluster/setup/fence/login.js';
import { askSetupQuestions } from '#src/core/questions/questions.js';
import { type CrmShell, openShell } from '#src/core/shell.js';
import t from 'tap';

void t.test('the outlets are listed with the inherited port and the typed community', async (t) => {
  const feeds = ['haone', ...Array<null>(46).fill(null), 'hatwo'];
  const made = await bench(
    [{ name: 'haone' }, { name: 'hatwo' }],
    [{ name: 'pdu', kind: 'snmp', port: 1161, writeCommunity: 'tea', feeds }],
  );
  t.teardown(made.close);
  const known = answersFromFenceDevice('fence-pdu', {
    ip: made.address,
    ipport: '1161',
    snmp_retries: '0',
  });
  for (const [community, shown] of [
    ['tea', /\n {3}1 {2}haone\n.*\n {2}48 {2}hatwo\nPDU outlets for hatwo/s],
    ['coffee', /cannot be listed: no response.*\nPDU outlets for hatwo.*48 {2}hatwo\n$/s],
  ] as const) {
    const typed = ['', '48', 'tea'];
    let screen = '';
    const print = (text: string) => (screen += text);
    const ask = (prompt: string) => {
      print(`${prompt}\n`);
      return Promise.resolve(typed.shift());
    };
    const io = { out: print, err: print, ask } as unknown as CrmShell['io'];
    const options = { socket: '', root: made.folder, user: 'root', isForced: false, isJson: false };
    const answers = await askSetupQuestions(
      openShell(io, options),
      (given) =>
        fenceKindNamed('pdu')?.questions(
          'hatwo',
          { ...known, 'password-file': community },
          given,
        ) ?? [],
      {},
    );
    t.match(answers, { value: { 'fence-plug': '48' } });
    t.match(screen, shown);
  }
});

void t.test('the outlets are listed if the chosen one does not exist', async (t) => {
  const made = await bench(
    [{ name: 'haone' }],
    [{ name: 'pdu', kind: 'snmp', port: 1162, writeCommunity: 'tea', feeds: ['haone'] }],
  );
  t.teardown(made.close);
  let screen = '';
  const print = (text: string) => (screen += text);
  const io = { out: print, err: print } as unknown as CrmShell['io'];
  const options = { socket: '', root: made.folder, user: 'root', isForced: false, isJson: false };
  const parameters = {
    ip: made.address,
    ipport: '1162',
    community: 'tea',
    pcmk_host_map: 'haone:99',
  };
  await testFenceLogins(openShell(io, options), 'haone', [
    { id: 'pdu', agent: 'fence-pdu', parameters },
  ]);
  t.match(screen, /pdu does not work.*Outlets of .* 1 {2}haone\n/s);
});

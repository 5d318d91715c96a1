import { describeDrbdFailure } from '@holdfast/drbd';
import t from 'tap';

const MODINFO = 'modinfo: ERROR: Module drbd not found.\n';

void t.test('an error of modinfo does not hide the error of drbdadm', (t) => {
  const describe = (stderr: string): string =>
    describeDrbdFailure(['drbdadm'], { code: 1, stdout: '', stderr, failure: undefined });
  t.match(describe(`${MODINFO}'r0' not defined in your config (for this host).\n`), /not defined/);
  t.match(describe(MODINFO), /Module drbd not found/);
  t.end();
});

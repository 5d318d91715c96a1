/** A major upgrade of a real pair with pg_upgrade. */
import { missing, NEWEST_POSTGRES } from '@holdfast/base/test/needs.js';
import t from 'tap';
import { ArchivingPair } from './archiving-pair.js';

const skip = missing({ root: true, packages: ['postgresql', 'postgresql-newest'] });

const INITDB = `${NEWEST_POSTGRES}/initdb --no-sync --data-checksums --encoding=UTF8 --locale=C.UTF-8`;

for (const isBlank of [true, false])
  void t.test(
    `the other node has ${isBlank ? 'an empty' : 'the old'} database`,
    { skip },
    async (t) => {
      const pair = new ArchivingPair({ synchronous: 'true', port: '5584' });
      await pair.setUp(t);
      const bindir = await pair.sql('haone', "select setting from pg_config where name = 'BINDIR'");
      await pair.stopBoth();
      await pair.shell(`cd haone; mv main old; ${INITDB} main
      ${NEWEST_POSTGRES}/pg_upgrade --no-sync -b ${bindir} -d old -D main`);
      if (isBlank) await pair.shell(`rm -r hatwo/main; ${INITDB} hatwo/main`);
      Object.assign(pair.parameters, { bindir: NEWEST_POSTGRES });
      await pair.must(pair.cluster, 'haone', 'start');
      if (isBlank) {
        await pair.must(pair.cluster, 'hatwo', 'start');
        t.notMatch(
          await pair.untilReported(/hatwo has only a freshly initialized/),
          '--node hatwo',
        );
      }
      await pair.adopt('haone');
      await pair.must(pair.cluster, 'hatwo', 'start');
      t.equal(await pair.elect(), 'haone');
      t.same(await pair.rows(), ['1', '1']);
      t.equal(
        await pair.shell('cat hatwo/main/PG_VERSION'),
        await pair.shell('cat haone/main/PG_VERSION'),
      );
      t.match(await pair.shell('ls hatwo/main.saved/replaced-*/data'), 'PG_VERSION');
    },
  );

/** Tests removal of the constraints that `resource move` and `ban` create. */
import t from 'tap';
import { formatXml, removeCibConstraints } from '@holdfast/cib';
import { parsed } from './support/cases.js';

void t.test('constraints are removed by id', (t) => {
  const cib = parsed(
    '<cib><configuration><constraints><rsc_location id="a"/><rsc_location id="b"/></constraints></configuration></cib>',
  );
  const left = formatXml(removeCibConstraints(cib, ['a']));
  t.match(left, 'id="b"');
  t.notMatch(left, 'id="a"');
  t.equal(
    removeCibConstraints(cib, []),
    cib,
    'the same tree is returned if there is nothing to remove',
  );
  t.end();
});

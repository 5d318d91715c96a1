/** Without a daemon, the shell runs the agents itself to read their metadata. */
import { chmodSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { missing } from '@holdfast/base/test/needs.js';
import t from 'tap';
import { crmProcess } from '../support/crm.ts';

const CIB =
  '<cib validate-with="pacemaker-3.9" epoch="1" num_updates="0" admin_epoch="0"><configuration><crm_config/><nodes/><resources/><constraints/></configuration><status/></cib>';
const AGENT = `#!/bin/sh
printf x >> "$HOLDFAST_ROOT/queries"
echo '<resource-agent name="counted"><parameters/><actions/></resource-agent>'`;

void t.test(
  'the resources of a file share one metadata query',
  { skip: missing({ root: true }) },
  async (t) => {
    const primitives = Array.from({ length: 50 }, (_, n) => `primitive r${n} ocf:test:counted\n`);
    const root = t.testdir({
      'cib.xml': CIB,
      'new.crm': `property stonith-enabled=false\n${primitives.join('')}`,
      queries: '',
      usr: { lib: { ocf: { 'resource.d': { test: { counted: AGENT } } } } },
    });
    chmodSync(join(root, 'usr/lib/ocf/resource.d/test/counted'), 0o755);
    chmodSync(join(root, 'queries'), 0o666);
    const words = ['--root', root, 'configure', 'load', 'update', join(root, 'new.crm')];
    const ended = await crmProcess({ path: join(root, 'none') }, words, '', {
      CIB_file: join(root, 'cib.xml'),
    });
    t.match(ended, { code: 0 });
    t.equal(readFileSync(join(root, 'queries'), 'utf8'), 'x');
  },
);

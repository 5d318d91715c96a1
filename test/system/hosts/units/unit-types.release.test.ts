import { missingSystemdHosts } from '@holdfast/harness/systemd-hosts.js';
import t from 'tap';
import { runUnitTable } from './table.ts';

void t.test(
  'units are adopted, and handed over at a reboot',
  { skip: missingSystemdHosts() },
  (t) =>
    runUnitTable(
      t,
      ['mount', 'simple', 'notify', 'socket', 'target'],
      ['adoption', 'reboot', 'stop'],
    ),
);

import { missingSystemdHosts } from '@holdfast/harness/systemd-hosts.js';
import t from 'tap';
import { runUnitTable, UNIT_TYPES } from './table.ts';

void t.test('every type of unit survives every action', { skip: missingSystemdHosts() }, (t) =>
  runUnitTable(t, UNIT_TYPES, ['adoption', 'crash', 'stop', 'start', 'move', 'reboot', 'poweroff']),
);

/** Interrupts each change after every step, and finishes it from the other node. */
import t from 'tap';
import { testInterruptions } from '../support/interruption.js';
import { DATABASE_ROWS } from './database-rows.js';
import { GUEST_ROWS } from './guest-rows.js';
import { RENUMBER_ROWS } from './renumber-rows.js';
import { VOLUME_ROWS } from './volume-rows.js';

const ROWS = [...VOLUME_ROWS, ...GUEST_ROWS, ...DATABASE_ROWS, ...RENUMBER_ROWS];

void t.test('the other node finishes an interrupted change', (t) => testInterruptions(t, ROWS));

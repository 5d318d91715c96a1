import { resolve } from 'node:path';

/** The root directory of the checkout. */
export const CHECKOUT = resolve(import.meta.dirname, '../../..');

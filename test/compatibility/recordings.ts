/** Reads and writes the JSON files in `released/`. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { RELEASED } from './pair.ts';

export function recorded(name: string): unknown {
  return JSON.parse(readFileSync(join(RELEASED, name), 'utf8'));
}

/** Writes a JSON file with one record per line. */
export function writeRecording(name: string, records: object): void {
  const lines = Object.entries(records).map(([key, value]) => {
    const text = JSON.stringify(value);
    return Array.isArray(records) ? text : `${JSON.stringify(key)}: ${text}`;
  });
  const [open, close] = Array.isArray(records) ? '[]' : '{}';
  writeFileSync(join(RELEASED, name), `${open}\n${lines.join(',\n')}\n${close}\n`);
}

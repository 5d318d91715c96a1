/** Compares the options with those in the `--help-all` of Pacemaker's installed programs. */
import { spawnSync } from 'node:child_process';
import { missing } from '@holdfast/base/test/needs.js';
import t from 'tap';
import { TOOLS } from '#src/commands.js';
import { COMMON_OPTIONS } from '#src/tool.js';
import { readOptions } from '#src/options.js';

const skip = missing({ packages: ['pacemaker', 'pacemaker-cli-utils'] });

/** Pacemaker's help for these programs has no list of options. */
const WITHOUT_LIST = /^(pacemaker-|corosync-|crm_master$)/;

/** Matches a line such as `  -n, --name=NAME  The attribute's name`, but no continuation line. */
const OPTION_LINE = /^ {1,2}(?:(-\S), )?(--[\w-]+)/gm;

function helpOf(program: string): string {
  const texts = ['--help-all', '--help'].map((option) => {
    const { stdout, stderr } = spawnSync(`/usr/sbin/${program}`, [option], { encoding: 'utf8' });
    return stdout + stderr;
  });
  return texts.join('\n');
}

for (const [program, tool] of Object.entries(TOOLS).filter(([name]) => !WITHOUT_LIST.test(name)))
  void t.test(`${program} knows every option of the original`, { skip }, (t) => {
    const own = Object.entries(COMMON_OPTIONS).filter(([name]) => !(name in tool.options));
    const table = { ...tool.options, ...Object.fromEntries(own) };
    const nameOf = (spelling: string): string | undefined => {
      const read = readOptions([spelling, 'value'], table);
      return read.ok ? read.value.given[0]?.name : undefined;
    };
    const found = [...helpOf(program).matchAll(OPTION_LINE)];
    t.ok(found.length > 5, 'the original lists its options');
    const wrong = found
      .filter(([, short, long = '']) => {
        return nameOf(long) === undefined || nameOf(short ?? long) !== nameOf(long);
      })
      .map(([line]) => line.trim());
    t.same([...new Set(wrong)], [], 'each is known, and its two spellings mean the same');
    t.end();
  });

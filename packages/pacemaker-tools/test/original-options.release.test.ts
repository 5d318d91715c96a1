/** Compares the options with those in the `--help-all` of Pacemaker's installed programs. */
import { spawnSync } from 'node:child_process';
import { missing } from '@holdfast/base/test/needs.js';
import t from 'tap';
import { TOOLS } from '#src/commands.js';
import { COMMON_OPTIONS } from '#src/tool.js';
import { readOptions } from '#src/options.js';
import { callTool } from './call.js';

const skip = missing({ packages: ['pacemaker', 'pacemaker-cli-utils'] });

/** Pacemaker's help for these programs has no list of options. */
const WITHOUT_LIST = /^(pacemaker-|corosync-|crm_master$|cibsecret$)/;

/** Matches a line such as `  -n, --name=NAME  The attribute's name`, but no continuation line. */
const OPTION_LINE = /^ {1,2}(?:(-\S), )?(--[\w-]+)/gm;

function helpOf(program: string): string {
  // crm_report takes an unknown option for its destination.
  const options = program === 'crm_report' ? ['--help'] : ['--help-all', '--help'];
  const texts = options.map((option) => {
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

void t.test('every program of pacemaker-cli-utils is provided', { skip }, (t) => {
  const { stdout } = spawnSync('dpkg', ['-L', 'pacemaker-cli-utils'], { encoding: 'utf8' });
  const programs = stdout.match(/(?<=bin\/).+/g) ?? ['none listed'];
  t.same(
    programs.filter((name) => !(name in TOOLS)),
    [],
  );
  t.end();
});

void t.test('crm_error prints what the original prints', { skip }, (t) => {
  for (const line of ['-l', '-ln', '-lnr', '-lnX', '-n -- 0 -201 9999', '-nX 7 999', '-nr -- -5']) {
    const { stdout } = spawnSync('/usr/sbin/crm_error', line.split(' '), { encoding: 'utf8' });
    // Pacemaker 2.1.5 lacks this exit code.
    t.equal(callTool(`crm_error ${line}`).stdout.replace(/.*CRM_EX_NO_DC.*\n/, ''), stdout, line);
  }
  t.end();
});

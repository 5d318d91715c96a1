import t from 'tap';
import {
  alterSystemSql,
  assignmentText,
  parseAssignments,
} from '#src/workloads/postgres/assignments.js';

function sqlOf(...words: string[]): string {
  const parsed = parseAssignments(words);
  return parsed.ok ? parsed.value.map(alterSystemSql).join(' ') : parsed.fault;
}

void t.test('a value stays text, and a list keeps its elements', (t) => {
  for (const [word, expected] of [
    ['Work_Mem=64MB', `SET "work_mem" = '64MB';`],
    ["work_mem = '64MB'", `SET "work_mem" = '64MB';`],
    ['work_mem=default', 'RESET "work_mem";'],
    ["app.note=a'; drop table x; --", `SET "app"."note" = 'a''; drop table x; --';`],
    ['search_path="$user", public', `SET "search_path" = '$user', 'public';`],
  ] as const)
    t.equal(sqlOf(word), `ALTER SYSTEM ${expected}`);
  t.end();
});

void t.test('a value that would break the pair is refused', (t) => {
  for (const [words, error] of [
    [['work_mem'], /^expected NAME=VALUE/],
    [['work_mem=1\n\\! id'], /^expected NAME=VALUE/],
    [['work_mem=1MB', 'work_mem=2MB'], /given twice/],
    [['synchronous_standby_names='], /the cluster controls/],
    [['synchronous_commit=off'], /set synchronous false/],
    [['max_wal_senders=0'], /at least 2/],
    [['listen_addresses=192.0.2.1'], /belongs to one node/],
    [['shared_preload_libraries='], /shared_preload_libraries=default/],
  ] as const)
    t.match(sqlOf(...words), error);
  t.end();
});

void t.test('the record of the change has no command or password', (t) => {
  t.equal(assignmentText({ name: 'archive_command', value: 'push -pX' }), 'archive_command=VALUE');
  t.equal(assignmentText({ name: 'max_connections', value: '200' }), 'max_connections=200');
  t.end();
});

import { execFileSync } from 'node:child_process';
import t from 'tap';

/** Runs the code in a new process, because it inspects and changes loaded modules. */
function evaluate(code: string): unknown {
  const script = `
    import { createRequire } from 'node:module';
    import { METHOD_NAMES, RPC_METHOD_SCHEMAS } from '${import.meta.resolve('#src/schemas.js')}';
    const url = '${import.meta.resolve('#src/validators.js')}';
    const validators = await import(url);
    ${code}`;
  const args = ['--input-type=module', '--eval', script];
  return JSON.parse(execFileSync(process.execPath, args, { encoding: 'utf8' }));
}

void t.test('the build generates code for every schema, so none is compiled at run time', (t) => {
  const [isWritten, isCompilerLoaded] = evaluate(`
    for (const method of METHOD_NAMES) {
      validators.paramsValidator(method);
      validators.resultValidator(method);
      validators.answerValidator(method);
    }
    const require = createRequire(url);
    const loaded = Object.keys(require.cache);
    const isWritten = loaded.some((path) => path.endsWith('answer.cjs'));
    console.log(JSON.stringify([isWritten, loaded.includes(require.resolve('ajv'))]));
  `) as readonly boolean[];
  t.equal(isWritten, true);
  t.equal(isCompilerLoaded, false, 'ajv is not even loaded');
  t.end();
});

void t.test('a schema that changed after the build is compiled at run time', (t) => {
  const [changed, written] = evaluate(`
    const written = validators.paramsValidator('explain')('text');
    RPC_METHOD_SCHEMAS.explain = { params: { type: 'string' }, result: { type: 'string' } };
    const again = await import(url + '?again');
    console.log(JSON.stringify([again.paramsValidator('explain')('text'), written]));
  `) as readonly boolean[];
  t.equal(changed, true);
  t.equal(written, false, 'the generated validator uses the original schema');
  t.end();
});

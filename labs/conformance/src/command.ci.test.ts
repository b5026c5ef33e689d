import { writeFile } from 'node:fs/promises';
import { inRepository } from '@lic/support/repository';
import { outputOf } from '@lic/support/shell';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { expect, it, onTestFinished } from 'vitest';
import { javascriptClient } from './clients/javascript.ts';
import { conformance } from './command.ts';

const only = ['--only', 'the key of an expired license'];

/** Writes the `conformance.json` of a third party's client into a new directory. */
async function register(fields: object): Promise<TemporaryDirectory> {
  const directory = await TemporaryDirectory.make();
  onTestFinished(() => directory[Symbol.asyncDispose]());
  await writeFile(directory.at('conformance.json'), JSON.stringify({ name: 'Go', ...fields }));
  return directory;
}

async function run(...args: readonly string[]): Promise<{ readonly code: number; readonly output: string }> {
  const lines: string[] = [];
  const code = await conformance(args, (text) => lines.push(text));
  return { code, output: lines.join('\n') };
}

const node = (program: string): string[] => [process.execPath, '--eval', program];
const answering = (answer: string): string[] =>
  node(`require('readline').createInterface(process.stdin).on('line', (line) => {
    const { id } = JSON.parse(line);
    console.log(${answer});
  })`);

it('the documented command builds and tests a client outside the repository', { tags: 'long' }, async () => {
  const copy = node("require('fs').copyFileSync('driver.mjs', process.argv[1])");
  const directory = await register({ build: [[...copy, '{out}/go.mjs']], driver: [process.execPath, '{out}/go.mjs'] });
  await javascriptClient(directory.path).build();
  const command = ['npm', 'run', '--silent', 'conformance', '--', directory.at('conformance.json'), ...only];
  const expected = 'ok      the key of an expired license grants nothing\n\nGo: 1 passed, 0 failed\n';
  expect(await outputOf(command, inRepository('.'))).toBe(expected);
});

it.for<[string, object, RegExp]>([
  [
    'a wrong answer',
    { driver: answering("JSON.stringify({ id, error: id === 2 ? 'NO_SEATS' : null, message: '\\x1b[2J' })") },
    /Go failed "the key.*\n {2}Expected the error NOT_COVERED\/FEATURE.* NO_SEATS: \\u001b\[2J\n.*"do":"open"/,
  ],
  ['a line that is not JSON', { driver: answering("'hello'") }, /wrote a line that is no answer or event: hello/],
  [
    'a crash',
    { driver: node("console.error('out of memory'); process.exit(7)") },
    /exited with code 7.*out of memory/s,
  ],
  [
    'a failure at the exit',
    { driver: answering("(process.exitCode = 23, JSON.stringify({ id, error: 'CLOSED' }))") },
    /Go failed "the driver exits cleanly"\n {2}The driver has exited with code 23 at the end of its input/,
  ],
  ['a driver that is missing', { driver: ['./absent'] }, /could not be started/],
  ['a failed build', { build: [node("throw new Error('no compiler')")], driver: ['a'] }, /not built.*no compiler/s],
  [
    'a missing tool',
    { needs: ['no-such-tool'], driver: ['a'] },
    /Go: 0 passed, 0 failed, 1 skipped \(needs no-such-tool\)/,
  ],
])('the report explains %s', async ([, fields, report]) => {
  const { path } = await register(fields);
  expect(await run(path, ...only)).toEqual({ code: 1, output: expect.stringMatching(report) });
});

it('a driver that does not answer fails at the timeout', async () => {
  const { path } = await register({ driver: node('process.stdin.resume()') });
  expect((await run(path, ...only, '--timeout', '1')).output).toContain(
    'Waited 1 s in vain for the answer to command 1',
  );
});

it('wrong usage is explained', async () => {
  const { path } = await register({ drivers: [] });
  for (const [args, message] of [
    [['jvaa'], '"jvaa" is neither a file nor one of javascript'],
    [['--only', 'xyzzy'], 'No scenario has "xyzzy"'],
    [['--timeout', 'long'], '--timeout must be'],
    [['differential', 'c+jvaa'], '"jvaa" is not one of javascript'],
    [['differential', '--cases', '100001'], '--cases must be a whole number from 1 to 100000'],
    [['differential', '--seed', 'x'], '--seed must be'],
    [['differential', '--only', 'xyzzy'], 'No fixed case has "xyzzy"'],
    [['--fast'], "Unknown option '--fast'"],
    [[path], 'Unrecognized key: "drivers"'],
  ] as const)
    expect(await run(...args)).toEqual({ code: 2, output: expect.stringContaining(message) });
});

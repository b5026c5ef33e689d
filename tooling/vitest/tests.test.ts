import { expect, test } from 'vitest';
import { failInvalidSkips, summary } from './tests.mjs';

const everything = { ci: false, filtered: false };
const aTest = { name: 'core: a test', message: 'expected 1 to be 2' };
const outcome = (...reasons: string[]) => ({
  passed: 5,
  failed: [aTest],
  skipped: reasons.map((reason, index) => ({ name: `test ${index}`, reason })),
});

test('a skipped test is listed with its reason, and a failed one with its message', () => {
  const checked = failInvalidSkips(outcome('the memory store has no disk'), everything);
  expect(checked).toEqual(outcome('the memory store has no disk'));
  expect(summary('npm test', checked).split('\n')).toEqual([
    'skipped: test 0: the memory store has no disk',
    'npm test: FAILED, 5 passed, 1 failed, 1 skipped',
    '  FAILED core: a test',
    '',
    'FAILED core: a test',
    '  expected 1 to be 2',
  ]);
});

test('only the end of a long message is printed', () => {
  const message = Array.from({ length: 100 }, (_, index) => `line ${index + 1}`).join('\n');
  const lines = summary('npm test', { passed: 5, failed: [{ name: 'sim', message }], skipped: [] }).split('\n');
  expect(lines.slice(3, 6)).toEqual([
    'FAILED sim',
    '  (60 lines before these are in the output of the test)',
    '  line 61',
  ]);
  expect(lines.at(-1)).toBe('  line 100');
});

test('a skip without a reason is a failure, unless only some tests were selected', () => {
  const failed = [aTest, { name: 'test 0 (skipped: gives no reason)', message: '' }];
  expect(failInvalidSkips(outcome(''), everything)).toMatchObject({ failed, skipped: [] });
  expect(failInvalidSkips(outcome(''), { ...everything, filtered: true })).toEqual(outcome(''));
});

test('in CI every program is installed, so a skip for a missing program is a failure', () => {
  expect(failInvalidSkips(outcome('needs etcd-server'), everything)).toEqual(outcome('needs etcd-server'));
  const failed = [aTest, { name: 'test 0 (skipped: needs etcd-server)', message: '' }];
  expect(failInvalidSkips(outcome('needs etcd-server'), { ...everything, ci: true })).toMatchObject({
    failed,
    skipped: [],
  });
});

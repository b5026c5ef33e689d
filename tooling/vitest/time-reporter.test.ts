import { expect, test } from 'vitest';
import { type FileTimes, timeReport, untaggedCpuMsMax } from './time-reporter.ts';

const file = (path: string, durationMs: number, tests: FileTimes['tests'] = []) => ({
  path,
  durationMs,
  cpuMs: durationMs / 2,
  tests,
});

test('the ten slowest files are named, the slowest first', () => {
  const lines = timeReport(Array.from({ length: 12 }, (_, index) => file(`${index}.test.ts`, index * 1_000)));
  expect(lines).toHaveLength(12);
  expect(lines.slice(1, 3)).toEqual([' Duration  CPU time  The slowest files', '   11.0 s     5.5 s  11.test.ts']);
  expect(lines.at(-1)).toContain(' 2.test.ts');
});

test('a test that has grown is named, unless it has a tag or `npm test` does not run its file', () => {
  const grown = { name: 'has grown', tags: [], cpuMs: untaggedCpuMsMax + 100 };
  const tests = [
    grown,
    { name: 'is at the limit', tags: [], cpuMs: untaggedCpuMsMax },
    { ...grown, name: 'is tagged', tags: ['slow'] },
  ];
  const lines = timeReport(['a.test.ts', 'a.ci.test.ts', 'a.long.test.ts'].map((path) => file(path, 0, tests)));
  expect(lines.slice(2)).toEqual(['    1.1 s  a.test.ts > has grown']);
  expect(timeReport([file('a.test.ts', 0, tests.slice(1))])).toEqual([]);
});

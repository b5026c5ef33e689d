import type { Reporter, TestModule } from 'vitest/node';

/** What a test file has cost. `cpu-time.ts` measures the CPU times. */
export interface FileTimes {
  readonly path: string;
  readonly durationMs: number;
  readonly cpuMs: number;
  readonly tests: readonly { readonly name: string; readonly tags: readonly string[]; readonly cpuMs: number }[];
}

/** A test of `npm test` above this CPU time needs a tag. The first test in a worker also pays for cold code. */
export const untaggedCpuMsMax = 1_000;

const slowestFilesShown = 10;

const seconds = (ms: number): string => `${(ms / 1_000).toFixed(1).padStart(7)} s`;

function slowestFiles(files: readonly FileTimes[]): readonly string[] {
  if (files.length <= slowestFilesShown) return [];
  const slowest = files.toSorted((one, other) => other.durationMs - one.durationMs).slice(0, slowestFilesShown);
  return [
    '',
    ' Duration  CPU time  The slowest files',
    ...slowest.map(({ path, durationMs, cpuMs }) => `${seconds(durationMs)} ${seconds(cpuMs)}  ${path}`),
  ];
}

function grownTests(files: readonly FileTimes[]): readonly string[] {
  const grown = files
    .filter(({ path }) => !/\.(ci|long)\.test\.ts$/.test(path))
    .flatMap(({ path, tests }) => tests.map((test) => ({ ...test, path })))
    .filter(({ tags, cpuMs }) => tags.length === 0 && cpuMs > untaggedCpuMsMax)
    .toSorted((one, other) => other.cpuMs - one.cpuMs);
  if (grown.length === 0) return [];
  return [
    '',
    " CPU time  Tests that have grown. Make each faster, or give it { tags: 'slow' }: see docs/internals/testing.md",
    ...grown.map(({ path, name, cpuMs }) => `${seconds(cpuMs)}  ${path} > ${name}`),
  ];
}

/** The lines that name the slowest files of a run, and the untagged tests that are too slow for `npm test`. */
export const timeReport = (files: readonly FileTimes[]): readonly string[] => [
  ...slowestFiles(files),
  ...grownTests(files),
];

function timesOf(module: TestModule): FileTimes {
  const { collectDuration, duration } = module.diagnostic();
  return {
    path: module.relativeModuleId,
    durationMs: collectDuration + duration,
    cpuMs: module.meta().cpuMs ?? 0,
    tests: [...module.children.allTests()].map((test) => ({
      name: test.fullName,
      tags: test.tags,
      cpuMs: test.meta().cpuMs ?? 0,
    })),
  };
}

/** Prints the {@link timeReport} of a run. It fails nothing, because times differ from run to run. */
export default class TimeReporter implements Reporter {
  onTestRunEnd(modules: readonly TestModule[]): void {
    for (const line of timeReport(modules.map(timesOf))) console.log(line);
  }
}

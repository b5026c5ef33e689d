/** `npm run soak`: thousands of clients, faults, and a check for leaks. See README.md. */
import { randomInt } from 'node:crypto';
import { openSync, writeSync } from 'node:fs';
import { loadavg } from 'node:os';
import { assertQuiet, commitMeasured, type Machine, machineFacts } from '@lic/bench/report/machine';
import { missingForFaultLab } from '@lic/fault-lab/requirements';
import { errorMessage } from '@lic/interfaces';
import { hourMs } from '@lic/runtime/internal/durations';
import { checkSoak } from './checker/soak-checker.ts';
import { measureCurve } from './curves/curves.ts';
import { type CurvesLine, readCurves } from './curves/curves-record.ts';
import { type Options, parseOptions, usage } from './options.ts';
import { curvesReport } from './report/curves-report.ts';
import { soakReport } from './report/soak-report.ts';
import { writeReport } from './report/write-report.ts';
import { runSoak } from './run.ts';
import { readRecord, type SoakLine } from './soak-record.ts';

const seedMax = 2 ** 32 - 1;

function readOptions(): Options | undefined {
  try {
    return parseOptions(process.argv.slice(2));
  } catch (error) {
    console.error(`${error instanceof Error ? error.message : String(error)}\n\n${usage}`);
    return undefined;
  }
}

/** Writes lines synchronously, so that the record survives a crash of this process. */
function recorder<Line>(path: string): (line: Line) => void {
  const file = openSync(path, 'w');
  return (line) => void writeSync(file, `${JSON.stringify(line)}\n`);
}

async function soak({ hours, clients, record, seed = randomInt(seedMax) }: Options): Promise<void> {
  console.log(
    `Seed ${seed}. The same plan again: npm run soak -- --hours ${hours} --clients ${clients} --seed ${seed}`,
  );
  const keep = recorder<SoakLine>(record);
  const write = (line: SoakLine): void => {
    keep(line);
    const text = line.kind === 'part' ? line.part : 'what' in line ? line.what : undefined;
    if (text !== undefined) console.log(`${(line.atMs / 1_000).toFixed(0).padStart(6)} s  ${text}`);
  };
  const startedAt = new Date().toISOString();
  write({ atMs: 0, kind: 'start', seed, hours, clients, commit: commitMeasured(), machine: machineFacts(), startedAt });
  await runSoak({ seed, forMs: hours * hourMs, clients, write });
}

async function curves({ record, curves: names }: Options): Promise<void> {
  const write = recorder<CurvesLine>(record);
  write({ kind: 'start', commit: commitMeasured(), machine: machineFacts() });
  for (const name of names)
    await measureCurve[name]((measured) => {
      const line: CurvesLine =
        'curve' in measured ? { kind: 'point', load: loadavg()[0] ?? 0, ...measured } : { kind: 'bytes', ...measured };
      write(line);
      console.log(JSON.stringify(measured));
    });
}

/** The machine of a record, as it was at the start. */
function machineOf(lines: readonly (SoakLine | CurvesLine)[]): Machine {
  const start = lines.find((line) => line.kind === 'start');
  if (start === undefined) throw new Error('the record has no start line');
  return start.machine;
}

/** Returns the exit code: 1 for a leak or another finding, 2 if the soak could not run. */
async function main(): Promise<number> {
  const options = readOptions();
  if (options === undefined) return 2;
  const { what, record, isRecorded, writesDocs } = options;
  if (writesDocs && !isRecorded) assertQuiet(machineFacts());
  if (what === 'curves') {
    if (!isRecorded) await curves(options);
    const measured = readCurves(record);
    if (writesDocs) {
      assertQuiet(machineOf(measured));
      writeReport('curves', curvesReport(measured));
    }
    return 0;
  }
  const missing = isRecorded ? '' : missingForFaultLab();
  if (missing !== '') {
    console.error(`The soak can't run here: it ${missing}.`);
    return 2;
  }
  if (!isRecorded) await soak(options);
  const lines = readRecord(record);
  if (writesDocs) {
    assertQuiet(machineOf(lines));
    writeReport('soak', soakReport(lines));
  }
  const { findings } = checkSoak(lines);
  for (const finding of findings) console.log(`FOUND ${finding}`);
  console.log(
    findings.length === 0
      ? 'Nothing grew without bound.'
      : `${findings.length} found. The full record is in ${record}.`,
  );
  return findings.length === 0 ? 0 : 1;
}

// The lab cleans up only on a regular exit, so signals are turned into one.
for (const signal of ['SIGINT', 'SIGTERM'] as const) process.once(signal, () => process.exit(1));
try {
  process.exit(await main());
} catch (error) {
  console.error(errorMessage(error));
  process.exit(2);
}

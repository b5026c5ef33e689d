import { execFile } from 'node:child_process';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { noBug } from '../planted/planted-bug.ts';
import { bundleWith } from '../planted/planted-bundle.ts';
import { seedsForAllPaths } from '../rare-paths/rare-paths.ts';
import { generateSchedule } from '../simulation/schedule.ts';
import { runSchedule } from './seeds.ts';

const isLong = process.env.LIC_LONG === '1';
/** The long search also checks that every rare path is reached. Without `--seed` they are fresh. */
const seeds = isLong ? ['--seeds', seedsForAllPaths] : ['--seeds', 6, '--seed', 1];
const seconds = 10;

let directory: string;
let program: string;

beforeAll(async () => {
  directory = await mkdtemp(join(tmpdir(), 'lic-sim-'));
  program = await bundleWith(noBug, directory);
});

afterAll(() => rm(directory, { recursive: true }));

/** Runs the simulator in processes of its own; returns its output. */
function simulate(...args: readonly (string | number)[]): Promise<{ readonly text: string; readonly code: unknown }> {
  return new Promise((resolve) => {
    execFile(process.execPath, [program, ...args.map(String)], { cwd: directory }, (error, stdout) =>
      resolve({ text: stdout, code: error === null ? 0 : error.code }),
    );
  });
}

it('runs a seed again exactly, here and in another process', { timeout: 120_000 }, async () => {
  const first = await runSchedule(generateSchedule(7, 2));
  expect(await runSchedule(generateSchedule(7, 2))).toEqual(first);
  expect(first.violation).toBeUndefined();
  expect(first.events).toBeGreaterThan(1_000);
  const { text } = await simulate('--seed', 7, '--seconds', 2);
  expect(text).toContain(`trace ${first.traceHash}`);
  expect((await runSchedule(generateSchedule(8, 2))).traceHash).not.toBe(first.traceHash);
});

it('does not take a stopped leader for a running one while its next start waits for the disk', {
  tags: 'long',
}, async () => {
  const { text, code } = await simulate('--seed', 2231900753, '--seconds', 30);
  expect(code, text).toBe(0);
});

it('readmits a server that restarts before it has stored its promotion', { tags: 'long' }, async () => {
  const { text, code } = await simulate('--seed', 1064838770, '--seconds', seconds);
  expect(code, text).toBe(0);
});

it('follows no leap of the clocks with a command that reaches a forming triad', { tags: 'long' }, async () => {
  const { text, code } = await simulate('--seed', 1521102413, '--seconds', 5);
  expect(code, text).toBe(0);
});

it('expects no assignment from a leader that transfers leadership over slow links', { tags: 'long' }, async () => {
  const { text, code } = await simulate('--seed', 3637434702, '--seconds', 5);
  expect(code, text).toBe(0);
});

it('keeps seats when many requests meet batches of one entry and a slow disk', {
  tags: 'long',
  timeout: 120_000,
}, async () => {
  const { text, code } = await simulate('--seed', 654403761, '--seconds', 30);
  expect(code, text).toBe(0);
});

it('keeps seats when the leader closes connections after a change of the vendor key', {
  tags: 'long',
  timeout: 120_000,
}, async () => {
  const { text, code } = await simulate('--seed', 3532547491, '--seconds', 30);
  expect(code, text).toBe(0);
});

it('agrees with the reference model when one policy denies several queued checkouts', {
  tags: 'long',
  timeout: 120_000,
}, async () => {
  const { text, code } = await simulate('--seed', 2224879046, '--seconds', 30);
  expect(code, text).toBe(0);
});

if (isLong)
  it('waits for a borrow that may not be returned while license time is stalled', { timeout: 300_000 }, async () => {
    const { text, code } = await simulate('--seed', 2030667526, '--seconds', seconds);
    expect(code, text).toBe(0);
  });

it('keeps all invariants under random faults, and recovers once they are healed', {
  timeout: 5_400_000,
}, async () => {
  const { text, code } = await simulate(...seeds, '--seconds', seconds);
  process.stdout.write(text);
  expect(code, text).toBe(0);
  expect(text).toMatch(/^seeds from \d+ on/);
});

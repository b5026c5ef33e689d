import { MemoryDisk } from '@lic/replication/internal/in-memory';
import { describe, expect, it } from 'vitest';
import { memoryDiskSubject } from '../memory-log-store/testing/memory-disk-subject.ts';
import { type CollectedCase, collectCases } from '../suite/collected-cases.ts';
import { casesWithoutMutant, missedBy } from '../suite/mutants.ts';
import type { LogStoreCapabilities, LogStoreCapability, LogStoreSubject } from './log-store-subject.ts';
import { testLogStore } from './log-store-suite.ts';
import { type BreakStore, logStoreMutants, storeBrokenBy } from './testing/log-store-mutants.ts';

const all = { crash: true, faults: true, damage: true };

/** The suite's cases on the store in memory, with the overrides of `breakStore`. */
function casesOf(
  breakStore: BreakStore = () => ({}),
  capabilities: LogStoreCapabilities = { ...all },
  change: Partial<LogStoreSubject> = {},
): CollectedCase[] {
  const makeSubject = () => {
    const disk = new MemoryDisk();
    const subject = memoryDiskSubject(disk);
    const makeStore = () => storeBrokenBy(breakStore, subject.makeStore(), disk);
    return Promise.resolve({ ...subject, makeStore, ...change });
  };
  return collectCases((runner) => testLogStore(runner, { name: 'broken', capabilities, makeSubject }));
}

const manifestCase = (cases: readonly CollectedCase[], name: string): CollectedCase | undefined =>
  cases.find((one) => one.name.startsWith(`capabilities ${name}`));

describe('log store suite', () => {
  it('passes a wrapper that breaks nothing', async () => {
    for (const { name, run } of casesOf()) expect([name, await run()]).toEqual([name, undefined]);
  });

  it.each(logStoreMutants)('notices a store that $deed', async (mutant) => {
    expect(await missedBy(mutant, casesOf(mutant.broken))).toEqual([]);
  });

  it('has a mutant for every case', () => {
    expect(casesWithoutMutant(logStoreMutants, casesOf())).toEqual([]);
  });

  it.each(Object.keys(all) as LogStoreCapability[])('notices a manifest without %s where it is there', async (name) => {
    expect(await manifestCase(casesOf(undefined, { ...all, [name]: false }), name)?.run()).toBeInstanceOf(Error);
  });

  it('notices a subject whose crash, faults or damage do nothing', async () => {
    const idle = { crash: () => Promise.resolve(), failNext() {}, damageLog: () => Promise.resolve() };
    for (const name of Object.keys(all))
      expect(await manifestCase(casesOf(undefined, undefined, idle), name)?.run()).toBeInstanceOf(Error);
  });
});

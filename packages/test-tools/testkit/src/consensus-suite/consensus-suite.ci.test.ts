import { describe, expect, it } from 'vitest';
import { memoryConsensusWorld } from '../memory-consensus/memory-consensus-world.ts';
import { type CollectedCase, collectCases } from '../suite/collected-cases.ts';
import { casesWithoutMutant, missedBy } from '../suite/mutants.ts';
import { testConsensus } from './consensus-suite.ts';
import type { ConsensusCapabilities, ConsensusCapability } from './consensus-world.ts';
import { type Breakage, machine } from './testing/broken-engine.ts';
import { consensusMutants } from './testing/consensus-mutants.ts';

const all = { isShared: true, canCutOff: true, canPause: true };

/** The suite's cases on the memory engine, broken or not. */
function casesOf(broken: Breakage = () => ({}), capabilities: ConsensusCapabilities = { ...all }): CollectedCase[] {
  const makeWorld = () => Promise.resolve(memoryConsensusWorld(broken()));
  return collectCases((runner) => testConsensus(runner, { name: 'broken', capabilities, makeWorld }));
}

describe('consensus suite', () => {
  it('passes wrappers of engine and machine that break nothing', async () => {
    const wrapped = machine(() => ({}));
    for (const { name, run } of casesOf(wrapped)) expect([name, await run()]).toEqual([name, undefined]);
  });

  it.each(consensusMutants)('notices an engine that $deed', async (mutant) => {
    expect(await missedBy(mutant, casesOf(mutant.broken))).toEqual([]);
  });

  it('has a mutant for every case', () => {
    expect(casesWithoutMutant(consensusMutants, casesOf())).toEqual([]);
  });

  it.each(Object.keys(all) as ConsensusCapability[])(
    'notices a manifest without %s where it is there',
    async (name) => {
      const cases = casesOf(undefined, { ...all, [name]: false });
      const wrong = cases.find((one) => one.name === `capabilities ${name}: false`);
      expect(await wrong?.run()).toBeInstanceOf(Error);
    },
  );
});

import { consensusErrors } from '@lic/interfaces';
import { describe, expect, it } from 'vitest';
import { memoryConsensusWorld } from '../memory-consensus/memory-consensus-world.ts';
import { type CollectedCase, collectCases } from '../suite/collected-cases.ts';
import { casesWithoutMutant, missedBy } from '../suite/mutants.ts';
import { testConsensus } from './consensus-suite.ts';
import type { ConsensusCapabilities } from './consensus-world.ts';
import { type Breakage, engine, machine } from './testing/broken-engine.ts';
import { consensusMutants } from './testing/consensus-mutants.ts';
import { overloadedEngines } from './testing/overloaded-engines.ts';

const all = {
  isShared: true,
  canCutOff: true,
  canPause: true,
  canDelay: true,
  canRestore: true,
  canBreak: true,
  canRestart: true,
  canCrash: true,
  canStepWall: true,
  canCountConnections: true,
};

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

  it('passes an engine that answers UNKNOWN when an acknowledgement is late', async () => {
    const impatient = engine((inner, runtime) => ({
      propose: (command) =>
        new Promise((resolve, reject) => {
          runtime.setTimer(200, () => reject(consensusErrors.unknown('no answer')));
          inner.propose(command).then(resolve, reject);
        }),
    }));
    const lostAnswer = casesOf(impatient).find(({ name }) => name.includes('missed the acknowledgement'));
    expect(await lostAnswer!.run()).toBeUndefined();
  });

  it('passes an engine that answers NO_QUORUM for a command that it has never sent', async () => {
    const cautious = engine((inner) => ({
      propose: (command) => inner.readBarrier().then(() => inner.propose(command)),
    }));
    const cutOff = casesOf(cautious).find(({ name }) => name.includes('is lost by a server that is cut off'));
    expect(await cutOff!.run()).toBeUndefined();
  });

  it.each(Object.entries(overloadedEngines))('passes an engine that %s in a burst', async (_deed, overloaded) => {
    const bursts = casesOf(overloaded).filter(({ name }) => name.startsWith('a burst'));
    expect(bursts).toHaveLength(2);
    for (const { name, run } of bursts) expect([name, await run()]).toEqual([name, undefined]);
  });

  it('accepts a manifest without the optional capabilities, and says what remains unproved', async () => {
    const cases = casesOf(undefined, { isShared: true, canCutOff: true, canPause: true });
    for (const { name, run } of cases) if (/^capabilities|skipped/.test(name)) expect(await run()).toBeUndefined();
    expect(cases.map(({ name }) => name)).toContain(
      'a shared log that is restored from an older copy [skipped without canRestore, so unproved] fences the servers that have seen more, until they restart',
    );
  });

  it('passes a world without failing calls in the seeded cases, and names each skipped kind of fault', async () => {
    const cases = casesOf(undefined, { isShared: true, canCutOff: true, canPause: true, canDelay: true });
    for (const { name, run } of cases) if (name.includes(', seed ')) expect(await run()).toBeUndefined();
    expect(cases.map(({ name }) => name)).toEqual(
      expect.arrayContaining([
        'the engine recovers from a lost answer [skipped without canBreak, so unproved] during writes',
        'the engine recovers from a restart of the store [skipped without canRestart, so unproved] during writes',
        'the engine recovers from a crash of the store [skipped without canCrash, so unproved] during writes',
      ]),
    );
  });

  it.each(consensusMutants)('notices an engine that $deed', async (mutant) => {
    expect(await missedBy(mutant, casesOf(mutant.broken))).toEqual([]);
  });

  it('has a mutant for every case', () => {
    expect(casesWithoutMutant(consensusMutants, casesOf())).toEqual([]);
  });

  it.each(Object.keys(all))('notices a manifest without %s where it is there', async (name) => {
    const cases = casesOf(undefined, { ...all, [name]: false });
    const wrong = cases.find((one) => one.name === `capabilities ${name}: false`);
    expect(await wrong?.run()).toBeInstanceOf(Error);
  });
});

import type { Consensus, ConsensusEvents, ConsensusStatus, DiskConsensusContext, StateMachine } from '@lic/interfaces';
import { describe, expect, it } from 'vitest';
import { ConsensusChecks } from './consensus-checks.ts';
import type { BrokenPromise } from './violation.ts';

const standby: ConsensusStatus = {
  state: 'standby',
  term: 1,
  leader: null,
  commitIndex: 0,
  appliedIndex: 0,
  lastIndex: 0,
  peers: [],
  members: ['a', 'b', 'c'].map((id) => ({ id, incarnation: `incarnation of ${id}`, voter: true })),
  isChangingMembers: false,
  trouble: null,
};

/** A consensus whose status the test sets. */
class FakeConsensus {
  now: ConsensusStatus = standby;
  events: ConsensusEvents = {};
  round: Promise<void> = Promise.resolve();

  start = () => Promise.resolve();
  status = () => this.now;
  on = (events: ConsensusEvents) => {
    this.events = events;
  };
  readBarrier = () => this.round;

  be(changes: Partial<ConsensusStatus>): void {
    this.now = { ...this.now, ...changes };
  }

  gain(term: number, appliedIndex = 0): void {
    this.be({ state: 'in-control', term, appliedIndex });
    this.events.onControlGained?.(term);
  }
}

/** Three servers under the checks. */
class Fixture {
  readonly broken: BrokenPromise[] = [];
  nowMs = 0;
  newestIndex = 0;
  readonly paused = new Set<string>();
  readonly rolledBack = new Set<string>();
  readonly checks = new ConsensusChecks({
    fail: (promise) => void this.broken.push(promise),
    note: () => {},
    nowMs: () => this.nowMs,
    electionTimeoutMaxMs: 1_000,
    newestIndex: () => this.newestIndex,
    onProposed: () => {},
    watchMachine: (_server, machine) => machine,
  });

  /** A server, and its consensus as wrapped by the checks. */
  async server(
    key: string,
    life = `incarnation of ${key}`,
    stored = 0,
  ): Promise<{ readonly fake: FakeConsensus; readonly wrapped: Consensus<unknown> }> {
    const fake = new FakeConsensus();
    const wrapped = this.checks.wrap(<Result>() => fake as unknown as Consensus<Result>, {
      server: key,
      key,
      isAlive: () => true,
      mayBeLearner: () => false,
      isPaused: () => this.paused.has(key),
      isRolledBack: () => this.rolledBack.has(key),
    })({
      self: { id: key, incarnation: life },
      contents: { vote: { term: 1, votedFor: null }, entries: [{ index: stored }] },
    } as unknown as DiskConsensusContext);
    await wrapped.start({} as StateMachine<unknown>);
    return { fake, wrapped };
  }

  get afterAnEvent(): readonly BrokenPromise[] {
    this.checks.check();
    return this.broken;
  }
}

it('accepts servers that follow, lead, and hand over', async () => {
  const fixture = new Fixture();
  const [a, b] = [await fixture.server('a'), await fixture.server('b')];
  a.fake.gain(1);
  a.fake.be({ state: 'standby', term: 2 });
  b.fake.gain(2);
  expect(fixture.afterAnEvent).toEqual([]);
  expect(fixture.checks.leadership).toMatchObject({ server: 'b', term: 2 });
});

describe('the check fires if', () => {
  it('two servers lead one term (I1)', async () => {
    const fixture = new Fixture();
    const [a, b] = [await fixture.server('a'), await fixture.server('b')];
    a.fake.gain(1);
    b.fake.gain(1);
    expect(fixture.broken).toEqual(['I1']);
  });

  it('a deposed leader that is not paused fails to notice in time (I1)', async () => {
    const fixture = new Fixture();
    const [a, b] = [await fixture.server('a'), await fixture.server('b')];
    a.fake.gain(1);
    b.fake.gain(2);
    expect(fixture.afterAnEvent).toEqual([]);
    fixture.paused.add('a');
    fixture.nowMs = 60_000;
    expect(fixture.afterAnEvent).toEqual([]);
    fixture.paused.delete('a');
    expect(fixture.afterAnEvent).toEqual([]);
    fixture.nowMs += 2_600;
    expect(fixture.afterAnEvent).toEqual(['I1']);
  });

  it('a deposed leader confirms an operation that began after it was deposed (I1)', async () => {
    const fixture = new Fixture();
    const [a, b] = [await fixture.server('a'), await fixture.server('b')];
    a.fake.gain(1);
    b.fake.gain(2);
    await a.wrapped.readBarrier();
    expect(fixture.broken).toEqual(['I1']);
  });

  it('a server becomes leader without all applied entries (I4), or commits an older term first', async () => {
    const fixture = new Fixture();
    fixture.newestIndex = 7;
    (await fixture.server('a')).fake.gain(1, 6);
    expect(fixture.broken).toEqual(['I4']);
    const older = new Fixture();
    const { fake } = await older.server('a');
    fake.be({ leader: 'a', term: 2, commitIndex: 3, lastIndex: 6 });
    expect(older.afterAnEvent).toEqual([]);
    fake.be({ commitIndex: 5 });
    expect(older.afterAnEvent).toEqual(['I4']);
  });

  it('a server votes without being a member, or is mistaken for one that lost its data (I8)', async () => {
    const amnesiac = new Fixture();
    await amnesiac.server('a', 'another life');
    expect(amnesiac.afterAnEvent).toEqual(['I8']);
    const learner = new Fixture();
    (await learner.server('a')).fake.be({ state: 'learner' });
    expect(learner.afterAnEvent).toEqual(['I8']);
  });

  it('peers that know a later state miss a rolled-back disk (I8)', async () => {
    const after = async (stored: number): Promise<readonly BrokenPromise[]> => {
      const fixture = new Fixture();
      const { fake } = await fixture.server('a');
      await fixture.server('b');
      fake.gain(1);
      fake.be({ peers: [{ id: 'b', incarnation: 'incarnation of b', matchIndex: 7, active: true }] });
      fixture.checks.check();
      fixture.rolledBack.add('b');
      await fixture.server('b', 'incarnation of b', stored);
      return fixture.afterAnEvent;
    };
    expect(await after(7)).toEqual([]);
    expect(await after(6)).toEqual(['I8']);
  });

  it('a server has stopped itself', async () => {
    const fixture = new Fixture();
    (await fixture.server('a')).fake.be({ state: 'fenced', trouble: 'an assertion' });
    expect(fixture.afterAnEvent).toEqual(['bug']);
  });
});

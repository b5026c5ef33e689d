import type { ConsensusTiming } from '@lic/interfaces';
import { describe, expect, it } from 'vitest';
import { ElectionCore, type ElectionInput, type ElectionStep } from './election-core.ts';
import { type ElectionView, nothingKnown } from './election-view.ts';

const timing = { roundMs: 100, electionTimeoutMinMs: 500, electionTimeoutMaxMs: 1_000 };

/** A core with a clock that the test moves. */
class Subject {
  readonly core: ElectionCore;
  now = 0;

  constructor(self = 'b', position = 1, own: ConsensusTiming = timing) {
    this.core = new ElectionCore({ self, life: '1', timing: own, challengeMs: 150 }, 0);
    this.broadcast({ kind: 'position', position }, { kind: 'eligible', on: true });
  }

  broadcast(...inputs: ElectionInput[]): this {
    for (const input of inputs) this.core.step(input, this.now);
    return this;
  }

  see(view: Partial<ElectionView>): this {
    return this.broadcast({ kind: 'view', view: { ...nothingKnown, ...view } });
  }

  /** Advances time until the core has a step. Returns the step and the elapsed time. */
  upcoming(maxMs = 10_000): { readonly step: ElectionStep | null; readonly afterMs: number } {
    const began = this.now;
    for (;;) {
      const step = this.core.next(this.now);
      if (step !== null || this.core.wakeAt() > began + maxMs) return { step, afterMs: this.now - began };
      this.now = Math.max(this.now, this.core.wakeAt());
    }
  }

  done(step: ElectionStep | null, view: Partial<ElectionView>, tookMs = 5, attemptMs = tookMs): this {
    this.now += tookMs;
    return this.see(view).broadcast({ kind: 'done', step: step!, succeeded: true, tookMs, attemptMs });
  }
}

const holder = (id: string, term: number, confirmed = term, life = '1') => ({ id, life, term, confirmed });
const lost = (peer: string): ElectionInput => ({ kind: 'link', peer, up: false });

describe('leadership on etcd', () => {
  it('is taken immediately by the primary; the others wait to give it time to start', () => {
    expect(new Subject('a', 0).upcoming()).toEqual({ step: { kind: 'campaign', over: 0 }, afterMs: 0 });
    expect(new Subject('b', 1).upcoming().afterMs).toBe(500);
    expect(new Subject('c', 2).upcoming().afterMs).toBe(1_000);
  });

  it.each([
    { etcd: 'is slow', attemptMs: 900, waitMs: 150 + 4 * 900 },
    { etcd: 'has had an election', attemptMs: 10, waitMs: 150 + 890 + 4 * 10 },
  ])('is ended $waitMs ms after a challenge that took 900 ms because etcd $etcd', ({ attemptMs, waitMs }) => {
    const subject = new Subject().see({ revision: 5, holder: holder('a', 5) }).broadcast(lost('a'));
    const challenged = { revision: 6, holder: holder('a', 5), challenge: { by: 'b', modified: 6 } };
    subject.done(subject.upcoming().step, challenged, 900, attemptMs);
    expect(subject.upcoming()).toMatchObject({ step: { kind: 'depose' }, afterMs: waitMs });
  });

  it('is claimed in rank order, staggered, when it is vacant', () => {
    const vacated = (position: number) => {
      const subject = new Subject('b', position).see({ revision: 5, holder: holder('a', 5) });
      return subject.see({ revision: 6 }).upcoming().afterMs;
    };
    expect([0, 1, 2].map(vacated)).toEqual([0, 25, 50]);
  });

  it.each([
    [100, [500, 2_250, 4_000]],
    [400, [1_000, 2_500, 4_000]],
    [undefined, [1_000, 2_500, 4_000]],
  ])(
    'is challenged in rank order if a leader that announces an interval of %s ms goes silent',
    (intervalMs, waitsMs) => {
      const heartbeat = { intervalMs: 100, timeoutMs: 500 };
      const wan = { roundMs: 400, electionTimeoutMinMs: 1_000, electionTimeoutMaxMs: 4_000, heartbeat };
      const challengedAfterMs = (position: number): number =>
        new Subject('b', position, wan)
          .see({ revision: 5, holder: holder('a', 5) })
          .broadcast({ kind: 'heartbeat', term: 5, intervalMs })
          .upcoming().afterMs;
      expect([0, 1, 2].map(challengedAfterMs)).toEqual(waitsMs);
    },
  );

  it('is not challenged while the leader shows heartbeats', () => {
    const subject = new Subject().see({ revision: 5, holder: holder('a', 5) });
    for (let round = 0; round < 50; round += 1) {
      subject.now += 100;
      expect(subject.broadcast({ kind: 'heartbeat', term: 5 }).core.next(subject.now)).toBeNull();
    }
    // Heartbeats from an older term don't count.
    subject.now += 900;
    expect(subject.broadcast({ kind: 'heartbeat', term: 4 }).core.next(subject.now)).toMatchObject({
      kind: 'challenge',
    });
  });

  it('is taken from a leader whose link is down and that does not answer a challenge', () => {
    const subject = new Subject('b', 0).see({ revision: 5, holder: holder('a', 5, 9) }).broadcast(lost('a'));
    const { step, afterMs } = subject.upcoming();
    expect({ step, afterMs }).toEqual({ step: { kind: 'challenge', holder: holder('a', 5, 9) }, afterMs: 0 });
    subject.done(step, { revision: 10, holder: holder('a', 5, 9), challenge: { by: 'b', modified: 10 } });
    const next = subject.upcoming();
    expect(next).toEqual({ step: { kind: 'depose', holder: holder('a', 5, 9) }, afterMs: 170 });
    subject.done(next.step, { revision: 11 });
    expect(subject.upcoming()).toEqual({ step: { kind: 'campaign', over: 0 }, afterMs: 0 });
  });

  it('stays with a leader that answers, whatever its link, until it stops responding again', () => {
    const subject = new Subject('b', 0).see({ revision: 5, holder: holder('a', 5) }).broadcast(lost('a'));
    subject.done(subject.upcoming().step, { revision: 6, holder: holder('a', 5), challenge: { by: 'b', modified: 6 } });
    subject.now += 20;
    subject.see({ revision: 7, holder: holder('a', 5, 7), challenge: { by: 'b', modified: 6 } });
    expect(subject.upcoming()).toMatchObject({ step: { kind: 'challenge' }, afterMs: 500 });
  });

  it('is taken without a challenge only if two servers have just lost the leader', () => {
    const subject = () => new Subject('b', 0).see({ revision: 5, holder: holder('a', 5) });
    const also = (term: number): ElectionInput => ({ kind: 'alsoLost', peer: 'c', term });
    expect(subject().broadcast(also(5), lost('a')).upcoming().step).toMatchObject({ kind: 'depose' });
    expect(subject().broadcast(also(4), lost('a')).upcoming().step).toMatchObject({ kind: 'challenge' });
    const later = subject().broadcast(also(5));
    later.now += 501;
    expect(later.broadcast({ kind: 'heartbeat', term: 5 }, lost('a')).upcoming().step).toMatchObject({
      kind: 'challenge',
    });
  });

  it('is confirmed once by its holder when it is challenged', () => {
    const subject = new Subject('a', 0).see({ revision: 5, holder: holder('a', 5) });
    expect(subject.core.term).toBe(5);
    expect(subject.upcoming().step).toBeNull();
    subject.see({ revision: 6, holder: holder('a', 5), challenge: { by: 'b', modified: 6 } });
    expect(subject.upcoming().step).toEqual({ kind: 'confirm', term: 5 });
    subject.see({ revision: 7, holder: holder('a', 5, 7), challenge: { by: 'b', modified: 6 } });
    expect(subject.upcoming().step).toBeNull();
  });

  it('goes to the transfer target once that has the log, while the others wait', () => {
    const transfer = { to: 'c', index: 20, modified: 8 };
    const view = { revision: 8, holder: holder('a', 5), transfer };
    const target = new Subject('c', 1).see(view);
    expect(target.broadcast({ kind: 'caughtUp', index: 19 }).core.next(0)).toBeNull();
    const { step } = target.broadcast({ kind: 'caughtUp', index: 20 }).upcoming();
    expect(step).toMatchObject({ kind: 'accept', transfer });
    const vacant = { revision: 9, transfer };
    expect(target.done(step, vacant).upcoming()).toEqual({ step: { kind: 'campaign', over: 8 }, afterMs: 0 });
    expect(new Subject('b', 0).see(view).see(vacant).upcoming()).toMatchObject({ afterMs: 1_000 });
  });

  it('is taken by a non-electable server only if nobody else takes it', () => {
    const subject = new Subject('b', 0).broadcast({ kind: 'electable', on: false });
    expect(
      subject
        .see({ revision: 5, holder: holder('a', 5) })
        .see({ revision: 6 })
        .upcoming().afterMs,
    ).toBe(2_000);
  });

  it('of an ended term, or of an earlier process, is also released in etcd', () => {
    const subject = new Subject('a', 0).see({ revision: 5, holder: holder('a', 5) }).broadcast({ kind: 'over' });
    expect(subject.core.term).toBe(0);
    expect(subject.upcoming().step).toEqual({ kind: 'release', term: 5 });
    const reborn = new Subject('a', 0).see({ revision: 5, holder: holder('a', 5, 5, 'before') });
    expect(reborn.upcoming()).toMatchObject({ step: { kind: 'challenge' }, afterMs: 0 });
  });

  it('is not taken by a server that was disconnected and has merely missed heartbeats', () => {
    const subject = new Subject('b', 0)
      .see({ revision: 5, holder: holder('a', 5) })
      .broadcast({ kind: 'eligible', on: false });
    subject.now += 60_000;
    expect(subject.core.next(subject.now)).toBeNull();
    expect(subject.broadcast({ kind: 'eligible', on: true }).upcoming()).toMatchObject({ afterMs: 500 });
  });
});

describe('leadership on an etcd that is restored', () => {
  const rewound = (view: Partial<ElectionView>): ElectionInput => ({
    kind: 'rewound',
    view: { ...nothingKnown, ...view },
  });

  it('releases the restored term, and leads a new one whose number is below that of an undone term', () => {
    const subject = new Subject().see({ revision: 90, holder: holder('b', 90) }).broadcast({ kind: 'over' });
    subject.broadcast(rewound({ revision: 10, holder: holder('b', 7) }));
    expect(subject.upcoming().step).toEqual({ kind: 'release', term: 7 });
    expect(subject.see({ revision: 12, holder: holder('b', 12) }).core.term).toBe(12);
  });

  it('does not resume a term that has ended, if the restore has bumped the revision', () => {
    const subject = new Subject().see({ revision: 7, holder: holder('b', 7) }).see({ revision: 9 });
    subject.see({ revision: 1_000, holder: holder('b', 7) });
    expect(subject.upcoming().step).toEqual({ kind: 'release', term: 7 });
  });
});

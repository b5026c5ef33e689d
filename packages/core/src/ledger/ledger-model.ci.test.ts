import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { commandFields } from './commands/commands.ts';
import { createLedger } from './create-ledger.ts';
import type { Ledger } from './ledger.ts';
import { LedgerAndModel } from './testing/ledger-and-model.ts';
import { anyHash, licenseText, secretHash, serverKeys, sessionId } from './testing/ledger-fixture.ts';
import { commandOf } from './testing/model/model-commands.ts';
import { features } from './testing/model/model-licenses.ts';
import { withoutIds } from './testing/model/model-replies.ts';
import {
  administratorStepArbitrary,
  bookingStepArbitrary,
  coveredStepArbitrary,
  directoryStepArbitrary,
  keyStepArbitrary,
  limitShareStepArbitrary,
  limitStepArbitrary,
  namedLimitStepArbitrary,
  namedStepArbitrary,
  ownSeatStepArbitrary,
  type Step,
  sharingStepArbitrary,
  stepArbitrary,
  timeStepArbitrary,
  versionStepArbitrary,
} from './testing/model/model-steps.ts';
import { isMetered } from './testing/model/model-terms.ts';
import { viewsOfLedger, viewsOfModel } from './testing/model/model-views.ts';

/** For a longer search: `LIC_MODEL_RUNS=2000`. */
const runs = Number(process.env.LIC_MODEL_RUNS ?? (process.env.LIC_LONG === '1' ? 50 : 6));

const isBorrowed = ({ kind }: { readonly kind: string }): boolean => kind === 'borrowed';

/** The model, a ledger, and a second ledger that is occasionally replaced by a restored snapshot of the first. */
class Trial extends LedgerAndModel {
  twin: Ledger = createLedger({ verifyLicense: () => undefined });
  /** Pools that a reload or an expired file has shrunk below their use. I2 exempts them until the use fits again. */
  readonly shrunk = new Set<string>();
  /** Each pool's seats at the last check. */
  readonly seats = new Map<string, number>();

  constructor() {
    super();
    this.twin.apply(this.index, this.opening);
  }

  async step(step: Step): Promise<void> {
    if (step.kind === 'snapshot') {
      const copy = createLedger({ verifyLicense: () => undefined });
      await copy.restore(this.ledger.snapshot());
      this.twin = copy;
      expect(copy.hash()).toBe(this.ledger.hash());
      return;
    }
    this.atMs += step.laterMs;
    const { licenseTimeMs: before, timeSteps } = this.ledger.summary();
    // Any command processes due deadlines. For one that is answered without the log, a tick does.
    const isDue = (this.ledger.nextDeadlineMs() ?? Number.POSITIVE_INFINITY) <= this.atMs;
    const command = commandOf(step, this);
    const { result, modelReply, bytes, predicted } = this.apply(command);
    // Borrows from before a recovery or a reset count even if seats are missing: I2's other exception.
    if (command.kind === 'acceptBorrow' || (command.kind === 'resetTime' && result.events.some(isBorrowed)))
      for (const { feature, version } of this.ledger.pools()) this.shrunk.add(`${feature} ${version}`);
    // To join two pools is to reduce their count.
    for (const event of result.events) {
      const pool = event.kind === 'movedIn' && (event.grant.takes ?? event.grant);
      if (pool) this.shrunk.add(`${pool.feature} ${pool.version}`);
    }
    expect(withoutIds(result.reply, this.keys.keyOf)).toEqual(modelReply);
    // I9: a ledger restored from a snapshot gives the same answer, events and hash.
    if (predicted !== undefined && this.atMs <= before && !isDue) {
      // A reply without the log must equal the reply through the log, so the twin can skip the command.
      expect(predicted).toEqual(result.reply);
      expect(result.events).toEqual([]);
    } else expect(this.twin.apply(this.index, bytes)).toEqual(result);
    expect(this.twin.hash()).toBe(this.ledger.hash());
    expect(this.twin.nextDeadlineMs()).toBe(this.ledger.nextDeadlineMs());
    expect(this.twin.assignable(() => true)).toEqual(this.ledger.assignable(() => true));
    expect(this.twin.summary()).toEqual(this.ledger.summary());
    // I7.
    const { licenseTimeMs } = this.ledger.summary();
    if (command.kind === 'resetTime' && result.reply.kind === 'ok')
      expect(licenseTimeMs).toBeGreaterThanOrEqual(Math.max(command.toMs, timeSteps.resetFloorMs ?? 0));
    else expect(licenseTimeMs).toBe(command.kind === 'open' ? before : Math.max(before, command.at));
    if (command.kind === 'clock' || command.kind === 'resetTime') this.atMs = licenseTimeMs;
    this.#compareViews();
  }

  #compareViews(): void {
    const { ledger, model, keys } = this;
    expect(viewsOfLedger(ledger, model, keys)).toEqual(viewsOfModel(model));
    for (const pool of ledger.pools()) {
      const key = `${pool.feature} ${pool.version}`;
      const licensed = model.pool(key);
      if (licensed !== undefined && isMetered(licensed)) {
        expect(pool.metered).toBe(licensed.parts[0]!.metered);
        // These seats were held before the feature became metered, and are not evicted.
        if (model.inUse(key) > 0) this.shrunk.add(key);
        continue;
      }
      expect(pool.inUse).toBe(model.inUse(key));
      const seats = pool.count === 'uncounted' ? Number.POSITIVE_INFINITY : pool.count + (pool.overdraft ?? 0);
      const fits = pool.inUse <= seats;
      if (fits) this.shrunk.delete(key);
      else if (seats < (this.seats.get(key) ?? 0)) this.shrunk.add(key);
      this.seats.set(key, seats);
      // I2.
      expect(fits || this.shrunk.has(key)).toBe(true);
    }
  }
}

describe('the ledger against its reference model', () => {
  it.each([
    ['any seats', stepArbitrary],
    ['shared and lingering seats', sharingStepArbitrary],
    ['suite and token seats', coveredStepArbitrary],
    ['named seats', namedStepArbitrary],
    ['booked seats', bookingStepArbitrary],
    ['borrows of held seats', ownSeatStepArbitrary],
    ['new versions', versionStepArbitrary],
    ['directory groups', directoryStepArbitrary],
    ['waits for limits', limitStepArbitrary],
    ['shared seats under limits', limitShareStepArbitrary],
    ['named seats under limits', namedLimitStepArbitrary],
    ['personal keys', keyStepArbitrary],
    ['steps and resets of license time', timeStepArbitrary],
    ['roles and sign-ins', administratorStepArbitrary],
  ])(
    'gives the same replies, queues and state for any command sequence, with %s',
    {
      timeout: 30_000 + 1000 * runs,
    },
    async (_, steps) => {
      await fc.assert(
        fc.asyncProperty(fc.array(steps, { maxLength: 120, size: 'max' }), async (sequence) => {
          const trial = new Trial();
          for (const step of sequence) await trial.step(step);
        }),
        // The other sequences have some of these steps too.
        {
          numRuns: steps === bookingStepArbitrary || steps === administratorStepArbitrary ? Math.ceil(runs / 4) : runs,
        },
      );
    },
  );

  it('passes through the same states again with the same seed', async () => {
    const play = async (seed: number) => {
      const trial = new Trial();
      const hashes: string[] = [];
      for (const step of fc.sample(stepArbitrary, { seed, numRuns: 40 })) {
        await trial.step(step);
        hashes.push(trial.ledger.hash());
      }
      return hashes;
    };
    const outcome = await play(1);
    expect(await play(1)).toEqual(outcome);
    expect(await play(2)).not.toEqual(outcome);
  });

  it('has a generator for every kind of command', () => {
    const both = new LedgerAndModel();
    const steps = [
      ...fc.sample(stepArbitrary, { numRuns: 2000, seed: 1 }),
      ...fc.sample(keyStepArbitrary, { numRuns: 200, seed: 1 }),
    ];
    const kinds = steps.map((step) => commandOf(step, both).kind);
    expect(new Set(kinds)).toEqual(new Set(Object.keys(commandFields)));
  });

  const jointBooking = { book: true, waitMs: 5000, more: [{ feature: 'b', count: 1 }] };
  it.each([
    ['exclude', 'a waiting booking', jointBooking, 'EXCLUDED', 'queued'],
    ['max', 'a waiting booking', jointBooking, 'MAX_REACHED', 'queued'],
    ['max', 'a draw', {}, 'MAX_REACHED', 'granted'],
  ] as const)('applies %s for the address * to %s only if it has an IP address', (kind, _, request, code, outcome) => {
    const both = new LedgerAndModel();
    const checkout = (user: string, fields: object) => {
      const opening = { user, host: 'h', secretHash: anyHash };
      const first = { at: both.atMs, session: sessionId(user), seq: 1, awaited: 1, attempt: 1, epoch: 0, opening };
      const wanted = { feature: 'g', count: 2, booking: secretHash('job'), ...fields };
      const { result, modelReply } = both.apply({ kind: 'checkout', ...first, ...wanted });
      expect(withoutIds(result.reply, both.keys.keyOf)).toEqual(modelReply);
      return modelReply;
    };
    checkout('scheduler', { book: true });
    const rule = {
      line: 1,
      feature: 'g',
      kind,
      by: 'address',
      name: '*',
      ...(kind === 'max' && { count: 1 }),
    } as const;
    both.apply({
      kind: 'policy',
      at: both.atMs,
      text: 'policy',
      document: { groups: {}, hostGroups: {}, rules: [rule] },
    });
    expect(checkout('remote', { ...request, address: '10.1.2.3' })).toMatchObject({ denial: { code } });
    expect(checkout('local', { ...request, address: '/run/lic.sock' }).kind).toBe(outcome);
  });

  it.each([
    ['hopeless', 'excluded'],
    ['excluded', 'hopeless'],
  ])('reports the same queue length when a policy denies two checkouts: %s, then %s', (...users) => {
    const both = new LedgerAndModel();
    const checkout = (user: string, attempt: number) => {
      const opening = { user, host: 'h', secretHash: anyHash };
      const first = { at: both.atMs, session: sessionId(user), seq: 1, awaited: 1, attempt, epoch: 0, opening };
      const { result, modelReply } = both.apply({ kind: 'checkout', ...first, feature: 'b', count: 4, waitMs: 5000 });
      expect(withoutIds(result.reply, both.keys.keyOf)).toEqual(modelReply);
      return modelReply;
    };
    expect(['holder', ...users].map((user) => checkout(user, 1).kind)).toEqual(['granted', 'queued', 'queued']);
    const rules = [
      { line: 1, feature: 'b', kind: 'reserve', by: 'user', name: 'holder', count: 2 },
      { line: 2, feature: 'b', kind: 'exclude', by: 'user', name: 'excluded' },
    ] as const;
    both.apply({ kind: 'policy', at: both.atMs, text: 'policy', document: { groups: {}, hostGroups: {}, rules } });
    expect(checkout('hopeless', 2)).toMatchObject({ denial: { code: 'RESERVED' } });
    expect(checkout('excluded', 2)).toMatchObject({ denial: { code: 'EXCLUDED' } });
  });

  it('refuses an action by the admin.token of a server that a reload has just replaced', () => {
    const both = new LedgerAndModel();
    const [kept, , replaced] = serverKeys;
    const successor = 'ed25519:gTl3Dqh9F19Wo1Rmw0x-zMuNipG07jeiXfYPW4_Js5Q';
    const actBy = (by: string) => {
      const { result, modelReply } = both.apply({
        kind: 'act',
        at: both.atMs,
        by,
        verb: 'drain',
        role: 'admin',
        about: '',
      });
      expect(withoutIds(result.reply, both.keys.keyOf)).toEqual(modelReply);
      return modelReply.kind;
    };
    expect([kept, replaced, successor].map(actBy)).toEqual(['ok', 'ok', 'rejected']);
    const license = licenseText(features).replace(replaced, successor);
    both.apply({ kind: 'install', at: both.atMs, license, licenseHash: anyHash });
    expect([kept, replaced, successor].map(actBy)).toEqual(['ok', 'rejected', 'ok']);
  });
});

import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { CheckoutCommand } from '../commands/commands.ts';
import type { LedgerReply } from '../contract/replies.ts';
import { LedgerAndModel } from '../testing/ledger-and-model.ts';
import { type CheckoutOptions, LedgerFixture, secretHash, sessionId } from '../testing/ledger-fixture.ts';
import { commandOf } from '../testing/model/model-commands.ts';
import { type Step, stepArbitrary } from '../testing/model/model-steps.ts';
import type { Forecast } from './forecast.ts';

const runs = Number(process.env.LIC_MODEL_RUNS ?? 100);

describe('the forecast of a checkout', () => {
  it('equals the outcome of the same checkout, in any state, and changes nothing', {
    timeout: 30_000 + 500 * runs,
  }, () => {
    const steps = (most: number) => fc.array(stepArbitrary, { maxLength: most, size: 'max' });
    const property = fc.property(steps(60), steps(6), fc.boolean(), (past, asks, isHalted) => {
      const pair = new LedgerAndModel();
      for (const step of past) {
        if (step.kind === 'snapshot') continue;
        pair.atMs += step.laterMs;
        pair.apply(commandOf(step, pair));
      }
      // A forecast uses the license time of the last command.
      pair.apply({ kind: 'tick', at: pair.atMs });
      for (const [at, ask] of asks.entries()) {
        const { opening, ...command } = firstCheckout(ask, pair, `requester-${at}`, isHalted && at === 0);
        const before = pair.ledger.hash();
        const { user, host, project, product } = opening!;
        const foreseen = pair.ledger.forecast({ user, host, project, product, ...command });
        expect(pair.ledger.hash()).toBe(before);
        expect(foreseen).toEqual(asForecast(pair.apply({ ...command, opening }).result.reply));
      }
    });
    fc.assert(property, { numRuns: runs });
  });

  it.each([
    ['fewer seats, as many as there are', { count: 9, countMin: 2 }, [['build', 5]]],
    [
      'all of several features',
      { count: 1, more: [{ feature: 'merge', count: 1 }] },
      [
        ['build', 1],
        ['merge', 1],
      ],
    ],
  ] as const)('predicts %s', (_, request: CheckoutOptions, seats) => {
    const fixture = new LedgerFixture([
      { name: 'build', count: 8 },
      { name: 'merge', count: 1 },
    ]);
    fixture.client('ann').take('build', { count: 3 });
    const foreseen = fixture.ledger.forecast({ feature: 'build', count: 1, user: 'bob', host: 'h', ...request });
    expect(foreseen).toMatchObject({ granted: true, seats: seats.map(([feature, count]) => ({ feature, count })) });
  });

  it('predicts which of several features is denied', () => {
    const fixture = new LedgerFixture([
      { name: 'build', count: 8 },
      { name: 'merge', count: 1 },
    ]);
    fixture.client('ann').take('merge');
    const supposed = { feature: 'build', count: 1, user: 'bob', host: 'h', more: [{ feature: 'merge', count: 1 }] };
    expect(fixture.ledger.forecast(supposed)).toMatchObject({ denial: { code: 'NO_SEATS', feature: 'merge' } });
  });

  it('applies rules that an earlier ledger version lacks', () => {
    const fixture = new LedgerFixture([{ name: 'build', count: 8 }], { ledgerVersion: 2 });
    fixture.client('ann').take('build', { count: 3 });
    const supposed = { feature: 'build', count: 8, countMin: 1, user: 'bob', host: 'h' };
    expect(fixture.ledger.forecast(supposed)).toMatchObject({ denial: { code: 'NO_SEATS' } });
  });
});

/** The step's checkout as the first request of a new session. Like a forecast, it does not wait. */
function firstCheckout(ask: Step, pair: LedgerAndModel, name: string, isHalted: boolean): CheckoutCommand {
  const { waitMs: _waitMs, ...command } = commandOf({ ...ask, kind: 'checkout' }, pair) as CheckoutCommand;
  const who = { user: `user-${ask.who}`, host: 'h', ...(ask.who === 1 ? { project: 'bridge' } : { product: 'cad' }) };
  return {
    ...command,
    session: sessionId(name),
    seq: 1,
    awaited: 1,
    attempt: 1,
    epoch: 0,
    opening: { secretHash: secretHash(name), ...who },
    ...(isHalted ? { isHalted } : {}),
  };
}

function asForecast(reply: LedgerReply): Forecast {
  if (reply.kind === 'denied') return { granted: false, denial: reply.denial };
  if (reply.kind !== 'granted') throw new Error(`neither granted nor denied: ${JSON.stringify(reply)}`);
  const seats = [reply.grant, ...(reply.more ?? [])].map(({ feature, version, count, takes }) => ({
    feature,
    version,
    count,
    ...(takes === undefined ? {} : { takes }),
  }));
  return { granted: true, seats };
}

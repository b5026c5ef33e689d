import { expect } from '../suite/expect.ts';
import { connect } from './pair.ts';
import { record } from './recorder.ts';
import type { CaseContext } from './transport-world.ts';

/** Cases for silence: half-open connections are detected, and idle ones stay open. */
export function silenceCases({ cases: { describe, it }, capabilities, withWorld }: CaseContext): void {
  if (!capabilities.canHalfOpen) return;
  const limits = { pingAfterMs: 40, silenceMsMax: 160 };

  describe('silence', () => {
    it(
      'of the other side ends a connection with timeout; a live one stays, however idle',
      '`timeout`: the other side was silent for too long, although it was probed (half-open connection).',
      withWorld(async (world) => {
        const { dialed, accepted } = await connect(world, { dial: limits, accept: limits });
        const silent = record(await world.run(world.dialer(limits).dial((await world.silentAddress?.()) ?? '')));
        silent.connection.send('anybody there?');
        expect((await world.run(silent.ended)).kind).toBe('timeout');
        expect(silent.connection.send('nobody')).toBe(false);
        await world.run(silent.connection.drained());
        expect([...dialed.reasons, ...accepted.reasons]).toEqual([]);
        dialed.connection.send('still here');
        expect(await world.run(accepted.received(1))).toEqual(['still here']);
      }),
    );

    it(
      'ends a connection sooner where the dial asked for that',
      "The connection ends (`timeout`) after so much silence of the other side, in milliseconds, if the transport's own limit is longer.",
      withWorld(async (world) => {
        const dialer = world.dialer({});
        const address = (await world.silentAddress?.()) ?? '';
        const patient = record(await world.run(dialer.dial(address)));
        const hasty = record(await world.run(dialer.dial(address, { silenceMsMax: limits.silenceMsMax })));
        expect((await world.run(hasty.ended)).kind).toBe('timeout');
        expect(patient.reasons).toEqual([]);
        patient.connection.abort();
      }),
    );

    it(
      'is not assumed of a side whose frames this side does not read',
      '`timeout`: the other side was silent for too long, although it was probed (half-open connection).',
      withWorld(async (world) => {
        const { dialed, accepted } = await connect(world, { dial: limits, accept: limits, deaf: 'accepted' });
        const silent = record(await world.run(world.dialer(limits).dial((await world.silentAddress?.()) ?? '')));
        dialed.connection.send('waiting');
        await world.run(silent.ended);
        accepted.listen();
        expect(await world.run(accepted.received(1))).toEqual(['waiting']);
        expect([...dialed.reasons, ...accepted.reasons]).toEqual([]);
      }),
    );
  });
}

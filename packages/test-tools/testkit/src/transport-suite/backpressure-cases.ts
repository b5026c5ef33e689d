import { expect } from '../suite/expect.ts';
import { connect, letPass, type Pair } from './pair.ts';
import { show, someBytes } from './recorder.ts';
import type { CaseContext } from './transport-world.ts';

/** More frames of `frameBytes` than any operating system buffers for one connection. */
const framesMax = 512;
const frameBytes = 131_072;

/** Cases for a sender that is faster than its receiver. */
export function backpressureCases({ cases: { describe, it }, withWorld }: CaseContext): void {
  const limits = { highWaterBytes: 100_000, lowWaterBytes: 50_000, sendBufferBytesMax: 2 ** 28 };

  describe('backpressure', () => {
    it(
      'answers false above the high-water mark; drained resolves once the other side reads',
      'Returns `false` once more than the high-water mark is buffered: then await Connection.drained before sending more.',
      withWorld(async (world) => {
        const { dialed, accepted } = await connect(world, { dial: limits, deaf: 'accepted' });
        const { connection } = dialed;
        let sent = 0;
        let mayGoOn = true;
        while (mayGoOn && sent < framesMax) {
          while (mayGoOn && sent < framesMax) mayGoOn = connection.send(someBytes(frameBytes, sent++));
          void connection.drained().then(() => {
            mayGoOn = true;
          });
          // Gives the operating system time to fill its buffers.
          await connect(world);
        }
        expect(sent).toBeLessThanOrEqual(framesMax - 1);
        const drained = connection.drained();
        accepted.listen();
        await world.run(drained);
        expect(connection.send('goes on')).toBe(true);
        const frames = await world.run(accepted.received(sent + 1));
        for (let number = 0; number < sent; number += 7)
          expect(show(frames[number] as Uint8Array)).toBe(show(someBytes(frameBytes, number)));
        expect(frames[sent]).toBe('goes on');
      }),
    );

    it(
      'lets small sends pass, and drained resolves where little is buffered',
      'Resolves once the send buffer is below the low-water mark',
      withWorld(async (world) => {
        const { dialed } = await connect(world, { dial: limits });
        await world.run(dialed.connection.drained());
        expect(dialed.connection.send('small')).toBe(true);
        await world.run(dialed.connection.drained());
      }),
    );

    const releases: Record<string, (pair: Pair) => void> = {
      'the other side reads': ({ accepted }) => accepted.listen(),
      'abort here': ({ dialed }) => dialed.connection.abort(),
      'abort there': ({ accepted }) => accepted.connection.abort(),
    };
    for (const [name, release] of Object.entries(releases))
      it(
        `wakes every caller of drained: ${name}`,
        'Resolves once the send buffer is below the low-water mark, and at the end of the connection.',
        withWorld(async (world) => {
          const pair = await connect(world, { dial: limits, deaf: 'accepted' });
          const { connection } = pair.dialed;
          const frame = new Uint8Array(1_000_000);
          for (let sent = 0; sent < 8; sent++) connection.send(frame);
          const callers = [connection.drained(), connection.drained(), connection.drained()];
          release(pair);
          await world.run(Promise.all(callers));
        }),
      );

    it(
      'a paused connection stops delivering, and loses nothing; or it has no setReading',
      'Pauses or resumes reading, so that the other side gets backpressure.',
      withWorld(async (world) => {
        const { dialed, accepted } = await connect(world);
        if (accepted.connection.setReading === undefined) return;
        accepted.connection.setReading(false);
        const sent = ['one', 'two', 'three'];
        for (const frame of sent) {
          dialed.connection.send(frame);
          await letPass(world);
        }
        // A read that had begun before the pause may still deliver.
        expect(accepted.frames.length).toBeLessThanOrEqual(sent.length - 1);
        accepted.connection.setReading(true);
        expect(await world.run(accepted.received(sent.length))).toEqual(sent);
      }),
    );

    it(
      'that is heeded carries more than the send buffer holds, in either direction',
      '`overrun`: this side ignored backpressure until the send buffer was full.',
      withWorld(async (world) => {
        const small = { ...limits, sendBufferBytesMax: 500_000 };
        const { dialed, accepted } = await connect(world, { dial: small, accept: small });
        const frame = new Uint8Array(frameBytes);
        for (let sent = 1; sent <= 8; sent++)
          for (const [from, to] of [
            [dialed, accepted],
            [accepted, dialed],
          ] as const) {
            if (!from.connection.send(frame)) await world.run(from.connection.drained());
            await world.run(Promise.race([to.received(sent), from.ended]));
            expect(from.reasons).toEqual([]);
          }
      }),
    );

    it(
      'that is ignored ends the connection: overrun here, reset there',
      '`overrun`: this side ignored backpressure until the send buffer was full.',
      withWorld(async (world) => {
        const { dialed, accepted } = await connect(world, {
          dial: { ...limits, sendBufferBytesMax: 1_000_000 },
          deaf: 'accepted',
        });
        let sent = 0;
        while (dialed.reasons.length === 0 && sent < framesMax) {
          for (let burst = 0; burst < 16; burst++, sent++) dialed.connection.send(someBytes(frameBytes, sent));
          await Promise.resolve();
        }
        expect((await world.run(dialed.ended)).kind).toBe('overrun');
        accepted.listen();
        expect((await world.run(accepted.ended)).kind).toBe('reset');
      }),
    );

    it(
      'drained resolves at the end of a connection that never drains',
      'Resolves once the send buffer is below the low-water mark, and at the end of the connection.',
      withWorld(async (world) => {
        const { dialed } = await connect(world, { dial: limits, deaf: 'accepted' });
        const frame = new Uint8Array(1_000_000);
        for (let sent = 0; sent < 24; sent++) dialed.connection.send(frame);
        const drained = dialed.connection.drained();
        dialed.connection.abort();
        await world.run(drained);
      }),
    );
  });
}

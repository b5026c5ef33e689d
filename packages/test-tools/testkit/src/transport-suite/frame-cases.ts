import { type Frame, isLicError } from '@lic/interfaces';
import { expect } from '../suite/expect.ts';
import { accept, connect, letPass } from './pair.ts';
import { type Recorder, record, show, someBytes } from './recorder.ts';
import type { CaseContext } from './transport-world.ts';

/** Frames: kinds, contents, order, sizes, receivers. */
export function frameCases({ cases: { describe, it }, capabilities, withWorld }: CaseContext): void {
  describe('frames', () => {
    it(
      'keep kind, content and order, in both directions at once',
      'Kind, content and order are preserved.',
      withWorld(async (world) => {
        const { dialed, accepted } = await connect(world);
        const there = ['{"a":1}', someBytes(3), 'ä€😀\u0000', '', new Uint8Array(0), 'last'];
        const back = [new Uint8Array(0), someBytes(300, 1), '\ufffd', '', someBytes(1, 2)];
        for (const frame of there) dialed.connection.send(frame);
        for (const frame of back) accepted.connection.send(frame);
        expect((await world.run(accepted.received(there.length))).map(show)).toEqual(there.map(show));
        expect((await world.run(dialed.received(back.length))).map(show)).toEqual(back.map(show));
      }),
    );

    it(
      'keep plain texts of any length, sent together',
      'Kind, content and order are preserved.',
      withWorld(async (world) => {
        const { dialed, accepted } = await connect(world);
        const sent = [0, 1, 127, 128, 255, 256, 65_535, 65_536].map((length) => 'x'.repeat(length));
        for (const [from, to] of [
          [dialed, accepted],
          [accepted, dialed],
        ] as const) {
          for (const text of sent) from.connection.send(text);
          expect((await world.run(to.received(sent.length))).map(show)).toEqual(sent.map(show));
        }
      }),
    );

    it(
      'keep order when many are sent at once, small and large',
      'Kind, content and order are preserved.',
      withWorld(async (world) => {
        const { dialed, accepted } = await connect(world);
        const sent: Frame[] = [];
        for (let number = 0; number < 3_000; number++)
          sent.push(number % 2 === 0 ? `frame ${number}` : someBytes(number % 700, number));
        sent.splice(1_000, 0, someBytes(500_000, 1));
        sent.splice(2_000, 0, 'x'.repeat(200_000));
        for (const frame of sent) dialed.connection.send(frame);
        expect((await world.run(accepted.received(sent.length))).map(show)).toEqual(sent.map(show));
      }),
    );

    it(
      'keep their boundaries where a read ends within a header',
      'Kind, content and order are preserved.',
      withWorld(async (world) => {
        const { dialed, accepted } = await connect(world);
        // Node reads 64 KiB at a time. Each round moves the second frame's header by one byte across that boundary.
        const filler = new Uint8Array(65_536);
        const second = someBytes(300);
        for (let round = 1; round <= 32; round++) {
          for (const frame of [filler.subarray(round), second]) dialed.connection.send(frame);
          await world.run(Promise.race([accepted.received(2 * round), accepted.ended]));
          expect(accepted.frames.slice(2 * round - 2).map(({ length }) => length)).toEqual([65_536 - round, 300]);
          expect(show(accepted.frames.at(-1) as Frame)).toBe(show(second));
        }
      }),
    );

    it(
      'keep spaces and line breaks, and only the bytes of a view',
      'Kind, content and order are preserved.',
      withWorld(async (world) => {
        const { dialed, accepted } = await connect(world);
        // No text begins with a byte order mark: Node's own WebSocket strips it, and no transport can restore it.
        const sent = ['in\ufeffside', ' one\r\ntwo\n', someBytes(20).subarray(5, 15), Uint8Array.of(10, 0, 255)];
        for (const { connection } of [dialed, accepted]) for (const frame of sent) connection.send(frame);
        for (const end of [dialed, accepted])
          expect((await world.run(end.received(sent.length))).map(show)).toEqual(sent.map(show));
      }),
    );

    it(
      'are plain bytes that the receiver may change: nobody else sees it',
      "The receiver owns a frame's bytes and may change them.",
      withWorld(async (world) => {
        const { dialed, accepted } = await connect(world);
        const sent = [someBytes(10, 1), someBytes(10, 2)];
        for (const frame of sent) dialed.connection.send(frame);
        const first = (await world.run(accepted.received(2)))[0] as Uint8Array;
        expect(Object.getPrototypeOf(first) === Uint8Array.prototype).toBe(true);
        first.fill(255);
        expect(sent.map(show)).toEqual([someBytes(10, 1), someBytes(10, 2)].map(show));
        expect(show(accepted.frames[1] as Frame)).toBe(show(someBytes(10, 2)));
      }),
    );

    it(
      'arrive up to frameBytesMax, counted in bytes',
      "`FRAME_TOO_LARGE` for a frame above the transport's `frameBytesMax`.",
      withWorld(async (world) => {
        const limits = { frameBytesMax: 300_000 };
        const { dialed, accepted } = await connect(world, { dial: limits, accept: limits });
        const sent = [someBytes(300_000), '€'.repeat(100_000), 'end'];
        for (const frame of sent) dialed.connection.send(frame);
        expect((await world.run(accepted.received(3))).map(show)).toEqual(sent.map(show));
      }),
    );

    it(
      'above frameBytesMax throw FRAME_TOO_LARGE at the sender, and the connection continues',
      "`FRAME_TOO_LARGE` for a frame above the transport's `frameBytesMax`.",
      withWorld(async (world) => {
        const { dialed, accepted } = await connect(world, { dial: { frameBytesMax: 300 } });
        const codeOf = (frame: Frame): string => {
          try {
            dialed.connection.send(frame);
            return 'sent';
          } catch (error) {
            return isLicError(error) ? error.code : String(error);
          }
        };
        expect(codeOf(someBytes(301))).toBe('FRAME_TOO_LARGE');
        expect(codeOf(`${'€'.repeat(100)}.`)).toBe('FRAME_TOO_LARGE');
        dialed.connection.send('goes on');
        await world.run(accepted.received(1));
        expect(accepted.frames.map(show)).toEqual([show('goes on')]);
      }),
    );

    it(
      'above frameBytesMax of the receiver end the connection: protocol, after the frames before it',
      '`protocol`: the other side sent invalid frames, or one above the limit.',
      withWorld(async (world) => {
        const { dialed, accepted } = await connect(world, { accept: { frameBytesMax: 1_000 } });
        dialed.connection.send(someBytes(1_000));
        dialed.connection.send(someBytes(1_001));
        dialed.connection.send('never seen');
        expect((await world.run(accepted.ended)).kind).toBe('protocol');
        expect(accepted.frames.map(show)).toEqual([show(someBytes(1_000))]);
        expect((await world.run(dialed.ended)).kind).toBe('reset');
      }),
    );
  });

  describe('receiver', () => {
    for (const deaf of ['accepted', 'dialed'] as const)
      it(
        `gets what came before it was set (${deaf} side)`,
        'Nothing is read before: frames wait in order, and the other side gets backpressure.',
        withWorld(async (world) => {
          const pair = await connect(world, { deaf });
          const [deafEnd, other] = deaf === 'accepted' ? [pair.accepted, pair.dialed] : [pair.dialed, pair.accepted];
          const sent = ['one', someBytes(2), 'three'];
          for (const frame of sent) other.connection.send(frame);
          // A frame in the other direction shows that the earlier frames have had time to arrive.
          deafEnd.connection.send('answer');
          await world.run(other.received(1));
          expect(deafEnd.frames.length).toBe(0);
          deafEnd.listen();
          expect((await world.run(deafEnd.received(3))).map(show)).toEqual(sent.map(show));
        }),
      );

    it(
      'is replaced by the next, also from within itself',
      'Sets the only receiver of frames, and replaces an earlier one.',
      withWorld(async (world) => {
        const { dialed, accepted } = await connect(world, { deaf: 'accepted' });
        const first: Frame[] = [];
        const second = new Promise<Frame[]>((resolve) => {
          const frames: Frame[] = [];
          accepted.connection.onFrame((frame) => {
            first.push(frame);
            accepted.connection.onFrame((later) => {
              frames.push(later);
              if (frames.length === 3) resolve(frames);
            });
          });
        });
        for (const frame of ['hello', 'a', 'b', 'c']) dialed.connection.send(frame);
        expect((await world.run(second)).map(show)).toEqual(['a', 'b', 'c'].map(show));
        expect(first.map(show)).toEqual([show('hello')]);
      }),
    );

    it(
      'may answer and end from within itself',
      'Closes the connection after everything that was sent before has been written',
      withWorld(async (world) => {
        const { dialed, accepted } = await connect(world, { deaf: 'accepted' });
        accepted.connection.onFrame((frame) => {
          accepted.connection.send(frame);
          accepted.connection.close();
        });
        dialed.connection.send('echo');
        await world.run(Promise.all([dialed.ended, accepted.ended]));
        expect(dialed.frames.map(show)).toEqual([show('echo')]);
        expect(accepted.reasons.map(({ kind }) => kind)).toEqual(['local']);
      }),
    );
  });

  describe('connection', () => {
    it(
      'names the other end with a scheme of the transport',
      'The address of the other end',
      withWorld(async (world) => {
        const { dialer, dialed, accepted, listener } = await connect(world);
        const port = capabilities.hasPorts ? ':\\d+' : '';
        for (const address of [dialed.connection.remote.address, accepted.connection.remote.address, listener.address])
          expect(dialer.schemes.some((scheme) => new RegExp(`^${scheme}://.+${port}$`).test(address))).toBe(true);
      }),
    );

    it(
      'counts the bytes that arrive, or counts none',
      'A count that grows whenever bytes arrive',
      withWorld(async (world) => {
        const { dialed, accepted } = await connect(world);
        const before = accepted.connection.heardBytes;
        if (before === undefined) return;
        dialed.connection.send(someBytes(3));
        await world.run(accepted.received(1));
        expect((accepted.connection.heardBytes ?? 0) > before).toBe(true);
      }),
    );

    it(
      'reports one source port at both ends, which another connection does not have, or reports none',
      'If both sides see the same port, no proxy is between',
      withWorld(async (world) => {
        const { dialer, dialed, accepted, listener } = await connect(world);
        const { sourcePort } = dialed.connection;
        if (sourcePort === undefined || accepted.connection.sourcePort === undefined) return;
        expect(accepted.connection.sourcePort).toBe(sourcePort);
        const other = await world.run(dialer.dial(listener.address));
        expect(other.sourcePort === sourcePort).toBe(false);
      }),
    );

    it(
      'reports the certificate that the other side presented, and no other',
      'SHA-256 of its certificate in DER form',
      withWorld(async (world) => {
        const { dialer, dialed, accepted, listener } = await connect(world);
        expect(dialed.connection.remote.certificateSha256).toBe(accepted.connection.certificateSha256);
        expect(accepted.connection.remote.certificateSha256).toBe(dialed.connection.certificateSha256);
        // A caller that accepts any certificate depends most on seeing it.
        const trusting = await world.run(dialer.dial(listener.address, { takesAnyCertificate: true }));
        expect(trusting.remote.certificateSha256).toBe(accepted.connection.certificateSha256);
      }),
    );

    it(
      'is not mixed up with other connections of the same listener',
      'Called once for each accepted connection.',
      withWorld(async (world) => {
        const { listener, next } = await accept(world);
        const dialer = world.dialer({});
        const pairs: { readonly name: string; readonly here: Recorder; readonly there: Recorder }[] = [];
        for (const name of ['one', 'two', 'three']) {
          const [here, there] = await world.run(Promise.all([dialer.dial(listener.address), next()]));
          pairs.push({ name, here: record(here), there: record(there) });
        }
        for (const { name, here, there } of pairs) {
          here.connection.send(`${name} there`);
          there.connection.send(`${name} back`);
        }
        await letPass(world);
        for (const { name, here, there } of pairs)
          expect([there.frames, here.frames]).toEqual([[`${name} there`], [`${name} back`]]);
      }),
    );

    it(
      'takes setKeepAlive both ways and continues',
      'Sets whether this connection keeps the process alive.',
      withWorld(async (world) => {
        const { dialed, accepted } = await connect(world);
        dialed.connection.setKeepAlive(false);
        accepted.connection.setKeepAlive(false);
        dialed.connection.setKeepAlive(true);
        dialed.connection.send('still here');
        await world.run(accepted.received(1));
        expect(accepted.frames.map(show)).toEqual([show('still here')]);
      }),
    );
  });
}

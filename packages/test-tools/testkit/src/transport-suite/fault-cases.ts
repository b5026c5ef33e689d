import type { Frame } from '@lic/interfaces';
import { seededRandom } from '@lic/runtime/internal/virtual';
import { expect } from '../suite/expect.ts';
import { itIf } from './optional-cases.ts';
import { type Acceptor, accept, expectFailedDial, letPass, refusal } from './pair.ts';
import { record, show, someBytes } from './recorder.ts';
import type { CaseContext, TransportRelay, TransportWorld } from './transport-world.ts';

/** Cases in which the medium splits or cuts the stream of bytes, or a listener has died. */
export function faultCases({ cases, capabilities, withWorld }: CaseContext): void {
  const it = itIf(cases, capabilities, 'canInjectFaults');

  cases.describe('with faults', () => {
    it(
      'frames arrive whole from a stream that is split at any byte',
      'Kind, content and order are preserved.',
      withWorld(async (world) => {
        const { relay, next } = await relayed(world);
        // Single bytes would take long for a TLS handshake.
        relay.pieceBytes = capabilities.showsCertificate ? 50 : 3;
        const connections = await world.run(Promise.all([world.dialer({}).dial(relay.address), next()]));
        const ends = connections.map((connection) => record(connection));
        const sent: Frame[] = [];
        for (const pieceBytes of [1, 7]) {
          relay.pieceBytes = pieceBytes;
          const frames = ['ä€😀', '', someBytes(260, pieceBytes), 'last'];
          sent.push(...frames);
          for (const connection of connections) for (const frame of frames) connection.send(frame);
          for (const end of ends) await world.run(Promise.race([end.received(sent.length), end.ended]));
          for (const end of ends) expect(end.frames.map(show)).toEqual(sent.map(show));
        }
      }),
    );

    it(
      'a stream that is cut within a frame ends both sides once, and delivers no part of the frame',
      'Kind, content and order are preserved.',
      withWorld(async (world) => {
        const { relay, next } = await relayed(world);
        for (const cutAfterBytes of [1, 500]) {
          relay.cutAfterBytes = Number.POSITIVE_INFINITY;
          const [dialed, accepted] = await world.run(
            Promise.all([world.dialer({}).dial(relay.address).then(record), next().then(record)]),
          );
          dialed.connection.send('whole');
          await world.run(accepted.received(1));
          relay.cutAfterBytes = cutAfterBytes;
          // Random bytes can't be compressed.
          dialed.connection.send(seededRandom(1).bytes(5_000));
          await world.run(Promise.all([dialed.ended, accepted.ended, dialed.connection.drained()]));
          await letPass(world);
          expect(accepted.frames.map(show)).toEqual([show('whole')]);
          for (const { reasons } of [dialed, accepted])
            expect(reasons.map(({ kind }) => kind === 'local')).toEqual([false]);
        }
      }),
    );

    it(
      'a dial that is cut within its handshake fails with a retryable code, and the listener continues',
      '`DIAL_FAILED`: any other failure. Retryable.',
      withWorld(async (world) => {
        const { relay, listener } = await relayed(world);
        for (const cutAfterBytes of [0, 1, 20]) {
          relay.cutAfterBytes = cutAfterBytes;
          await expectFailedDial(world, world.dialer({}).dial(relay.address));
        }
        await world.run(world.dialer({}).dial(listener.address));
      }),
    );

    it(
      'a dial to the address of a killed listener is refused',
      '`DIAL_REFUSED`: connection refused. Retryable.',
      withWorld(async (world) => {
        if (world.abandonedAddress === undefined) throw new Error('The world has no `abandonedAddress`.');
        const dial = world.dialer({}).dial(await world.abandonedAddress());
        const refused = capabilities.seesRefusal ? 'DIAL_REFUSED' : 'DIAL_FAILED';
        expect(await world.run(refusal(dial))).toBe(`${refused} (retryable)`);
      }),
    );
  });
}

/** A listener behind a relay. */
async function relayed(world: TransportWorld): Promise<Acceptor & { readonly relay: TransportRelay }> {
  if (world.relay === undefined) throw new Error('The world has no `relay`.');
  const acceptor = await accept(world);
  return { ...acceptor, relay: await world.relay(acceptor.listener.address) };
}

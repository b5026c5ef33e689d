import { expect } from '../suite/expect.ts';
import { accept, connect, expectFailedDial, letPass, refusal } from './pair.ts';
import { record } from './recorder.ts';
import type { CaseContext } from './transport-world.ts';

/** Cases for listeners: addresses, limits, and connections that outlive their listener. */
export function listenCases({ cases: { describe, it }, capabilities, withWorld }: CaseContext): void {
  describe('listen', () => {
    if (capabilities.hasPorts)
      it(
        'on port 0 answers the real port, another each time, and calls once for each connection',
        'The bound address, with the real port if 0 was requested.',
        withWorld(async (world) => {
          const first = await accept(world);
          const second = await accept(world);
          expect(first.listener.address === second.listener.address).toBe(false);
          const dialer = world.dialer({});
          for (const { listener, next } of [first, second, first])
            await world.run(Promise.all([dialer.dial(listener.address), next()]));
          expect([first.accepted.length, second.accepted.length]).toEqual([2, 1]);
        }),
      );

    it(
      'serves simultaneous dials, and a connection can send as soon as it is accepted',
      'Called once for each accepted connection.',
      withWorld(async (world) => {
        const greetings = ['one', 'two', 'three'];
        const unused = [...greetings];
        const { address } = await world.run(
          world.acceptor({}).listen(world.freeAddress(), {
            onConnection: (connection) => void connection.send(unused.shift() ?? 'one too many'),
          }),
        );
        const dialer = world.dialer({});
        const received = greetings.map(async () => record(await dialer.dial(address)).received(1));
        expect((await world.run(Promise.all(received))).flat().map(String).sort()).toEqual(greetings.sort());
      }),
    );

    it(
      'on a taken address is LISTEN_FAILED',
      '`LISTEN_FAILED`: the address is in use, or not permitted.',
      withWorld(async (world) => {
        const { listener } = await accept(world);
        const again = world.acceptor({}).listen(listener.address, { onConnection: () => {} });
        expect((await world.run(refusal(again))).replace(' (retryable)', '')).toBe('LISTEN_FAILED');
      }),
    );

    it(
      'names a taken address in its error',
      '`dial` and `listen` reject with a `LicError` that names the address',
      withWorld(async (world) => {
        const { listener } = await accept(world);
        const again = world.acceptor({}).listen(listener.address, { onConnection: () => {} });
        expect(await world.run(again.then(() => 'no error', String))).toContain(listener.address);
      }),
    );

    it(
      'on an address that is not of this transport is ADDRESS_INVALID',
      '`ADDRESS_INVALID`: not an address of this transport.',
      withWorld(async (world) => {
        const transport = world.acceptor({});
        for (const address of ['', 'gopher://127.0.0.1:0', `${transport.schemes[0]}://`]) {
          const found = await world.run(refusal(transport.listen(address, { onConnection: () => {} })));
          expect(`${address} ${found}`).toBe(`${address} ADDRESS_INVALID`);
        }
      }),
    );

    for (const [name, limits, options] of [
      ['its option', {}, { connectionsMax: 2 }],
      ['the transport', { connectionsMax: 2 }, {}],
    ] as const)
      it(
        `takes no more connections at once than connectionsMax (${name}), and others when some have ended`,
        'Largest number of open connections; further ones are closed at once.',
        withWorld(async (world) => {
          const { listener, next, accepted } = await accept(world, limits, options);
          const dialer = world.dialer({});
          const open = async () => {
            const [dialed, taken] = await world.run(Promise.all([dialer.dial(listener.address), next()]));
            return { dialed: record(dialed), taken: record(taken) };
          };
          const first = await open();
          const second = await open();
          await expectFailedDial(world, world.dialer({}).dial(listener.address));
          expect(accepted.length).toBe(2);
          second.dialed.connection.send('unharmed');
          expect(await world.run(second.taken.received(1))).toEqual(['unharmed']);
          first.dialed.connection.close();
          await world.run(Promise.all([first.dialed.ended, first.taken.ended]));
          await connect(world);
          const third = await open();
          third.dialed.connection.send('welcome');
          expect(await world.run(third.taken.received(1))).toEqual(['welcome']);
        }),
      );

    it(
      'no longer counts a connection against connectionsMax, however it has ended',
      'Largest number of open connections; further ones are closed at once.',
      withWorld(async (world) => {
        const { listener, next } = await accept(world, {}, { connectionsMax: 1 });
        const dialer = world.dialer({});
        const open = async () => {
          const [dialed, accepted] = await world.run(Promise.all([dialer.dial(listener.address), next()]));
          return { dialed: record(dialed), accepted: record(accepted) };
        };
        let pair = await open();
        for (const side of ['dialed', 'accepted'] as const)
          for (const ending of ['close', 'abort'] as const) {
            pair[side].connection[ending]();
            await world.run(Promise.all([pair.dialed.ended, pair.accepted.ended]));
            // The socket may be released after the close event.
            await letPass(world);
            pair = await open();
          }
      }),
    );

    it(
      'closed: refuses dials, frees the address, leaves open connections alone; once more is harmless',
      'Stops accepting. Open connections stay open. Resolves when the address is free. Idempotent.',
      withWorld(async (world) => {
        const { dialer, dialed, accepted, listener } = await connect(world);
        await world.run(listener.close());
        const refused = capabilities.seesRefusal ? 'DIAL_REFUSED' : 'DIAL_FAILED';
        expect(await world.run(refusal(dialer.dial(listener.address)))).toBe(`${refused} (retryable)`);
        dialed.connection.send('there');
        accepted.connection.send('back');
        expect(await world.run(accepted.received(1))).toEqual(['there']);
        expect(await world.run(dialed.received(1))).toEqual(['back']);
        const second = await accept(world, {}, { address: listener.address });
        await world.run(listener.close());
        await world.run(Promise.all([dialer.dial(listener.address), second.next()]));
        expect([...dialed.reasons, ...accepted.reasons]).toEqual([]);
      }),
    );
  });
}

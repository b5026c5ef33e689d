import { expect } from '../suite/expect.ts';
import { accept, connect, refusal } from './pair.ts';
import { record } from './recorder.ts';
import type { CaseContext } from './transport-world.ts';

/** Cases for refused and aborted dials. */
export function dialCases({ cases: { describe, it }, capabilities, withWorld }: CaseContext): void {
  describe('dial', () => {
    it(
      'refuses an address that is not of this transport: ADDRESS_INVALID',
      '`ADDRESS_INVALID`: not an address of this transport.',
      withWorld(async (world) => {
        const transport = world.dialer({});
        const scheme = transport.schemes[0] ?? 'none';
        const { listener } = await accept(world);
        const foreign = listener.address.replace(/^\w+/, 'gopher');
        const withoutPort = listener.address.replace(/:\d+$/, '');
        const wrongPorts = [
          ...[`${scheme}://:80`, `${scheme}://a b:80`, `${scheme}://user@host:80`],
          ...[`${scheme}://::1:80`, `${scheme}://[::1:80`, `${scheme}://[]:80`],
          ...[withoutPort, `${withoutPort}:`, `${withoutPort}:0`, `${withoutPort}:65536`, `${withoutPort}:-1`],
          ...[`${listener.address}/path`, `${listener.address}?query`, `${listener.address}x`],
        ];
        for (const address of [
          ...['', 'nonsense', `${scheme}:`, `${scheme}://`, foreign, ` ${listener.address}`],
          ...(capabilities.hasPorts ? wrongPorts : []),
        ]) {
          const found = await world.run(refusal(transport.dial(address)));
          expect(`${address} ${found}`).toBe(`${address} ADDRESS_INVALID`);
        }
      }),
    );

    const refused = capabilities.seesRefusal ? 'DIAL_REFUSED' : 'DIAL_FAILED';
    it(
      `is refused where nobody listens: ${refused}, worth a retry`,
      capabilities.seesRefusal
        ? '`DIAL_REFUSED`: connection refused. Retryable.'
        : '`DIAL_FAILED`: any other failure. Retryable.',
      withWorld(async (world) => {
        const { listener } = await accept(world);
        await world.run(listener.close());
        const dial = world.dialer({}).dial(listener.address);
        expect(await world.run(refusal(dial))).toBe(`${refused} (retryable)`);
      }),
    );

    it(
      'names the address in the error of a refused connection',
      '`dial` and `listen` reject with a `LicError` that names the address',
      withWorld(async (world) => {
        const { listener } = await accept(world);
        await world.run(listener.close());
        const dial = world.dialer({}).dial(listener.address);
        expect(await world.run(dial.then(() => 'no error', String))).toContain(listener.address);
      }),
    );

    it(
      'rejects with the reason of a signal that is aborted already, and connects to nobody',
      'If it aborts, the promise rejects with its reason, and no connection stays open.',
      withWorld(async (world) => {
        const { listener, accepted } = await accept(world);
        const reason = new Error('changed my mind');
        const dial = world.dialer({}).dial(listener.address, { signal: AbortSignal.abort(reason) });
        expect(await world.run(dial.catch((error: unknown) => error))).toBe(reason);
        await connect(world);
        expect(accepted.length).toBe(0);
      }),
    );

    it(
      'rejects with the reason of a signal aborted while it is in flight, and leaves nothing behind',
      'If it aborts, the promise rejects with its reason, and no connection stays open.',
      withWorld(async (world) => {
        const { listener, accepted } = await accept(world);
        const controller = new AbortController();
        const reason = new Error('too slow');
        const dial = world.dialer({}).dial(listener.address, { signal: controller.signal });
        controller.abort(reason);
        expect(await world.run(dial.catch((error: unknown) => error))).toBe(reason);
        await connect(world);
        for (const connection of accepted) await world.run(record(connection).ended);
      }),
    );

    it(
      'is not touched by a signal aborted afterwards',
      'It has no effect once the promise has settled.',
      withWorld(async (world) => {
        const { listener, next } = await accept(world);
        const controller = new AbortController();
        const dialed = await world.run(world.dialer({}).dial(listener.address, { signal: controller.signal }));
        const accepted = record(await world.run(next()));
        controller.abort();
        dialed.send('still here');
        expect(await world.run(accepted.received(1))).toEqual(['still here']);
      }),
    );

    if (!capabilities.canHangDial) return;

    it(
      'that hangs ends with DIAL_TIMEOUT, which is retryable',
      '`DIAL_TIMEOUT`: neither accepted nor refused in time. Retryable.',
      withWorld(async (world) => {
        const address = (await world.hangingAddress?.()) ?? '';
        const dial = world.dialer({ dialMsMax: 100 }).dial(address);
        expect(await world.run(refusal(dial))).toBe('DIAL_TIMEOUT (retryable)');
      }),
    );

    it(
      'that hangs can be aborted',
      'If it aborts, the promise rejects with its reason',
      withWorld(async (world) => {
        const address = (await world.hangingAddress?.()) ?? '';
        const controller = new AbortController();
        const dial = world.dialer({ dialMsMax: 2 ** 30 }).dial(address, { signal: controller.signal });
        const outcome = dial.catch((error: unknown) => error);
        // Time for the dial to get started.
        await connect(world);
        controller.abort('enough');
        expect(await world.run(outcome)).toBe('enough');
      }),
    );
  });
}

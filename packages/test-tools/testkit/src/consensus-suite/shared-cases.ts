import { expect } from '../suite/expect.ts';
import type { CaseContext } from './case-context.ts';
import type { CapableWorld } from './consensus-world.ts';
import { command } from './recording-machine.ts';

/** The contract's sentence on the triad's record. */
export const recordPromise = 'The first server creates it from its `proposal`, and all get the same bytes forever.';

/** Joins with the server's id as the proposal. Resolves with the text of the record, or of the error. */
export function joinAs(server: CapableWorld['servers'][number], onWaiting = (): void => {}): Promise<string> {
  return server
    .join({ proposal: command(server.id), signal: new AbortController().signal, onWaiting })
    .then((record) => new TextDecoder().decode(record), String);
}

/** The triad's record in a shared service: `SharedConsensus.join`. */
export function sharedCases({ cases: { describe, it }, inWorld, itWith }: CaseContext): void {
  describe('joining', () => {
    const signal = new AbortController().signal;
    const onWaiting = (): void => {};

    it(
      'gives all servers the same record for ever: the first that was proposed',
      recordPromise,
      inWorld(async ({ servers, run }) => {
        const joining = servers.map(({ id, join }) => join({ proposal: command(id), signal, onWaiting }));
        const [record, ...others] = await run(Promise.all(joining));
        expect(servers.some(({ id }) => equal(record!, command(id)))).toBe(true);
        expect(others.every((other) => equal(other, record!))).toBe(true);
        const again = await run(servers[0]!.join({ proposal: command('another'), signal, onWaiting }));
        expect(equal(again, record!)).toBe(true);
      }),
    );

    it(
      'returns a binary record of the largest size unchanged',
      'opaque bytes, at most 64 KiB.',
      inWorld(async ({ servers, run }) => {
        const record = Uint8Array.from({ length: 64 * 1_024 }, (_, at) => at % 256);
        expect(equal(await run(servers[0]!.join({ proposal: record.slice(), signal, onWaiting })), record)).toBe(true);
        expect(equal(await run(servers[1]!.join({ proposal: command('x'), signal, onWaiting })), record)).toBe(true);
      }),
    );

    itWith('canCutOff')(
      'waits for a service that does not answer, reports that, and gives up when it is aborted',
      "Waits while the service can't be reached, and reports that.",
      inWorld(async ({ servers, run, until }) => {
        const [server] = servers;
        server!.cutOff('everything');
        const reasons: string[] = [];
        const wait = { proposal: command('x'), onWaiting: (reason: string) => void reasons.push(reason) };
        const caller = new AbortController();
        const givenUp = server!.join({ ...wait, signal: caller.signal }).catch((reason: unknown) => reason);
        await until(() => reasons.length > 0);
        caller.abort('enough');
        expect(await run(givenUp)).toBe('enough');
        const patient = server!.join({ ...wait, signal });
        server!.heal();
        expect(equal(await run(patient), command('x'))).toBe(true);
      }),
    );
  });
}

function equal(some: Uint8Array, others: Uint8Array): boolean {
  return some.length === others.length && some.every((byte, at) => byte === others[at]);
}

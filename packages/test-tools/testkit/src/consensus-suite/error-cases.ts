import { commandBytesMax, isLicError } from '@lic/interfaces';
import { expect } from '../suite/expect.ts';
import type { CaseContext } from './case-context.ts';
import { History } from './history.ts';
import { command, textOf } from './recording-machine.ts';
import { deposedCodes, outcomeOf } from './triad.ts';

/** Each code says whether the command may still be applied. (`NO_QUORUM`: see the leadership cases.) */
export function errorCases({ cases: { describe, it }, inTriad }: CaseContext): void {
  describe('a refusal', () => {
    it(
      'is NOT_IN_CONTROL at a follower, names the leader, and applies nothing',
      '`NOT_IN_CONTROL`: certainly not applied; `details.leader` is a hint or null.',
      inTriad(async (triad, inControl) => {
        for (const { consensus, server } of triad.without(inControl)) {
          const error = await triad.world.run(consensus.propose(command('x')).catch((reason: unknown) => reason));
          expect(isLicError(error, 'NOT_IN_CONTROL') && error.details['leader']).toBe(inControl.server.id);
          expect(await triad.outcome(consensus.readBarrier())).toBe('NOT_IN_CONTROL');
          expect(await triad.outcome(consensus.transferControl(server.id))).toBe('NOT_IN_CONTROL');
          expect(await triad.outcome(consensus.changeMembers([]))).toBe('NOT_IN_CONTROL');
        }
        expect(await triad.agreed()).toEqual([]);
      }),
    );

    it(
      'is REJECTED for a command that is too large, not for one of exactly the limit',
      '`REJECTED`: certainly not applied (too large, aborted before the call, stopping).',
      inTriad(async (triad, { consensus }) => {
        expect(await triad.outcome(consensus.propose(new Uint8Array(commandBytesMax + 1)))).toBe('REJECTED');
        const largest = new Uint8Array(commandBytesMax);
        let outcome = await triad.outcome(consensus.propose(largest));
        // On a busy machine, a real engine may lose leadership while it commits this much data.
        for (let again = 1; again <= 3 && outcome === 'UNKNOWN'; again++)
          outcome = await triad.outcome((await triad.decided()).consensus.propose(largest));
        expect(outcome).toBe('done');
        expect([...new Set(await triad.agreed())]).toEqual([textOf(largest)]);
      }),
    );

    it(
      'is REJECTED if the caller had aborted before, and UNKNOWN if it aborts while it waits',
      'Ends the wait with `UNKNOWN`: the command may still be applied.',
      inTriad(async (triad, { consensus }) => {
        expect(await triad.outcome(consensus.propose(command('never'), { signal: AbortSignal.abort() }))).toBe(
          'REJECTED',
        );
        const caller = new AbortController();
        const { signal } = caller;
        const calls = [consensus.propose(command('perhaps'), { signal }), consensus.readBarrier({ signal })].map(
          outcomeOf,
        );
        caller.abort();
        expect(await triad.world.run(Promise.all(calls))).toEqual(['UNKNOWN', 'UNKNOWN']);
        await triad.world.run(consensus.propose(command('after')));
        expect((await triad.agreed()).filter((text) => text !== 'perhaps')).toEqual(['after']);
      }),
    );

    it(
      'is BUSY while too many bytes are in flight, and applies nothing; a moment later there is room',
      '`BUSY`: certainly not applied; too many proposals are in flight, try again later.',
      inTriad(async (triad, leader) => {
        const history = new History(triad);
        const size = 100_000;
        const fitting = Math.floor(triad.world.inFlightBytesMax / size);
        const large = (serial: number): Uint8Array => command(`${serial}`.padEnd(size));
        const calls = Array.from({ length: fitting + 2 }, (_, at) => history.propose(leader, large(at)));
        const codes = await triad.world.run(Promise.all(calls));
        // On a busy machine, a real engine may lose leadership while it commits this much data.
        const isDeposed = leader.events.some((event) => event.startsWith('lost'));
        const allowed = isDeposed ? ['done', ...deposedCodes] : ['done'];
        expect(codes.slice(0, fitting).filter((code) => !allowed.includes(code))).toEqual([]);
        expect(codes.slice(fitting)).toEqual(['BUSY', 'BUSY']);
        await history.verify();
        expect(await triad.world.run(history.propose(await triad.confirmed(), large(calls.length)))).toBe('done');
        await history.verify();
      }),
    );
  });
}

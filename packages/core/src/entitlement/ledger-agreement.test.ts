import { generatedInput } from '@lic/testkit';
import fc from 'fast-check';
import { expect, it } from 'vitest';
import type { LedgerCommand } from '../ledger/commands/commands.ts';
import type { LedgerEvent } from '../ledger/contract/events.ts';
import type { GrantView } from '../ledger/contract/views.ts';
import { LedgerAndModel } from '../ledger/testing/ledger-and-model.ts';
import { commandOf } from '../ledger/testing/model/model-commands.ts';
import {
  coveredStepArbitrary,
  namedStepArbitrary,
  type Step,
  sharingStepArbitrary,
  stepArbitrary,
} from '../ledger/testing/model/model-steps.ts';
import { parseLicense } from '../license/parse-license.ts';
import { checkCoverage, clockAheadMsMax } from './check-coverage.ts';
import type { Claim, ClaimRequest, Coverage } from './claim.ts';
import { entitlementsOf } from './entitlements.ts';
import { type PoolUse, SeatTally } from './seat-tally.ts';

/** A ledger whose clients check all that it grants, with clocks that are as far ahead as they may be. */
class CheckedLedger extends LedgerAndModel {
  checked = 0;
  readonly #tallies = new Map<string, SeatTally>();
  readonly #uses = new Map<string, { readonly held: SeatTally; readonly use: PoolUse }>();
  readonly #queued = new Map<string, ClaimRequest>();

  step(step: Step): void {
    if (step.kind === 'snapshot') return;
    this.atMs += step.laterMs;
    const command = commandOf(step, this);
    for (const event of this.apply(command).result.events) this.#take(event, command);
  }

  #take(event: LedgerEvent, command: LedgerCommand): void {
    if (event.kind === 'queued' && command.kind === 'checkout') this.#queued.set(event.entry.id, command);
    if (event.kind === 'granted') this.#granted(event, command);
    if (event.kind === 'ended') {
      const { held, use } = this.#uses.get(event.grant.id)!;
      held.remove(use);
    }
    if (event.kind === 'consumed' && command.kind === 'consume')
      expect(this.#check({ kind: 'consumption', request: command, answer: event.consumption })).toMatchObject({
        isCovered: true,
      });
    if (event.kind === 'borrowed' && command.kind === 'borrow') {
      const answer = { ...event.grant, untilMs: event.grant.untilMs!, takes: undefined };
      expect(this.#check({ kind: 'borrow', request: command, answer })).toMatchObject({ isCovered: true });
    }
  }

  #granted({ grant, place }: Extract<LedgerEvent, { kind: 'granted' }>, command: LedgerCommand): void {
    const request =
      place === undefined && command.kind === 'checkout'
        ? { ...[command, ...(command.more ?? [])][grant.checkoutSeq - command.seq]!, user: command.user }
        : this.#queued.get(place!)!;
    const held = this.#tallyOf(grant, request);
    const coverage = this.#check({ kind: 'grant', request, answer: grant }, held);
    const { vendorData, expiresAtMs, takes } = grant;
    expect(coverage, JSON.stringify({ coverage, grant })).toMatchObject({
      isCovered: true,
      vendorData,
      expiresAtMs,
      takes,
    });
    if (!coverage.isCovered) return;
    // A booking shares no seats: only the checkouts that draw from it do.
    if (grant.booked === undefined) expect(coverage.use.share === undefined).toBe(grant.share === undefined);
    held.add(coverage.use);
    this.#uses.set(grant.id, { held, use: coverage.use });
  }

  #check(claim: Claim, held = new SeatTally()): Coverage {
    this.checked += 1;
    const entitlements = entitlementsOf(this.ledger.licenseTexts().map((text) => parseLicense(text)));
    return checkCoverage(entitlements, claim, { nowMs: this.ledger.summary().licenseTimeMs + clockAheadMsMax, held });
  }

  /** As in the client, bookings, the client's own seats and those for named users are counted apart. */
  #tallyOf({ session, booked }: GrantView, { user }: ClaimRequest): SeatTally {
    const key = booked === undefined ? `${session} ${user === undefined ? 'own' : 'users'}` : `${session} booked`;
    if (!this.#tallies.has(key)) this.#tallies.set(key, new SeatTally());
    return this.#tallies.get(key)!;
  }
}

it.each([
  ['any', stepArbitrary],
  ['shared and lingering', sharingStepArbitrary],
  ['suite and token', coveredStepArbitrary],
  ['named', namedStepArbitrary],
])(
  'covers all that the ledger grants on generated input, with the same values: %s seats',
  { tags: 'slow' },
  (_, steps) => {
    let checked = 0;
    fc.assert(
      fc.property(fc.array(steps, { maxLength: 120, size: 'max' }), (sequence) => {
        const ledger = new CheckedLedger();
        for (const step of sequence) ledger.step(step);
        checked += ledger.checked;
      }),
      generatedInput(process.env, 8),
    );
    expect(checked).toBeGreaterThan(10);
  },
);

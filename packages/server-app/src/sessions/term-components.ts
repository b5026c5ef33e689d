import type { Denial } from '@lic/core';
import { StormDetector } from '@lic/overload';
import type { MemberContext } from '../cluster/replica/context.ts';
import { BorrowRequests } from './borrows/borrow-requests.ts';
import type { BorrowService } from './borrows/borrow-service.ts';
import { CrashedProcesses } from './crashes/crashed-processes.ts';
import type { ActiveClock } from './holds/active-clock.ts';
import { ClientActivity } from './holds/client-activity.ts';
import { DeadlineScheduler } from './holds/deadline-scheduler.ts';
import { releaseIfClosed } from './holds/disconnects.ts';
import type { EndingAges } from './holds/ending-ages.ts';
import { EndingGrants } from './holds/ending-grants.ts';
import { endIfExited } from './holds/exits.ts';
import { HoldTimers } from './holds/hold-timers.ts';
import { IdleMonitor } from './holds/idle-monitor.ts';
import { LeaseExtender } from './holds/lease-extender.ts';
import { ReceiptSigner } from './holds/receipts.ts';
import { ReturnEstimate } from './holds/return-estimate.ts';
import { SeatAssigner } from './queue/seat-assigner.ts';
import { type TimedRequest, timedDenial } from './replies/timed-denial.ts';
import { LastChance } from './requests/last-chance.ts';
import { RequestOrder } from './requests/request-order.ts';
import { RequestProposer } from './requests/request-proposer.ts';
import { SessionEvents } from './session-events.ts';
import type { SessionHooks } from './session-hooks.ts';
import { AddressShares } from './table/address-shares.ts';
import { RequestsInFlight } from './table/requests-in-flight.ts';
import { SessionTable } from './table/session-table.ts';

/** What a `SessionService` uses of its server. All of it outlasts the term. */
export interface SessionServiceParts
  extends Pick<
    MemberContext,
    | 'options'
    | 'runtime'
    | 'logger'
    | 'ledger'
    | 'signerGuard'
    | 'peers'
    | 'clock'
    | 'status'
    | 'isOverloaded'
    | 'consensus'
    | 'propose'
    | 'isHalted'
    | 'ruleChanges'
  > {
  readonly hooks: SessionHooks;
  readonly activeClock: ActiveClock;
  readonly endingAges: EndingAges;
  readonly borrows: BorrowService;
  /** Gives `NOT_OPEN_YET` the time at which this leader enables checkouts. */
  readonly withOpeningTime: (denial: Denial) => Denial;
}

export type TermComponents = Readonly<ReturnType<typeof createTermComponents>>;

/** Creates and connects the components with which a `SessionService` serves one term, and starts their timers. */
export function createTermComponents(parts: SessionServiceParts) {
  const { options, runtime, logger, ledger, clock, propose, hooks } = parts;
  const { keys, licenseSource, denialsWithSilentHolders } = hooks;
  const table = new SessionTable({
    userOf: (session) => ledger.session(session)?.user,
    returnMsOfClient: options.returnMsOfClient,
    returnMsMin: hooks.returnMsMin,
  });
  const holds = new HoldTimers({ onReclaiming: (session) => table.reclaiming(session), ...parts });
  const queue = new SeatAssigner({ table, ...parts });
  const deadlines = new DeadlineScheduler({ idleMsMax: hooks.logIdleMsMax, ...parts });
  const endings = new EndingGrants(ledger.endingGrants());
  const inFlight = new RequestsInFlight();
  const activity = new ClientActivity({ table, holds, inFlight, ...parts });
  const shares = new AddressShares(ledger, options);
  // Absent sessions raise no extension, since they may be dead. The active extension outlasts their return.
  const leases = new LeaseExtender({ returnMs: () => table.returnMs, ...parts });
  hooks.leaseChecks.atStart?.(leases);
  const proposer = new RequestProposer({ queue, shares, keys, ...parts });
  const crashes = new CrashedProcesses({ table, holds, queue, leases, inFlight, stayAwake: hooks.stayAwake, ...parts });
  const withTimes = (denial: Denial, request: TimedRequest): Denial =>
    timedDenial({ denialsWithSilentHolders, ledger, clock, activity, holds }, parts.withOpeningTime(denial), request);
  const events = new SessionEvents({ keys, table, queue, holds, endings, shares, withTimes, ...parts });
  return {
    table,
    holds,
    queue,
    deadlines,
    endings,
    inFlight,
    activity,
    shares,
    leases,
    proposer,
    crashes,
    events,
    withTimes,
    releaseIfClosed: (session: string): void => releaseIfClosed({ table, ledger, propose, logger }, session),
    endIfExited: (session: string): void => endIfExited({ table, inFlight, ledger, propose, logger }, session),
    lastChance: new LastChance({ crashes, proposer, licenseSource, ...parts }),
    order: new RequestOrder(),
    idle: new IdleMonitor(parts),
    storm: new StormDetector(runtime),
    returnEstimate: new ReturnEstimate({
      table,
      leaseMs: (ledger.summary().settings ?? options.settings).leaseMs,
      ...parts,
    }),
    receipts: new ReceiptSigner(parts),
    borrowRequests: new BorrowRequests({ proposer, ...parts }),
    stop(): void {
      for (const component of [holds, queue, deadlines, proposer, leases, crashes, events]) component.stop();
    },
  };
}

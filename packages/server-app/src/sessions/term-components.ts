import type { Denial } from '@lic/core';
import { StormDetector } from '@lic/overload';
import type { MemberContext } from '../cluster/replica/context.ts';
import type { ActiveClock } from './active-clock.ts';
import { AddressShares } from './address-shares.ts';
import { Bindings } from './bindings.ts';
import { BorrowRequests } from './borrow-requests.ts';
import type { BorrowService } from './borrow-service.ts';
import { ClientActivity } from './client-activity.ts';
import { CrashedProcesses } from './crashed-processes.ts';
import { DeadlineScheduler } from './deadline-scheduler.ts';
import { Disconnects } from './disconnects.ts';
import { EndingGrants } from './ending-grants.ts';
import { HoldTimers } from './hold-timers.ts';
import { IdleMonitor } from './idle-monitor.ts';
import { LeaseExtender } from './lease-extender.ts';
import { ReceiptSigner } from './receipts.ts';
import { RequestProposer } from './request-proposer.ts';
import { RequestsInFlight } from './requests-in-flight.ts';
import { ReturnEstimate } from './return-estimate.ts';
import { SeatAssigner } from './seat-assigner.ts';
import { SessionEvents } from './session-events.ts';
import type { SessionHooks } from './session-hooks.ts';
import { type TimedRequest, timedDenial } from './timed-denial.ts';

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
  > {
  readonly hooks: SessionHooks;
  readonly activeClock: ActiveClock;
  readonly borrows: BorrowService;
  /** Gives `NOT_OPEN_YET` the time at which this leader enables checkouts. */
  readonly withOpeningTime: (denial: Denial) => Denial;
}

export type TermComponents = Readonly<ReturnType<typeof createTermComponents>>;

/** Creates and connects the components with which a `SessionService` serves one term, and starts their timers. */
export function createTermComponents(parts: SessionServiceParts) {
  const { options, runtime, logger, ledger, signerGuard, peers } = parts;
  const { clock, status, isOverloaded, propose, isHalted, activeClock, borrows } = parts;
  const { hooks } = parts;
  const { keys } = hooks;
  const bindings = new Bindings(options.returnMsOfClient, hooks.returnMsMin);
  const holds = new HoldTimers({
    runtime,
    logger,
    ledger,
    propose,
    clock: activeClock,
    onReclaiming: (session) => bindings.unbind(session),
  });
  const queue = new SeatAssigner({ bindings, runtime, logger, ledger, signerGuard, isOverloaded, propose, isHalted });
  const deadlines = new DeadlineScheduler({ runtime, logger, ledger, clock, propose, idleMsMax: hooks.logIdleMsMax });
  const endings = new EndingGrants(ledger.endingGrants());
  const inFlight = new RequestsInFlight();
  const activity = new ClientActivity({ ledger, bindings, holds, inFlight });
  const shares = new AddressShares(ledger, options);
  const disconnects = new Disconnects({ logger, ledger, propose });
  // Absent sessions raise no extension, since they may be dead. The one in force outlasts their return.
  const leases = new LeaseExtender({ returnMs: () => bindings.returnMs, runtime, logger, ledger, propose });
  hooks.leaseChecks.atStart?.(leases);
  const proposer = new RequestProposer({ queue, shares, ledger, clock, status, propose, isHalted, keys });
  const crashes = new CrashedProcesses({
    runtime,
    ledger,
    clock: activeClock,
    bindings,
    holds,
    queue,
    leases,
    inFlight,
  });
  const withTimes = (denial: Denial, request: TimedRequest): Denial =>
    timedDenial({ hooks, ledger, clock, activity, holds }, parts.withOpeningTime(denial), request);
  const events = new SessionEvents({
    options,
    keys,
    logger,
    ledger,
    signerGuard,
    propose,
    bindings,
    queue,
    holds,
    endings,
    shares,
    disconnects,
    crashes,
    withTimes,
  });
  return {
    bindings,
    holds,
    queue,
    deadlines,
    endings,
    inFlight,
    activity,
    shares,
    disconnects,
    leases,
    proposer,
    crashes,
    events,
    withTimes,
    idle: new IdleMonitor({ logger, ledger, propose }),
    storm: new StormDetector(runtime),
    returnEstimate: new ReturnEstimate({ runtime, ledger, bindings, leaseMs: options.settings.leaseMs }),
    receipts: new ReceiptSigner({ options, runtime, logger, ledger, peers }),
    borrowRequests: new BorrowRequests({ runtime, ledger, borrows, proposer }),
    stop(): void {
      for (const component of [holds, queue, deadlines, proposer, leases, crashes]) component.stop();
    },
  };
}

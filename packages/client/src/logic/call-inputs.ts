import type { CheckoutCall } from './calls/checkouts.ts';
import type { Closing } from './closing.ts';
import type { HandlerContext } from './handler-context.ts';
import type { CallId, Input } from './inputs.ts';
import { needOf } from './needs.ts';
import type { Emit } from './outputs.ts';
import type { LeaderWatch } from './servers/leader-watch.ts';
import type { SessionEnds } from './session-ends.ts';

type CallInput = Extract<Input, { kind: 'checkout' | 'abandon' | 'checkin' | 'confirm' | 'ask' | 'watch' | 'connect' }>;

/** The inputs with which the product begins to wait for a server. */
const callKinds: ReadonlySet<Input['kind']> = new Set(['checkout', 'checkin', 'confirm', 'ask', 'connect', 'close']);

interface CallInputsParts {
  readonly context: HandlerContext;
  readonly sessionEnds: SessionEnds;
  readonly watch: LeaderWatch;
  readonly emit: Emit;
  readonly controlWaitMs: number;
  /** The servers' default lease, ms. */
  defaultLeaseMs(): number;
}

/** Begins and abandons the product's calls. */
export class CallInputs {
  readonly #parts: CallInputsParts;

  constructor(parts: CallInputsParts) {
    this.#parts = parts;
  }

  /** The network may work again by now. Later calls leave the first one's dials alone, so that these can time out. */
  prepareFor({ kind }: Input, closing: Closing | null): void {
    const { context } = this.#parts;
    if (!callKinds.has(kind) || context.links.hasAnswering) return;
    const need = needOf(context, closing);
    if (need === 'none' || need === 'lost') context.links.replaceSwallowedDials(context.clocks.monotonicMs);
  }

  handle(input: CallInput): void {
    const { context, watch } = this.#parts;
    const { links, checkouts, confirmations, sessionless } = context;
    const nowMs = context.clocks.monotonicMs;
    switch (input.kind) {
      case 'checkout':
        this.checkout({ call: input.call, wanted: input.wanted, startedMs: nowMs });
        break;
      case 'abandon':
        checkouts.abandon(input.call, context.session);
        confirmations.abandon(input.call);
        sessionless.abandon(input.call);
        break;
      case 'checkin':
        this.#checkin(input.call, input.grant);
        break;
      case 'confirm':
        confirmations.begin(input.call, input.grant, nowMs);
        this.resetBackoffIfUnserved();
        break;
      case 'ask':
        sessionless.ask(input.call, input.body, nowMs);
        if (!links.hasAnswering) links.resetBackoff(nowMs);
        break;
      case 'watch':
        watch.start(nowMs);
        break;
      case 'connect':
        watch.start(nowMs);
        sessionless.connect(input.call, nowMs);
        if (links.leaderName === undefined) links.resetBackoff(nowMs);
        break;
    }
  }

  checkout(checkout: CheckoutCall): void {
    const { context, sessionEnds, controlWaitMs, defaultLeaseMs } = this.#parts;
    sessionEnds.leaveIdle(defaultLeaseMs());
    context.checkouts.begin(checkout, context.session, context.clocks.monotonicMs, controlWaitMs);
    this.resetBackoffIfUnserved();
  }

  /** A session stays bound to a silent connection until another one answers, while its dials back off. */
  resetBackoffIfUnserved(): void {
    const { session, links, clocks } = this.#parts.context;
    if (session.bound === null || !links.hasAnswering) links.resetBackoff(clocks.monotonicMs);
  }

  #checkin(call: CallId, grant: string): void {
    const { session, checkins, clocks } = this.#parts.context;
    const holding = session.holdings.get(grant);
    if (holding === undefined) {
      if (session.stopping.has(grant)) session.acknowledge(grant);
      this.#parts.emit({ kind: 'done', call });
      return;
    }
    // The client stops holding before it sends the checkin (guarantee L5 Ending grants).
    session.holdings.end(holding, 'checkedIn');
    session.releasing.set(grant, true);
    session.requests.add({ t: 'checkin', grant }, call);
    checkins.begin(call, clocks.monotonicMs);
    this.resetBackoffIfUnserved();
  }
}

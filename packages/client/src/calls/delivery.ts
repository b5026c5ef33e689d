import { SmallMap } from '@lic/runtime/internal/collections';
import { callBack } from '../events/call-back.ts';
import { type GrantParts, HeldGrant } from '../grants/grant.ts';
import type { Holding } from '../logic/grants/holding.ts';
import type { CallId } from '../logic/inputs.ts';
import type { CallOutput, ClientEvent, GrantEvent } from '../logic/outputs.ts';
import { withOrigin } from '../options/servers-origin.ts';
import { describeConsumed } from './consumed.ts';
import type { Call, PendingCalls } from './pending-calls.ts';

export interface DeliveryParts {
  readonly calls: PendingCalls;
  readonly grantParts: GrantParts;
  /** Where the user can change the servers' addresses. */
  readonly origin: string | undefined;
  /** Gives back the units of the consumption with this id. */
  returnUnits(id: string): Promise<unknown>;
  /** Called after the grant's own listeners. */
  onGrantEvent(holding: Holding, event: GrantEvent): void;
  onClientEvent(event: ClientEvent): void;
}

/** Delivers the logic's outputs to the product: it settles calls, creates the public grants, and emits events. */
export class Delivery {
  readonly #parts: DeliveryParts;
  readonly #grants = new SmallMap<Holding, HeldGrant>();

  constructor(parts: DeliveryParts) {
    this.#parts = parts;
  }

  deliver(output: CallOutput): void {
    const { calls, grantParts, origin } = this.#parts;
    switch (output.kind) {
      case 'granted':
        this.#granted(output.call, [output.holding])?.resolve(this.#grants.get(output.holding));
        break;
      case 'grantedAll':
        this.#granted(output.call, output.holdings)?.resolve(
          output.holdings.map((holding) => this.#grants.get(holding)),
        );
        break;
      case 'borrowed':
        calls.take(output.call)?.resolve(output.token);
        break;
      case 'consumed': {
        const waiting = calls.take(output.call);
        waiting?.resolve(describeConsumed(output.consumption));
        // The call was aborted in the same step, so the units are given back.
        if (waiting === undefined) void this.#parts.returnUnits(output.id).catch(() => undefined);
        break;
      }
      case 'queued':
        callBack(grantParts.logger, 'onQueued', () => calls.get(output.call)?.onQueued?.(output.status));
        break;
      case 'answered':
        calls.take(output.call)?.resolve(output.message);
        break;
      case 'done':
        calls.take(output.call)?.resolve(undefined);
        break;
      case 'failed': {
        const { call, failure } = output;
        calls.fail(call, 'message' in failure ? { ...failure, message: withOrigin(failure, origin) } : failure);
        break;
      }
      case 'grantEvent':
        this.#grants.get(output.holding)?.handle(output.event);
        if (output.event.type === 'ended') this.#grants.delete(output.holding);
        this.#parts.onGrantEvent(output.holding, output.event);
        break;
      case 'leaderLost':
        grantParts.logger.info('lost the connection to the license server', { server: output.server });
        break;
      case 'leaderFound':
        grantParts.logger.info('reconnected to a license server', { server: output.server });
        break;
      case 'clientEvent':
        this.#parts.onClientEvent(output.event);
        break;
    }
  }

  /** Creates the public grants and returns the waiting call. If that call was aborted, checks the grants in instead. */
  #granted(call: CallId, holdings: readonly Holding[]): Call | undefined {
    const { calls, grantParts } = this.#parts;
    const waiting = calls.take(call);
    for (const holding of holdings) {
      if (waiting === undefined) void grantParts.checkin(holding.id).catch(() => undefined);
      else this.#grants.set(holding, new HeldGrant(holding, grantParts));
    }
    return waiting;
  }
}

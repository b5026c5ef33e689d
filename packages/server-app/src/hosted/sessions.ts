import type { ServerContext } from '../cluster/replica/context.ts';
import type { ServerHost } from '../options/server-host.ts';
import type { SessionHooks } from '../sessions/session-hooks.ts';
import { closeAfterKeyDenial, credentialOf, isKeyValid, mayHaveNewerKey } from './credentials.ts';

/** How a hosted server serves sessions: with personal keys, with licenses on demand, and with few timers. */
export function hostedSessionHooks(
  host: ServerHost,
  { runtime, ledger, clock }: Pick<ServerContext, 'runtime' | 'ledger' | 'clock'>,
): SessionHooks {
  return {
    keys: {
      credentialOf: (link) => credentialOf(ledger, link),
      hasEnded: ({ personalKey }) =>
        personalKey !== undefined && !isKeyValid(ledger.personalKeyBy?.(personalKey), clock.stampMs()),
      needsNewConnection: (link, message) => mayHaveNewerKey(ledger, { link, message, nowMs: clock.stampMs() }),
      denied: (link, denial) => closeAfterKeyDenial(runtime, link, denial),
    },
    licenseSource: {
      beforeDenial: () => host.beforeDenial(),
      onQueued() {
        if (host.onQueued === undefined) void host.beforeDenial();
        else host.onQueued();
      },
    },
    stayAwake: host.stayAwake,
    // The host stores the time itself.
    logIdleMsMax: Infinity,
    // Hosted leases are long, so a user needs to know of other holders that have gone. Their sessions are few.
    denialsWithSilentHolders: ['NO_SEATS', 'WAIT_OVER'],
    // The clients reconnect together with those of the host's other servers.
    returnMsMin: () => host.returnMs(),
    // A host would pay for a timer thousands of times. And a customer can't size the process, so even a feature's own
    // short lease has to outlast its clients' return.
    leaseChecks: { beforeAnswer: (leases, session) => leases.check(ledger.session(session)?.leaseMsMin) },
  };
}

import { networkOf } from '@lic/overload/internal';
import { refusedUserVerbs } from '../../admin/verbs/refused-user-verbs.ts';
import { hostedAdminHooks, refuseStaleReport } from '../../hosted/administration.ts';
import { hostedAdmission } from '../../hosted/admission.ts';
import { createHostedClock } from '../../hosted/hosted-clock.ts';
import { hostedSessionHooks } from '../../hosted/sessions.ts';
import { hostedSigning } from '../../hosted/signing.ts';
import { hostedTermHooks } from '../../hosted/term.ts';
import { userVerbsOf } from '../../hosted/user-verbs.ts';
import type { ServerOptions } from '../../options/server-options.ts';
import type { Behaviour } from './behaviour.ts';
import { ownBehaviour } from './own-behaviour.ts';

/**
 * How long the clients of a hosted server wait for an answer, ms. Clients give up a silent connection after four times
 * this, and a call waits for 10 s. A client that connects to an overloaded process gets the longest time that leaves
 * room for a new handshake, since each connection that it gives up adds to the load.
 */
const repeatAfterMs = { usual: 1_000, overloaded: 2_000 };
/** A hosted server looks for stalls this seldom, ms: its process has thousands, and their leases are long. */
const stallPollMs = 2_500;

/** Turns the option `host` into behaviour. No other code asks whether a server is hosted. */
export function behaviourOf({ host }: Pick<ServerOptions, 'host'>): Behaviour {
  if (host === undefined) return ownBehaviour;
  return {
    // A hosted server faces the internet, where one subscriber has a whole IPv6 /64.
    limitKeyOf: networkOf,
    admission: (ledger) => hostedAdmission(host, ledger),
    repeatAfterMsMin: () => (host.isOverloaded() ? repeatAfterMs.overloaded : repeatAfterMs.usual),
    isProcessOverloaded: () => host.isOverloaded(),
    stallPollMs,

    createClock: (options) => createHostedClock(host, options),
    termHooks: (parts) => hostedTermHooks(host, parts),
    sessionHooks: (context) => hostedSessionHooks(host, context),
    signing: hostedSigning,
    // A hosted server has no peers, directory or disk to watch, and its process pays for each timer thousands of times.
    chooseTasks: (tasks) => tasks.essential(),

    recovery: host.recovery,
    counter: host.counter,
    onChange: () => host.onChange(),

    adminHooks: hostedAdminHooks(host),
    userVerbs: host.personalKeys === undefined ? refusedUserVerbs : userVerbsOf(host.personalKeys),
    notices: () => host.notices?.() ?? [],
    adviceOnLog: () => undefined,
    checkReport: refuseStaleReport,
  };
}

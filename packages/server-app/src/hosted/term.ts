import type { HostControls, ServerHost } from '../options/server-host.ts';
import type { TermHooks } from '../sessions/leadership-term.ts';
import type { UsageRecorder } from '../usage/usage-recorder.ts';
import { Waking, type WakingParts } from './waking.ts';

/** What the hooks of a term may use of their server. */
export interface TermHookParts extends WakingParts, Pick<HostControls, 'administer'> {
  readonly usage: Pick<UsageRecorder, 'deleteOld'> | undefined;
}

/** A hosted server begins its term when it wakes. It passes what it has missed, and then gives its host the controls. */
export function hostedTermHooks(host: ServerHost, parts: TermHookParts): TermHooks {
  const waking = new Waking(host, parts);
  return {
    catchUp: () => waking.catchUp(),
    recoverCommand: () => ({ kind: 'recover', isHosted: true }),
    openingWaitMs: (longestWaitMs) => host.openingWaitMs(longestWaitMs),
    // No other server can take over, and a client waits: the host decides when to try again.
    onFailed: (error) => host.onFailed(error),
    onOpened: () => waking.installPostponed(),
    onServing: () =>
      host.onServing({
        installLicense: () => waking.installLicense(),
        administer: parts.administer,
        deleteOldUsage: async (nowMs, keepDays) => (await parts.usage?.deleteOld(nowMs, keepDays)) ?? 0,
      }),
  };
}

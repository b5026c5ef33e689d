import { LicError } from '@lic/interfaces';
import type { StatusReport } from '@lic/protocol';
import type { AdminHooks } from '../options/admin-hooks.ts';
import type { ServerHost } from '../options/server-host.ts';

/** Lets the host schedule queries, limit policies and keep the administrators. */
export function hostedAdminHooks(host: ServerHost): AdminHooks {
  return {
    nextQuerySlice: host.nextQuerySlice?.bind(host),
    checkPolicy: (document) => host.checkPolicy(document),
    beforeUnknownKey: host.beforeUnknownKey?.bind(host),
    keepAdministrators: host.keepAdministrators?.bind(host),
    otherAccess: [],
    upgradeAdvice: 'For hosted seats, try again once the vendor has upgraded all hosting processes.',
    callerDetails() {
      const renewUrl = host.renewUrl?.();
      return { hosted: renewUrl === undefined ? {} : { renewUrl } };
    },
    unconfirmedUsageError: (cause) =>
      new LicError('NOT_READY', "The hosted server can't confirm that its usage record is up to date. Try again.", {
        cause,
        retryable: true,
      }),
  };
}

/** Readers take a stale report for a lost quorum, and advise to start the other servers. A hosted server has none. */
export function refuseStaleReport({ stale }: StatusReport): void {
  if (stale)
    throw new LicError('NOT_READY', 'The server for your hosted seats is temporarily unavailable. Try again.', {
      retryable: true,
    });
}

import type { BorrowReturns } from '../../borrow/borrow-returns.ts';
import type { ServerClient } from '../../client.ts';
import type { ClientOptions } from '../../options/options.ts';
import type { VendorProxy } from '../activation/vendor-request.ts';
import type { ProxyFallbackDialer } from '../hosted/proxy-fallback-dialer.ts';
import type { FoundSetting, SourcePlan } from './find-settings.ts';
import type { LocalLicensesParts } from './local-licenses.ts';

/** What the sources of one client are made from. */
export interface SourceListParts extends SourcePlan, LocalLicensesParts {
  /** The proxy that an option names for the vendor's service. */
  readonly proxy?: VendorProxy | undefined;
  /** The client's option, which also limits the repeats of a request to that service. */
  readonly controlWaitMs?: number | undefined;
  /** Creates a client of these servers. `returns` is as for `createServerClient`. */
  readonly connect: (
    setting: Pick<FoundSetting, 'addresses' | 'origin'> &
      Pick<ClientOptions, 'access'> & { readonly ways?: ProxyFallbackDialer | undefined },
    returns?: BorrowReturns,
  ) => ServerClient;
}

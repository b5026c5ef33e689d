import type { ProductClient } from '../../client-interface.ts';
import type { ClientOptions } from '../../options/options.ts';
import type { FoundSetting, SourcePlan } from './find-settings.ts';
import type { LocalLicensesParts } from './local-licenses.ts';

/** What the sources of one client are made from. */
export interface SourceListParts extends SourcePlan, LocalLicensesParts {
  /** Creates a client of these servers. */
  readonly connect: (
    setting: Pick<FoundSetting, 'addresses' | 'origin'> & Pick<ClientOptions, 'access'>,
  ) => ProductClient;
}

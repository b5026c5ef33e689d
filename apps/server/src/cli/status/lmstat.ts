import { print } from '@lic/common/src/output/print.ts';
import type { ServerListOptions } from '@lic/common/src/remote/server-list.ts';
import { productVersion } from '@lic/common/src/system/product-version.ts';
import { type LmstatQuery, lmstatLines, lmstatVersionLines, selectFacts } from '@lic/flexnet/lmstat';
import { queryLimits, type WantedReservations } from '@lic/protocol/internal';
import { runtime } from '@lic/runtime';
import { type PathServer, readLicensePath } from './license-path.ts';
import { lmstatFacts } from './lmstat-facts.ts';

/** Options of `lic lmstat`. Those with an optional name are `true` without one. */
interface LmstatOptions extends ServerListOptions {
  readonly all?: boolean;
  readonly active?: boolean;
  readonly license?: string;
  readonly feature?: string | true;
  readonly info?: string | true;
  /** Like `lm` and `vd`, accepted for FlexNet's scripts, and ignored. */
  readonly server?: string | true;
  readonly lm?: boolean;
  readonly vd?: boolean;
  readonly vendor?: string | true;
  /** Seconds. */
  readonly timeout?: number;
  readonly userInfo?: boolean;
  readonly version?: boolean;
}

/** `lic lmstat`: exit code 1 without a quorum, or if the feature or vendor is not licensed. */
export async function lmstat(options: LmstatOptions): Promise<number> {
  if (options.version === true) {
    print(lmstatVersionLines(productVersion, `${process.arch}_${process.platform}`).join('\n'));
    return 0;
  }
  const { all, active, feature, info, vendor } = options;
  const hasUsage = (all ?? feature ?? vendor) !== undefined;
  const query: LmstatQuery = {
    usage: active === true ? 'active' : hasUsage ? 'all' : undefined,
    inventory: info !== undefined,
    feature: nameIn(feature) ?? nameIn(info),
    vendor: nameIn(vendor),
  };
  return showLmstat(options, query, await licensePath(options));
}

/** Prints the answer of each triad among the servers. If some triads license what is asked for, the others are left out. */
export async function showLmstat(
  options: LmstatOptions,
  query: LmstatQuery,
  path?: readonly PathServer[],
): Promise<number> {
  const triads = await lmstatFacts(options, {
    path,
    hasHolders: query.usage !== undefined && options.userInfo !== false,
    reservations: reservationsFor(query),
    timeoutMs: options.timeout && options.timeout * 1000,
  });
  const serving = triads.filter((facts) => selectFacts(facts, query) !== undefined);
  const shown = serving.length > 0 ? serving : triads.length > 0 ? triads : [undefined];
  for (const facts of shown) print(lmstatLines(facts, new Date(runtime.now()), productVersion, query).join('\n'));
  return serving.length > 0 && serving.every(({ report }) => report.quorum) ? 0 : 1;
}

/** Scrapers add up the lines of a feature's usage, so it lists every reservation. */
function reservationsFor({ usage, feature }: LmstatQuery): WantedReservations {
  const isAsked = (name: string): boolean => feature === undefined || name.toLowerCase() === feature.toLowerCase();
  return {
    count: usage === undefined ? 0 : queryLimits.reservationsMax,
    isWanted: (pool) => isAsked(pool.feature) || (pool.suite ?? pool.tokens ?? []).some(({ name }) => isAsked(name)),
  };
}

/** FlexNet's variable comes last, since it usually also names servers that are not lic's. */
async function licensePath({ license, servers, dir }: LmstatOptions): Promise<readonly PathServer[] | undefined> {
  if (license !== undefined) return readLicensePath(license, '-c');
  const { LIC_SERVERS: own, LM_LICENSE_FILE: path } = process.env;
  return servers || dir || own || !path ? undefined : readLicensePath(path, 'LM_LICENSE_FILE');
}

const nameIn = (value: string | true | undefined): string | undefined => (value === true ? undefined : value);

import { type HttpExchange, type Runtime, silentLogger } from '@lic/interfaces';
import { runtime } from '@lic/runtime';
import { type ActivationRecord, Activations, Office } from '@lic/vendor';
import {
  healthRoute,
  products,
  requestOf,
  SampleOffice,
  vendorKey,
  vendorKeys,
} from '@lic/vendor/internal/testing/vitest';
import { onTestFinished } from 'vitest';
import { PostgresStore } from '../index.ts';
import { open } from './sample-store.ts';

/** The time after which each probe of a service's health is due again. */
const probeRestMs = 10_000;

interface ServiceOptions {
  /** Default: the URL with which the office was made. */
  readonly url?: string;
  readonly isRestored?: boolean;
  /** How far the service's clock is ahead. */
  readonly aheadMs?: number;
}

/** Makes an office in an empty database. The result starts a service on it, as a further process would. */
export async function servedOffice(url: string, catalogSettings?: object) {
  const sample = await SampleOffice.make({ openStore: (clock) => new PostgresStore(url, { runtime: clock }) });
  onTestFinished(() => sample[Symbol.asyncDispose]());
  if (catalogSettings !== undefined) await sample.sell(products, catalogSettings);
  await sample.office.store.close();
  return (options: ServiceOptions = {}) => serve({ url, secret: sample.office.secretPath, ...options });
}

async function serve(options: ServiceOptions & { readonly url: string; readonly secret: string | undefined }) {
  const { url, secret, isRestored, aheadMs = 0 } = options;
  let skippedMs = 0;
  const clock: Runtime = {
    ...runtime,
    now: () => runtime.now() + aheadMs,
    monotonic: () => runtime.monotonic() + skippedMs,
  };
  const store = open(url, { runtime: clock });
  const warnings: string[] = [];
  const logger = { ...silentLogger, warn: (message: string) => void warnings.push(message) };
  const signers = [vendorKey.privateKeyPem];
  const activations = await Activations.open(new Office(store, { secret }), { signers, isRestored, logger });

  return {
    store,
    activations,
    warnings,
    /** Sells a year for three desktops, and resolves to the key. */
    async sell(customer: string): Promise<string> {
      return (await activations.sales.sell({ customer, products: { compare: 1 }, for: '1y', machines: 3 })).key;
    },
    activate: (key: string, name = 'pc') => activations.activate(requestOf(key, name)),
    refresh: ({ token }: Pick<ActivationRecord, 'token'>) => activations.refresh({ token, vendorKeys }),
    /** The status and the problems of `/health`, once each probe is due again. */
    async health(): Promise<string> {
      skippedMs += probeRestMs;
      const response = await healthRoute(activations).respond({} as HttpExchange);
      const { problems = [] } = (await response.json()) as { problems?: string[] };
      return [response.status, ...problems.toSorted()].join(' ');
    },
  };
}

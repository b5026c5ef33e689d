import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { ed25519Scheme } from '@lic/core';
import { silentLogger } from '@lic/interfaces';
import { ws } from '@lic/transport-ws';
import { Office, Shop as OfficeShop, Sales } from '@lic/vendor';
import { OfficeService } from '@lic/vendor/service';
import type { Shop } from '../webhook.ts';

const compare = { name: 'compare', version: '1' };

/** No product has a grace period, which would close short gaps between periods. */
const catalog = {
  vendor: 'acme',
  hosting: { addresses: ['tls://*.seats.example.com:443'] },
  products: { compare: { features: [compare] }, studio: { features: [compare, { name: 'merge', version: '1' }] } },
};

/** A new office with its service on loopback, and the webhook's settings for it. */
export async function serveShop({ mayReduce = false } = {}) {
  const directory = await mkdtemp(join(tmpdir(), 'shop-'));
  const office = await Office.create(directory, { vendor: catalog.vendor });
  await office.store.write('catalog.yaml', JSON.stringify(catalog));
  const { privateKeyPem: signer } = await ed25519Scheme.generate();
  const service = await OfficeService.open(office, { signers: [signer], version: '1' });
  const listener = await ws()({ runtime: office.store.runtime, logger: silentLogger }).listen('ws://127.0.0.1:0', {
    onRequest: service.handle,
    onConnection: (connection) => connection.abort(),
  });
  const clerk = new OfficeShop(office, (order, options) => office.issue(order, { ...options, signer }));
  const mails: string[] = [];
  const shop: Shop = {
    secret: 'whsec_test',
    office: { url: listener.address.replace(/^ws/, 'http'), token: await clerk.newToken({ mayReduce }) },
    links: new Map<string, string>(),
    deliverKey: (key, { email }, admin) => void mails.push([email, key, ...Object.values(admin)].join(' ')),
  };
  return {
    office,
    signer,
    service,
    shop,
    mails,
    clerk,
    sales: new Sales(office),
    async [Symbol.asyncDispose](): Promise<void> {
      await service.close();
      await listener.close();
      await rm(directory, { recursive: true });
    },
  };
}

export type ServedShop = Awaited<ReturnType<typeof serveShop>>;

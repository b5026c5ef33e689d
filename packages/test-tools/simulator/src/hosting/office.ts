import { ed25519Scheme, signLicense } from '@lic/core';
import { type Access, adminKeyOf } from '@lic/core/internal';
import type { SendPull } from '@lic/hosting';
import { LicError } from '@lic/interfaces';
import { virtualEpochMs } from '@lic/runtime/internal/virtual';
import { accessSecretOf, type HostingSecret, hostedIdentityOf } from '@lic/vendor/internal/hosting';
import type { SwitchChange } from './key-model.ts';

export const secret: HostingSecret = { generation: 1, value: 'a'.repeat(64) };
export const feature = 'studio';
/** A hosted server's default lease. */
export const leaseMs = 300_000;
/** The reclaim timeout of that lease. */
export const holdMs = 361_000;

const vendor = await ed25519Scheme.generate(new Uint8Array(32).fill(1));
export const vendorKey = vendor.publicKey;
export const adminSecret = 'the-secret-of-the-administrator';
const { publicKey: adminKey } = await adminKeyOf(adminSecret);

export interface Customer {
  readonly label: string;
  readonly seats: number;
  /** The access of the present license key. */
  access: Access;
  readonly license: string;
  /** Each request of its administrator that sets whether seats need a personal key. */
  readonly switches: SwitchChange[];
}

export const accessOf = (id: string): Access => ({ id, secret: accessSecretOf(secret, id) });

/** The vendor's office, which signs real licenses and never fails. */
export class Office {
  readonly customers: Customer[] = [];
  /** The labels of the sales that a restore has lost. */
  readonly lost = new Set<string>();
  /** The labels of the sales that have an administrator. */
  readonly administered = new Set<string>();
  readonly #firstStarts = new Map<string, string>();
  #sales = 0;
  #revision = 1;

  async sell(seats: number): Promise<Customer> {
    const label = String(++this.#sales).padStart(20, '0');
    const { publicKey: key } = await hostedIdentityOf(secret, label);
    const license = await signLicense({
      id: `L-${label}`,
      issuedAt: new Date(virtualEpochMs).toISOString(),
      privateKeyPem: vendor.privateKeyPem,
      terms: {
        vendor: 'acme',
        licensee: 'Example',
        servers: [{ rank: 1, name: 'hosted', address: 'tls://seats.acme.example:443', key }],
        features: [{ name: feature, version: '1', count: seats }],
      },
    });
    const customer = { label, seats, license, access: accessOf(`${label}.key1`), switches: [] };
    this.customers.push(customer);
    return customer;
  }

  replaceLicenseKey(customer: Customer): void {
    customer.access = accessOf(`${customer.label}.key${++this.#revision}`);
  }

  readonly answer: SendPull = async ({ label, knownFile, startId }) => {
    const customer = this.customers.find((one) => one.label === label);
    if (customer === undefined || this.lost.has(label))
      throw new LicError('NOT_FOUND', `Nothing was sold to ${label}.`);
    if (startId !== undefined && !this.#firstStarts.has(label)) this.#firstStarts.set(label, startId);
    return {
      revision: this.#revision,
      file: 1,
      accessIds: [customer.access.id],
      hasEnded: false,
      ...(knownFile !== 1 && { license: customer.license }),
      ...(this.administered.has(label) && { adminKey }),
      vendorKeys: [vendorKey],
      isFirstStart: startId !== undefined && this.#firstStarts.get(label) === startId,
    };
  };
}

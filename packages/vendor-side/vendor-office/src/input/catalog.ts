import { canonicalize, parseTerms, sha256Hex } from '@lic/core';
import {
  licenseFeatureSchema,
  licenseLimits,
  licenseServerSchema,
  termsSchema,
  withoutSchemaKey,
} from '@lic/core/internal';
import { parseYaml, yamlProblem } from '@lic/core/internal/yaml';
import { errorMessage, LicError } from '@lic/interfaces';
import { decodeLeniently, decodeText } from '@lic/text/internal';
import * as z from 'zod';
import { labelOfTlsName } from '../hosting-protocol/hosting-pull.ts';
import { checkInput } from './check-input.ts';

/** The name of a vendor, product or server. */
export const nameSchema = termsSchema.shape.vendor;

const { count } = licenseFeatureSchema.shape;

/** A feature in the catalog. It has no dates, which come from the order, and no `package`, since a product is one. */
const productFeatureSchema = licenseFeatureSchema
  .omit({ startsAt: true, expiresAt: true, days: true, package: true, partOf: true })
  .extend({
    version: z.string('expected a version in quotes, such as "12.0"').pipe(licenseFeatureSchema.shape.version),
    /** The number of seats or metered units in one unit of the product. Default: 1. */
    count: z.union(count.options, `expected ${count.description}`).default(1),
  });

/** What one unit of a product licenses. */
export const productSchema = z.strictObject({
  /** The features that the product licenses. */
  features: z.array(productFeatureSchema).min(1).max(licenseLimits.featuresMax),
  /** Whether a shop's subscribers get the product's current definition with their next period. */
  subscribersFollow: z.boolean().optional(),
});

const linkSchema = z
  .string()
  .max(200)
  .refine(
    (text) => /^https?:\/\/[^\s\p{C}]+$/u.test(text) && URL.canParse(text),
    'expected a URL that begins with https:// or http://',
  );

/** The most addresses of hosted seats. */
const hostingAddressesMax = 8;

/** An address of hosted seats. Clients prove their access against the certificate, and the process has no WebSocket port. */
const hostingAddressSchema = z
  .string()
  .refine(
    (text) =>
      text.startsWith('tls://') &&
      licenseServerSchema.shape.address.safeParse(text.replace('://*.', `://${'x'.repeat(20)}.`)).success &&
      !text.replace('://*.', '').includes('*'),
    'expected tls://HOST:PORT, where the host may begin with "*."',
  )
  .refine(
    (text) => labelOfTlsName(text.replace(/^tls:\/\/|:\d+$/g, '')) === undefined,
    "expected a host that does not begin with exactly 20 letters and digits, since that would be mistaken for a customer's label",
  );

/** The fewest early moves that a share of the machines gives. */
const sharedMovesMin = 2;

/** The content of `catalog.yaml`. */
export const catalogSchema = z.strictObject({
  /** The vendor's name, which appears in its licenses. */
  vendor: nameSchema,
  /** Whether a new customer's servers are bound to their machines. */
  bindHosts: z.boolean().default(true),
  /** Whether a trial or a single seat counts processes. `uncounted` allows any number, for all users of its machine. */
  localSeats: z.enum(['counted', 'uncounted'], 'expected counted or uncounted').default('counted'),
  /** How many servers a license may name. */
  serverCounts: z.array(z.int().min(1).max(licenseLimits.serversMax)).min(1).default([1, 3]),
  /** The rules for desktops that activate with a license key. */
  activation: z
    .strictObject({
      /** How many days a file lasts without a refresh. The day of signing counts, so the minimum is 2. */
      days: z.int().min(2).max(366).default(30),
      /** How many released machines may still have a valid file while others have their places: a number, or a share. */
      earlyMoves: z
        .union(
          [z.int().min(0).max(1000), z.string().regex(/^(?:[1-9]\d?|100)%$/, 'expected a share from 1% to 100%')],
          'expected a number from 0 to 1000, or a share of the machines such as 25%',
        )
        .default(2),
      /** Whether a machine without a network may get a file for the whole term. */
      offline: z.boolean().default(false),
      /** Whether each activation and refresh gives a file for the whole term, as before the service closes. */
      wholeTerm: z.boolean().optional(),
    })
    .prefault({}),
  /** The settings for seats whose servers the vendor hosts. Without them, the office sells none. */
  hosting: z
    .strictObject({
      /** Where clients reach the hosting processes. A `*` stands for the customer's label. */
      addresses: z
        .tuple([hostingAddressSchema], hostingAddressSchema, 'expected a list of addresses')
        .refine(({ length }) => length <= hostingAddressesMax, `expected at most ${hostingAddressesMax} addresses`),
      /** The generation of the hosting secret. Raising it replaces a secret that has leaked. */
      generation: z.int().min(1).max(999_999).default(1),
      /** The URL at which hosted customers renew, which their consoles show. Default: `page.renew`. */
      renew: linkSchema.optional(),
    })
    .optional(),
  /** What customers see of the vendor. */
  page: z
    .strictObject({
      /** The public URL of the customers' page, which refusals name. */
      url: linkSchema.optional(),
      /** The vendor's name as customers know it. Default: `vendor`. */
      name: z.string().trim().min(1).max(200).optional(),
      /** Where customers get help: an e-mail address or a URL. */
      support: z.union([z.email().max(200), linkSchema], 'expected an e-mail address or a URL').optional(),
      /** The URL at which customers renew. */
      renew: linkSchema.optional(),
    })
    .optional(),
  /** The products for sale, by name. */
  products: z.record(nameSchema, productSchema),
});

/** What a vendor sells. */
export type Catalog = z.output<typeof catalogSchema>;
/** What one unit of a product licenses. */
export type Product = z.output<typeof productSchema>;
/** A feature of a product: a license's feature without dates. */
export type ProductFeature = Product['features'][number];

/** The early moves of a sale for this many machines. A share is rounded up. */
export function earlyMovesOf({ earlyMoves }: Catalog['activation'], machines: number): number {
  if (typeof earlyMoves === 'number') return earlyMoves;
  return Math.max(sharedMovesMin, Math.ceil((machines * Number(earlyMoves.slice(0, -1))) / 100));
}

/** Like {@link parseCatalog}, for a file. Only its comments may have invalid bytes; otherwise it throws `FILE_ENCODING`. */
export function catalogIn(bytes: Uint8Array, path: string): Catalog {
  const assertValid = (): void => void decodeText(bytes, `The catalog ${path}`);
  const text = decodeLeniently(bytes);
  if (/\0|^[^#\r\n]*\uFFFD/m.test(text)) assertValid();
  const catalog = parseCatalog(text, path);
  // A `#` within a value does not begin a comment.
  if (JSON.stringify(catalog).includes('\uFFFD')) assertValid();
  return catalog;
}

/** Parses a catalog in YAML, and checks that each product can be signed. Throws `CATALOG_INVALID`. */
export function parseCatalog(text: string, path: string): Catalog {
  const subject = `The catalog ${path}`;
  const refusing = <Value>(problemOf: (cause: unknown) => string, read: () => Value): Value => {
    try {
      return read();
    } catch (cause) {
      throw new LicError('CATALOG_INVALID', `${subject} ${problemOf(cause).trimEnd()}`, { cause });
    }
  };
  const value = refusing(yamlProblem, () => withoutSchemaKey(parseYaml(text)));
  const catalog = checkInput(catalogSchema, value, { code: 'CATALOG_INVALID', subject });
  for (const [name, product] of Object.entries(catalog.products)) {
    const features = product.features.map((feature) => ({ ...feature, expiresAt: '9999-12-31' }));
    const terms = { vendor: catalog.vendor, licensee: name, servers: [sampleServer], features };
    refusing(
      (cause) => `has an invalid product "${name}": ${errorMessage(cause)}`,
      () => parseTerms(terms),
    );
  }
  return catalog;
}

/** Some terms are valid only in a license that has servers. */
export const sampleServer = {
  rank: 1,
  name: 'primary',
  address: 'tls://lic1.example.com:7411',
  key: 'ed25519:gTl3Dqh9F19Wo1Rmw0x-zMuNipG07jeiXfYPW4_Js5Q',
};

/** Identifies a product's definition. It changes whenever the definition does. */
export function editionOf(product: Product): string {
  return sha256Hex(canonicalize(product)).slice(0, 16);
}

/** The catalog of a new office. Throws `CATALOG_INVALID` if the vendor's name is not valid. */
export function exampleCatalog(vendor: string): string {
  checkInput(nameSchema, vendor, { code: 'CATALOG_INVALID', subject: "The vendor's name" });
  return `# What you sell. Replace these examples with your products.
vendor: ${JSON.stringify(vendor)}
# Bind each server to its machine.
bindHosts: true
# A trial or a single seat runs in any number of processes, for all users of its machine.
localSeats: uncounted
# Desktops with a license key: how long a file lasts without a refresh, how many released files may still be valid (a
# share of the machines is at least ${sharedMovesMin}), and whether machines without a network get files for the whole term.
activation: { days: 30, earlyMoves: 25%, offline: false }
# The customers' page: its public URL, your name, and where customers get help and renew.
# page: { url: "https://licenses.example.com", name: Example Ltd, support: help@example.com, renew: "https://example.com/renew" }
# Hosted seats: where clients reach lic hosting serve, and where customers renew. A * stands for a label of the customer.
# hosting: { addresses: ["tls://*.seats.example.com:443"], renew: "https://example.com/renew" }

# A product lists features as in a license, without dates. "count" is for one unit, and defaults to 1.
products:
  studio:
    features:
      - &compare { name: compare, version: "12.0", graceDays: 14, borrow: { longestSeconds: 604800, countMax: 5 } }
      - { name: merge, version: "12.0", graceDays: 14 }
  compare:
    features:
      - *compare
  render:
    features:
      - { name: render, version: "1.0", count: 1000, metered: month }
`;
}

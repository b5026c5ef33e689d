import * as z from 'zod';
import { counterPeriods, periodSchema } from './period.ts';

/** Limits of a license file. A license that exceeds one is refused, and the error names the field. */
export const licenseLimits = {
  /**
   * Size of a license file in UTF-8, and of all license files of a triad together. Released clients read no
   * larger file. The limit leaves room for the escapes that JSON adds to quotes and line breaks: a
   * command of the log contains the text, and must not exceed `commandBytesMax` of `@lic/interfaces`.
   */
  textBytesMax: 1_250_000,
  /** The maximum nesting depth of objects and arrays. */
  depthMax: 16,
  serversMax: 9,
  featuresMax: 10_000,
  supersedesMax: 100,
  nameCharsMax: 64,
  textCharsMax: 256,
  addressCharsMax: 256,
  versionPartsMax: 8,
  countMax: 1_000_000,
  /**
   * The shortest lease. The ledger raises shorter leases to this unless every server runs with `allowShortLeases`
   * (guarantee L1 Lease).
   */
  leaseSecondsMin: 10,
  leaseSecondsMax: 86_400,
  /** Largest `days`, counted from the first use: ten years. */
  daysMax: 3660,
  graceDaysMax: 366,
  vendorDataCharsMax: 4096,
  /** The maximum number of features in the list of one package, suite or token pool. */
  coveredMax: 1000,
  /** Longest time for which a seat may be borrowed: 366 days. */
  borrowSecondsMax: 31_622_400,
  /** Largest `lingerSeconds` and `minimumSeconds`: 7 days. */
  keepSecondsMax: 604_800,
  /** Length of a signature in base64url. The longest is by an RSA key of 8192 bits. */
  signatureCharsMax: 1366,
} as const;

// Error messages quote the `describe` texts after "expected". The tables of docs/reference/license-file.md state the
// same rules.

/**
 * Free text. Words are separated by single spaces, because mail clients change any other white space, which would
 * invalidate the signature.
 */
const text = z
  .string()
  .max(licenseLimits.textCharsMax)
  .regex(/^[^\s\p{Cc}\p{Cs}]+(?: [^\s\p{Cc}\p{Cs}]+)*$/u)
  .describe(`text of 1 to ${licenseLimits.textCharsMax} characters, words separated by single spaces`);

/** Free text like `text`, with a higher limit on its length. */
const vendorData = z
  .string()
  .max(licenseLimits.vendorDataCharsMax)
  .regex(/^[^\s\p{Cc}\p{Cs}]+(?: [^\s\p{Cc}\p{Cs}]+)*$/u)
  .describe(`text of 1 to ${licenseLimits.vendorDataCharsMax} characters, words separated by single spaces`);

const name = z
  .string()
  .max(licenseLimits.nameCharsMax)
  .regex(/^[A-Za-z0-9][A-Za-z0-9._-]*$/)
  .describe(
    `1 to ${licenseLimits.nameCharsMax} letters, digits, dots, hyphens or underscores, beginning with a letter or digit`,
  );

/** Matches a version: 1 to 8 numbers of up to 9 digits, so that each number and the difference of any two are exact. */
export const versionPattern = /^\d{1,9}(?:\.\d{1,9}){0,7}$/;

/** Numbers separated by dots: `12`, `12.0`, `2026.1.3`. Compared by `compareVersions`. */
export const versionSchema = z
  .string()
  .regex(versionPattern)
  .describe(`1 to ${licenseLimits.versionPartsMax} numbers between dots, for example "12.0"`);

const address = z
  .string()
  .max(licenseLimits.addressCharsMax)
  .refine(isAddress)
  .describe('scheme://host:port, for example "tls://lic1.example.com:7411"');

// A server's public identity key. Its last character has 2 unused bits. They must be 0, or else the same key could be
// written in several ways.
const identityKey = z
  .string()
  .regex(/^ed25519:[A-Za-z0-9_-]{42}[AEIMQUYcgkosw048]$/)
  .describe('ed25519:<base64url of 32 bytes>, as "lic identity" prints it');

/** An instant in UTC (RFC 3339), precise to a millisecond at most. */
const instant = z.iso.datetime().max('2026-11-24T00:00:00.000Z'.length);

const dateOrInstant = (meaning: string) =>
  z
    .union([z.iso.date(), instant])
    .describe(`a date or an instant in UTC, "2026-12-31" or "2026-12-31T12:00:00Z": ${meaning}`);

/** The date or instant at which a product was released, as a checkout states it. */
export const releaseSchema = dateOrInstant('from its beginning');

export const licenseServerSchema = z.strictObject({
  /** The server's rank, where 1 is the primary. Ranks are unique and consecutive. */
  rank: z.int().min(1).max(licenseLimits.serversMax).describe(`1 (the primary) to ${licenseLimits.serversMax}`),
  /** A unique name that people use for the server. */
  name,
  /** The default address for clients, as `scheme://host:port`. */
  address,
  /** The server's public identity key. Only a server that has the private key can serve the license. */
  key: identityKey,
  /** The id of the machine to which the server is also bound, as `lic identity` prints it. */
  hostId: text.optional(),
});

/** How long a seat stays taken, even if nobody uses it. */
const seconds = z
  .int()
  .min(1)
  .max(licenseLimits.keepSecondsMax)
  .describe(`a whole number of seconds, from 1 to ${licenseLimits.keepSecondsMax}`);

const covered = { name, version: versionSchema };
const listOf = <Item extends z.ZodType>(item: Item, meaning: string) =>
  z
    .array(item)
    .min(1)
    .max(licenseLimits.coveredMax)
    .describe(`a list of 1 to ${licenseLimits.coveredMax} features: ${meaning}`);
const seatsOfEach = z
  .int()
  .min(1)
  .max(licenseLimits.countMax)
  .describe(`a whole number, from 1 to ${licenseLimits.countMax}`);

export const licenseFeatureSchema = z.strictObject({
  /** The name by which a product requests the feature. */
  name,
  /** The newest version that the seats are valid for. */
  version: versionSchema,
  /** The number of seats that may be in use at one time, or the number of units of a metered feature. */
  count: z
    .union([z.int().min(1).max(licenseLimits.countMax), z.literal('uncounted')])
    .describe(`a whole number from 1 to ${licenseLimits.countMax}, or "uncounted"`),
  /**
   * Makes the feature a package. Each of its seats provides `seats` (default: 1) of every feature listed. The package
   * itself can't be checked out.
   */
  package: listOf(
    z.strictObject({ ...covered, seats: seatsOfEach.optional() }),
    'name, version and, where it is not 1, seats',
  ).optional(),
  /** Makes the feature a suite. One seat of it is valid for all features listed. */
  suite: listOf(z.strictObject(covered), 'name and version').optional(),
  /**
   * The name of a suite that covers this feature. The entry adds no seats, and its `count` repeats that of the suite.
   * It is for people and tools that look for the feature in the file.
   */
  partOf: name.optional(),
  /** Makes the feature a pool of tokens. One seat of each listed feature costs the given number of tokens. */
  tokens: listOf(z.strictObject({ ...covered, tokens: seatsOfEach }), 'name, version and tokens').optional(),
  /**
   * Makes `count` a number of units that are used up, for each period (UTC) or once. Absent: `count` is a number of
   * seats.
   */
  metered: z.enum(counterPeriods).describe('"day", "month", "year" or "once"').optional(),
  /** When the feature becomes valid: a date (from 00:00 UTC) or an instant. If absent, it is valid immediately. */
  startsAt: dateOrInstant('from its beginning').optional(),
  /** When the feature expires: a date (at the end of that day, UTC) or an instant. If absent, it is permanent. */
  expiresAt: dateOrInstant('to the end of that day').optional(),
  /**
   * The feature expires this many days after the first use of a license without servers, or at `expiresAt` if that is
   * earlier.
   */
  days: z
    .int()
    .min(1)
    .max(licenseLimits.daysMax)
    .describe(`a whole number of days, from 1 to ${licenseLimits.daysMax}`)
    .optional(),
  /** Days after `expiresAt` in which checkouts are still granted. Grants and reports show their use. */
  graceDays: z
    .int()
    .min(1)
    .max(licenseLimits.graceDaysMax)
    .describe(`a whole number of days, from 1 to ${licenseLimits.graceDaysMax}`)
    .optional(),
  /** The number of seats that may be taken above `count`. Grants and reports show their use. */
  overdraft: z
    .int()
    .min(1)
    .max(licenseLimits.countMax)
    .describe(`a whole number of seats, from 1 to ${licenseLimits.countMax}`)
    .optional(),
  /**
   * The attributes by which seats are shared: checkouts that agree in all of them use one seat. If absent, each
   * checkout takes its own seat.
   */
  sharedBy: z
    .array(z.enum(['user', 'host', 'display', 'key']).describe('"user", "host", "display" or "key"'))
    .min(1)
    .max(4)
    .describe('a list of "user", "host", "display", "key"')
    .optional(),
  /** How many checkouts may share one seat. The next one takes another seat. Absent: any number. */
  sharersMax: z
    .int()
    .min(1)
    .max(licenseLimits.countMax)
    .describe(`a whole number, from 2 to ${licenseLimits.countMax}; with named from 1`)
    .optional(),
  /**
   * Named users: each seat belongs to one user. It can be reassigned `changesMax` times in each period. Absent: seats
   * are floating.
   */
  named: z
    .strictObject({
      /** How many seats may be reassigned in each period. */
      changesMax: z
        .int()
        .min(0)
        .max(licenseLimits.countMax)
        .describe(`a whole number, from 0 to ${licenseLimits.countMax}`),
      /** The calendar period (UTC) of `changesMax`. */
      per: periodSchema,
    })
    .describe('an object with changesMax and per')
    .optional(),
  /** How long a seat stays taken after its checkin. */
  lingerSeconds: seconds.optional(),
  /** Shortest time that a seat stays taken, counted from its checkout. */
  minimumSeconds: seconds.optional(),
  /** Limits for borrowed seats, which can be used without a server until the borrow expires. Absent: no borrowing. */
  borrow: z
    .strictObject({
      /** The longest duration of a borrow. */
      longestSeconds: z
        .int()
        .min(1)
        .max(licenseLimits.borrowSecondsMax)
        .describe(`a whole number of seconds, from 1 to ${licenseLimits.borrowSecondsMax}`),
      /** The most seats that may be borrowed at one time. */
      countMax: z
        .int()
        .min(1)
        .max(licenseLimits.countMax)
        .describe(`a whole number of seats, from 1 to ${licenseLimits.countMax}`),
      /**
       * How many seats may be returned before their borrow expires, in each period `returnsPer`. 0 forbids early
       * returns. If absent, there is no limit.
       */
      returnsMax: z
        .int()
        .min(0)
        .max(licenseLimits.countMax)
        .describe(`a whole number of seats, from 0 to ${licenseLimits.countMax}`)
        .optional(),
      /** The calendar period (UTC) of `returnsMax`. */
      returnsPer: periodSchema.optional(),
    })
    .describe('an object with longestSeconds and countMax')
    .optional(),
  /**
   * End of maintenance: the seats are for releases of the product up to this date (to the end of that day, UTC) or
   * instant.
   */
  supportedUntil: dateOrInstant('releases to the end of that day').optional(),
  /** How long a client may use a seat without reaching a server. If absent, the servers' default lease applies. */
  leaseSeconds: z
    .number()
    .positive()
    .max(licenseLimits.leaseSecondsMax)
    .describe(`seconds, from ${licenseLimits.leaseSecondsMin} to ${licenseLimits.leaseSecondsMax}`)
    .optional(),
  /**
   * When the seat of a client that left without a checkin becomes free: after its `lease` (the default), or also at a
   * clean `disconnect`.
   */
  reclaim: z.enum(['lease', 'disconnect']).describe('"lease" or "disconnect"').optional(),
  /** Data for the product, sent with each grant. The servers do not interpret it. */
  vendorData: vendorData.optional(),
});

export const signatureSchema = z.strictObject({
  /** The signature algorithm. */
  alg: z.enum(['Ed25519', 'RSA-PSS']).describe('"Ed25519" or "RSA-PSS"'),
  /** The id of the signing key: the first 16 hex digits of SHA-256 over the public key's text. */
  keyId: z
    .string()
    .regex(/^[0-9a-f]{16}$/)
    .describe('16 lower-case hexadecimal digits'),
  /** The signature in base64url, without padding. */
  value: z
    .string()
    .max(licenseLimits.signatureCharsMax)
    .regex(/^[A-Za-z0-9_-]+$/)
    .describe('the signature in base64url, without padding'),
});

const termsShape = {
  /** The name of the vendor that signs the license. */
  vendor: name,
  /** The customer that may use the license. */
  licensee: text,
  /** The ids of the licenses that this license replaces. They are ignored while they are loaded together with it. */
  supersedes: z
    .array(text)
    .min(1)
    .max(licenseLimits.supersedesMax)
    .describe(`a list of 1 to ${licenseLimits.supersedesMax} ids of licenses`)
    .optional(),
  /**
   * The servers that may serve the license. The list is empty for a trial or a single seat, which the product opens
   * itself.
   */
  servers: z
    .array(licenseServerSchema)
    .max(licenseLimits.serversMax)
    .describe(`1 to ${licenseLimits.serversMax} servers, or [] for a license without servers`),
  /** Binds a license without servers to a machine. */
  hostId: text.optional(),
  /** The licensed features. */
  features: z
    .array(licenseFeatureSchema)
    .min(1)
    .max(licenseLimits.featuresMax)
    .describe(`1 to ${licenseLimits.featuresMax} features`),
};

/** The part of a license that a vendor writes. `signLicense` adds `lic`, `id`, `issuedAt` and `signature`. */
export const termsSchema = z.strictObject(termsShape);

/** A signed license. `signLicense` writes the keys of a file in the order of this schema. */
export const licenseSchema = z.strictObject({
  /** The version of the file format. */
  lic: z.literal(1).describe('1, the version of the file format'),
  /** The name of the license, which is unique at its vendor. */
  id: text,
  /** When the license was signed, as an instant in UTC. */
  issuedAt: instant.describe('an instant in UTC, "2026-11-24T00:00:00Z"'),
  ...termsShape,
  /** The vendor's signature over the license. */
  signature: signatureSchema,
});

/** A signed license, as in its file. */
export type License = z.infer<typeof licenseSchema>;
/** The terms of a license: the part that a vendor writes, without the id, the time of issue and the signature. */
export type Terms = z.infer<typeof termsSchema>;
/** A server that a license names. */
export type LicenseServer = z.infer<typeof licenseServerSchema>;
/** One entry of a license's `features`: a version of a feature, with its count and its terms. */
export type LicenseFeature = z.infer<typeof licenseFeatureSchema>;

function isAddress(value: string): boolean {
  const port = /^[a-z][a-z0-9+.-]*:\/\/(?:[A-Za-z0-9._-]+|\[[0-9A-Fa-f:.]+\]):([1-9]\d{0,4})$/.exec(value)?.[1];
  return port !== undefined && Number(port) <= 65_535;
}

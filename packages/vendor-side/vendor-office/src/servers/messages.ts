import { canonicalize, ed25519Scheme } from '@lic/core';
import { endpointOf, licenseLimits, licenseServerSchema } from '@lic/core/internal';
import { LicError } from '@lic/interfaces';
import * as z from 'zod';
import { hostIdSchema } from '../input/request.ts';
import { customerIdSchema } from '../journal/entries.ts';

const key = z.string().min(1).max(200).describe('the license key');
const addresses = z.array(licenseServerSchema.shape.address).max(licenseLimits.serversMax);
const proved = {
  identity: licenseServerSchema.shape.key,
  proof: z.string().regex(/^[\w-]{86}$/, 'expected an Ed25519 signature in base64url'),
};

export const registrationSchema = z
  .strictObject({
    licSetup: z.literal(1, 'expected 1, as in a file written by "lic setup"'),
    key,
    servers: addresses.refine((all) => new Set(all.map(endpointOf)).size === all.length, 'expected each server once'),
    rank: z.int().min(1),
    hostId: hostIdSchema.optional(),
    /** The other ranks at which this machine finds no server of the license, so that their machines may ask too. */
    silentRanks: z.array(z.int().min(1)).max(licenseLimits.serversMax).optional(),
    /** A random id of this run of `lic setup`, which tells a command that is still waiting from a restarted one. */
    run: z.string().regex(/^[\w-]{16,64}$/, 'expected a random id in base64url'),
    ...proved,
  })
  .refine(({ servers, rank }) => rank <= servers.length, 'expected the rank of one of the servers');

/** The servers of one license file, by rank. */
const serverListSchema = z.array(z.object({ address: z.string(), key: z.string() }));

export const issuedSchema = z.object({
  customer: customerIdSchema,
  license: z.string().describe("the customer's latest file"),
  vendorKey: z.string().describe('the public key that the license was signed with'),
  isFirst: z.boolean().describe('whether this is the first license issued to the customer'),
});

/** The requests that a customer's servers post to the vendor's service, each with its path and Zod schemas. */
export const serverCalls = {
  sale: {
    path: '/v1/servers/sale',
    summary: 'Get details of the sale for a server license key',
    body: z.strictObject({ key }),
    answer: z.object({
      vendor: z.string(),
      nowMs: z.number().describe("the service's clock"),
      isIssued: z.boolean(),
      servers: addresses.describe(
        'the servers in the license, or those in the latest registration if there is no license yet',
      ),
      identities: z.array(z.string()).describe("the identity keys of the license's servers, by rank"),
      moveId: z.string().optional().describe('the id of the move from hosted seats to on-premises servers, if any'),
    }),
  },
  register: {
    path: '/v1/servers/register',
    summary: 'Register a server, and get the license once all have registered',
    body: registrationSchema,
    answer: z.object({ message: z.string(), issued: issuedSchema.optional() }),
  },
  replace: {
    path: '/v1/servers/replace',
    summary:
      'Request that one server be replaced, or that a single server become a triad. Returns the license once it is issued',
    body: registrationSchema,
    answer: z.object({
      message: z.string(),
      issued: issuedSchema.optional(),
      former: serverListSchema
        .optional()
        .describe('returned with the license: the servers it listed before the most recent change of server keys'),
      history: z
        .array(serverListSchema)
        .optional()
        .describe(
          "returned with the license: every set of servers listed in the customer's license files, from oldest to current",
        ),
      awaited: z
        .array(z.string())
        .optional()
        .describe('the addresses of the other machines whose requests are still expected or not yet accepted'),
    }),
  },
  pull: {
    path: '/v1/servers/pull',
    summary: 'Get the latest license file for the customer that owns a server',
    body: z.strictObject({
      vendor: z.string().max(200),
      customer: customerIdSchema,
      atMs: z.int(),
      /**
       * The identity keys of the license that is active at the server. With them, a server that the vendor has replaced
       * gets an answer instead of `NEEDS_CLERK`.
       */
      inForce: z.array(licenseServerSchema.shape.key).max(licenseLimits.serversMax).optional(),
      /** With `inForce`: the key that `next` should bring in, if the last file has several new ones. */
      joining: licenseServerSchema.shape.key.optional(),
      ...proved,
    }),
    answer: z.object({
      license: z.string().describe('the latest license file that lists the server'),
      next: z
        .string()
        .optional()
        .describe(
          'the license file for the next server replacement; present only if inForce was sent and the vendor has since changed the servers',
        ),
      replaced: z
        .object({
          at: z.string().describe('when the vendor issued the first file without this server'),
          isSecondPool: z.boolean().describe('whether the latest file lists none of the servers in the active license'),
          servers: serverListSchema.describe('the servers in the latest file'),
        })
        .optional()
        .describe('present only if inForce was sent and the latest file no longer lists the server'),
    }),
  },
} as const;

/** The name of one of {@link serverCalls}. */
export type ServerCall = keyof typeof serverCalls;
/** The body that a server posts for one of the {@link serverCalls}. */
export type ServerBody<Call extends ServerCall> = z.infer<(typeof serverCalls)[Call]['body']>;
/** The service's answer to one of the {@link serverCalls}. */
export type ServerAnswer<Call extends ServerCall> = z.infer<(typeof serverCalls)[Call]['answer']>;

type ProvedCall = 'register' | 'replace' | 'pull';

/** The bytes that a proof signs. Their prefix keeps it from being valid as any other signature of an identity key. */
function signedBytes(call: ProvedCall, fields: object): Uint8Array {
  // The detour through JSON drops fields that are undefined.
  return Buffer.from(`lic-setup-${call}-v1\n${canonicalize(JSON.parse(JSON.stringify(fields)))}`);
}

/** Signs a request's fields with a server's identity key, and returns them with `identity` and `proof` added. */
export async function withProof<Call extends ProvedCall>(
  call: Call,
  fields: Omit<ServerBody<Call>, 'identity' | 'proof'>,
  { publicKey, privateKeyPem }: { readonly publicKey: string; readonly privateKeyPem: string },
) {
  const body = { ...fields, identity: publicKey };
  const signature = await ed25519Scheme.sign(privateKeyPem, signedBytes(call, body));
  return { ...body, proof: Buffer.from(signature).toString('base64url') };
}

/** Throws `REQUEST_INVALID` unless the body's identity key has signed it. */
export async function checkProof(call: ProvedCall, { proof, ...body }: ServerBody<ProvedCall>): Promise<void> {
  if (await ed25519Scheme.verify(body.identity, signedBytes(call, body), Buffer.from(proof, 'base64url'))) return;
  throw new LicError('REQUEST_INVALID', 'The request was modified, or was not signed with its identity key.');
}

// The calls with which a hosted customer moves out to its own servers. Every call may be repeated. Their order is:
//
// 1. `sale` of `serverCalls` refuses a hosted key with `LICENSE_KEY_WRONG_KIND`, and `moveSale` describes it instead.
//    Rank 1 tries its path to the hosted server and its secret with the answer's `trial`.
// 2. Each new machine repeats `move`, with the proofs of its identity key and of a present `admin`. The state is
//    `registering` until all have asked, and `waiting` until the vendor's admin has accepted.
// 3. In the state `accepted`, the answer has `hosted`. Rank 1 connects with its access id, which makes the hosting
//    process close the server, and report `closedFor` in a pull. Rank 1 takes the backup, verifies it, and stores it.
// 4. Rank 1 repeats `move` with `backupOf`. The first such call after the report of `closedFor` signs the license.
// 5. In the state `signed`, the answer has `issued`, and the hosted server serves no backup any more. Rank 1 restores
//    its backup if that is of `moveId`. From then on `sale` answers too, with `moveId`.
//
// `callOff` ends a move at any time before step 4 has signed. Each acceptance has a new id, so a backup from before a
// call-off is never taken for a later move. The `run` of a machine that was waiting then gets `NEEDS_CLERK`, a call
// without the key of a present `admin` gets `FORBIDDEN`, and a `callOff` after step 4 gets `MOVE_SIGNED`.
import { canonicalize, ed25519Scheme } from '@lic/core';
import { LicError } from '@lic/interfaces';
import * as z from 'zod';
import { customerIdSchema } from '../journal/entries.ts';
import { issuedSchema, registrationSchema, serverCalls } from './messages.ts';

const { key, identity, proof } = registrationSchema.shape;
const moveId = z.string().max(64);
const access = z.object({ id: z.string(), secret: z.string() });

const admin = z
  .strictObject({ key: identity, proof })
  .optional()
  .describe('the public key of an administrator with the admin role, and a signature over the other fields');

/** The requests of a move out of hosted seats, each with its path and Zod schemas. */
export const moveCalls = {
  moveSale: {
    path: '/v1/move/sale',
    summary: 'Get details of hosted seats before moving them to an on-premises server',
    body: z.strictObject({ key }),
    answer: serverCalls.sale.answer.extend({
      customer: customerIdSchema,
      label: z.string(),
      checksLedgerVersion: z
        .boolean()
        .optional()
        .describe('`move` accepts `ledgerVersionMax`; absent once the move is signed'),
      trial: z
        .object({ addresses: z.array(z.string()), access, vendorKeys: z.array(z.string()) })
        .optional()
        .describe(
          'connection details for the hosted server, available to anyone with the license key until a move is accepted',
        ),
    }),
  },
  move: {
    path: '/v1/move/register',
    summary: 'Register a server that takes over hosted seats, report its backup, and get the license once it is signed',
    body: registrationSchema.safeExtend({
      backupOf: moveId
        .optional()
        .describe('the id of the move; sent by the first server (rank 1) after it has verified and stored a backup'),
      ledgerVersionMax: z
        .int()
        .min(1)
        .optional()
        .describe('the highest ledger version that this machine supports; default: 12'),
      admin,
    }),
    answer: z.object({
      state: z.enum(['registering', 'waiting', 'accepted', 'signed']),
      message: z.string().describe('what the move is waiting for'),
      moveId: moveId.optional().describe('present once the move is accepted'),
      hosted: z
        .object({
          addresses: z.array(z.string()),
          access: access.describe('valid only for this move'),
          serverKey: z.string().describe("the hosted server's identity key"),
          ledgerVersionMax: z
            .int()
            .optional()
            .describe('the highest ledger version that all new servers support, used for the backup'),
          license: z.string().describe("the hosted server's latest file"),
          vendorKey: z.string().describe('the public key that the license was signed with'),
        })
        .optional()
        .describe(
          'connection details that the first server (rank 1) uses to reach the hosted server; present in the accepted state',
        ),
      issued: issuedSchema.optional().describe('in the state signed'),
    }),
  },
  callOff: {
    path: '/v1/move/call-off',
    summary: 'Cancel a move whose license is not signed yet',
    body: z.strictObject({ key, atMs: z.int(), admin }),
    answer: z.object({ message: z.string(), wasMoving: z.boolean() }),
  },
} as const;

/** The name of one of {@link moveCalls}. */
export type MoveCall = keyof typeof moveCalls;
/** The body of one of the {@link moveCalls}. */
export type MoveBody<Call extends MoveCall> = z.infer<(typeof moveCalls)[Call]['body']>;
/** The service's answer to one of the {@link moveCalls}. */
export type MoveAnswer<Call extends MoveCall> = z.infer<(typeof moveCalls)[Call]['answer']>;

interface KeyPair {
  readonly publicKey: string;
  readonly privateKeyPem: string;
}

type Purpose = 'move' | 'move-admin' | 'call-off-admin';

/** The bytes that a proof signs. Their prefix keeps it from being valid as any other signature of the same key. */
function signedBytes(purpose: Purpose, fields: object): Uint8Array {
  // The detour through JSON drops fields that are undefined.
  return Buffer.from(`lic-setup-${purpose}-v1\n${canonicalize(JSON.parse(JSON.stringify(fields)))}`);
}

async function sign(purpose: Purpose, fields: object, { privateKeyPem }: KeyPair): Promise<string> {
  return Buffer.from(await ed25519Scheme.sign(privateKeyPem, signedBytes(purpose, fields))).toString('base64url');
}

function verify(purpose: Purpose, fields: object, signed: { key: string; proof: string }): Promise<boolean> {
  return ed25519Scheme.verify(signed.key, signedBytes(purpose, fields), Buffer.from(signed.proof, 'base64url'));
}

/** Makes the body of `move`. A server of the signed license needs no `administrator` to fetch it. */
export async function moveBody(
  fields: Omit<MoveBody<'move'>, 'identity' | 'proof' | 'admin'>,
  { server, administrator }: { readonly server: KeyPair; readonly administrator?: KeyPair | undefined },
): Promise<MoveBody<'move'>> {
  const body = { ...fields, identity: server.publicKey };
  const proved = { ...body, proof: await sign('move', body, server) };
  if (administrator === undefined) return proved;
  return { ...proved, admin: { key: administrator.publicKey, proof: await sign('move-admin', body, administrator) } };
}

/** Makes the body of `callOff`. */
export async function callOffBody(
  fields: Omit<MoveBody<'callOff'>, 'admin'>,
  administrator: KeyPair,
): Promise<MoveBody<'callOff'>> {
  const signature = await sign('call-off-admin', fields, administrator);
  return { ...fields, admin: { key: administrator.publicKey, proof: signature } };
}

/**
 * Returns the key of the administrator who has signed a `move`, if one has.
 *
 * @throws `REQUEST_INVALID` unless the body's identity key has signed it.
 */
export async function signerOfMove(body: MoveBody<'move'>): Promise<string | undefined> {
  const { admin: signed, proof: signature, ...fields } = body;
  if (!(await verify('move', fields, { key: fields.identity, proof: signature })))
    throw new LicError('REQUEST_INVALID', 'The request was modified, or was not signed with its identity key.');
  return signed !== undefined && (await verify('move-admin', fields, signed)) ? signed.key : undefined;
}

/** Returns the key of the administrator who has signed a `callOff`, if one has. */
export async function signerOfCallOff({ admin: signed, ...fields }: MoveBody<'callOff'>): Promise<string | undefined> {
  return signed !== undefined && (await verify('call-off-admin', fields, signed)) ? signed.key : undefined;
}

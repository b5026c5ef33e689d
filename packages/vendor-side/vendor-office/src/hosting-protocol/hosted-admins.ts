import { ledgerLimits } from '@lic/core/internal';
import * as z from 'zod';

const publicKey = z.string().max(200);

/** What a move depends on: the public keys of a customer's admins, and what its personal keys need. It names nobody. */
export const hostedAdminsSchema = z.object({
  atMs: z.int().min(0).describe('when the hosting process read the keys'),
  officeKey: publicKey.optional().describe("the office's `adminKey` that the customer's server added most recently"),
  ledgerVersionMin: z
    .int()
    .optional()
    .describe('the minimum ledger version for new servers, if higher than that of lic 0.7.0'),
  requiresKeys: z.boolean().optional().describe('true while personal keys are required, which rules out a move'),
  keys: z
    .array(
      z.object({
        key: publicKey,
        untilMs: z.number().optional().describe('when the role expires'),
        isFirst: z.boolean().optional().describe('a new `adminKey` of the office replaces this key'),
      }),
    )
    .max(ledgerLimits.administratorsMax),
});
/** See {@link hostedAdminsSchema}. */
export type HostedAdmins = z.infer<typeof hostedAdminsSchema>;

/**
 * Whether a key has the role `admin` once the customer's server knows `officeKey`, the office's present key of the first
 * administrator. The office and the hosting process both decide by this rule who may move the seats out.
 */
export function isPresentAdmin(
  key: string,
  admins: Omit<HostedAdmins, 'atMs'> | undefined,
  { officeKey, nowMs }: { readonly officeKey: string | undefined; readonly nowMs: number },
): boolean {
  const isOfficeKeyNew = officeKey !== undefined && officeKey !== admins?.officeKey;
  if (isOfficeKeyNew && key === officeKey) return true;
  const admin = admins?.keys.find((one) => one.key === key);
  if (admin === undefined || (isOfficeKeyNew && admin.isFirst === true)) return false;
  return admin.untilMs === undefined || nowMs < admin.untilMs;
}

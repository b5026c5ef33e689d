import * as z from 'zod';
import { publicKey, signedIn, verb } from './declare-verb.ts';
import { ifUsed } from './if-used.ts';
import { protocolLimits } from './limits.ts';

/** Verbs for a sender who has no role yet. The asked server talks to the identity provider. */
export const signInRequestSchema = /* @__PURE__ */ ifUsed(() => {
  const key = publicKey().describe('the public key of a new secret');
  const uri = z.url({ protocol: /^https?$/ }).max(512);
  const random = z.string().regex(/^[\w-]{43}$/, 'expected 43 characters of base64url');
  const fromProvider = z.string().min(1).max(protocolLimits.signInCharsMax);
  return z.discriminatedUnion('verb', [
    verb('signInStart', {
      help: 'Starts a sign-in at the identity provider',
      role: 'viewer',
      fields: {
        key,
        redirect: z
          .strictObject({ uri, state: random, challenge: random })
          .optional()
          .describe('the redirect `uri`, a `state`, and the `challenge` of PKCE (S256); absent: the device flow'),
      },
      result: () =>
        z.object({
          url: z.url({ protocol: /^https?$/ }).describe('the page that the person opens'),
          device: z
            .object({ userCode: z.string(), ticket: z.string(), intervalMs: z.number(), expiresInMs: z.number() })
            .optional()
            .describe('`userCode`, `ticket`, `intervalMs` and `expiresInMs`'),
        }),
    }),
    verb('signInFinish', {
      help: "Grants the signed-in person's role to the key from `signInStart`",
      role: 'viewer',
      fields: {
        key,
        flow: z
          .union([
            z.strictObject({ uri, query: fromProvider, verifier: random }),
            z.strictObject({ ticket: fromProvider }),
          ])
          .describe(
            "the redirect's `uri` and `query`, and the `verifier`; or the `ticket`, at the server that issued it",
          ),
      },
      result: () =>
        z.union([signedIn(), z.object({ wait: z.enum(['pending', 'slowDown']).describe('retry after a pause') })]),
    }),
  ]);
});

export type SignInRequest = z.infer<typeof signInRequestSchema>;

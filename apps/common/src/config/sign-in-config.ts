import { isLoopbackUrl } from '@lic/runtime/internal/addresses';
import * as z from 'zod';
import { durationSchema } from './duration.ts';

/** A role that the provider takes away lasts until the sign-in ends: at most a week. */
const lifetimeMsMax = 7 * 86_400_000;

function isPlainUrl(text: string, isAllowed: (url: URL) => boolean): boolean {
  if (!URL.canParse(text)) return false;
  const url = new URL(text);
  return url.username + url.password + url.search + url.hash === '' && isAllowed(url);
}

const isLocal = (url: URL): boolean => url.protocol === 'http:' && isLoopbackUrl(url);

/** Whether `lic login` may listen for a redirect to this URL. */
export const isLoginRedirect = (text: string): boolean => isPlainUrl(text, isLocal);

/** Whether a browser's requests to this URL cross no network without TLS. */
export const isConfidentialUrl = (text: string): boolean =>
  isPlainUrl(text, (url) => url.protocol === 'https:' || isLocal(url));

const claimValues = (role: string) =>
  z
    .array(z.string().min(1))
    .optional()
    .meta({ type: 'list of strings', description: `The claim values that grant the role \`${role}\`.` });

/** The schema of the key `signIn`. `file` is the schema of a path. */
export const signInSchema = (file: z.ZodType<string, string>) =>
  z.strictObject({
    issuer: z
      .string()
      .refine(
        (text) => isConfidentialUrl(text) && !text.includes('/.well-known/'),
        'expected an https URL without /.well-known/openid-configuration, such as https://login.example.com/realms/acme',
      )
      .meta({
        type: 'URL',
        description: 'The issuer URL of the identity provider. Requires `https`, except on loopback.',
      }),
    clientId: z.string().min(1).describe("lic's client id at the provider."),
    clientSecretFile: file.optional().describe('A file containing the client secret. Omit it for a public client.'),
    ca: file.optional().describe("Additional CA certificates (PEM) for verifying the provider's certificate."),
    scopes: z
      .array(z.string().regex(/^[!#-[\]-~]+$/, 'expected one scope, without spaces'))
      .default(['profile'])
      .meta({
        type: 'list of strings',
        default: '`[profile]`',
        description: 'The scopes to request besides `openid`.',
      }),
    nameClaim: z
      .string()
      .min(1)
      .default('preferred_username')
      .describe('The claim that provides the user name shown in the audit log. If the claim is absent, `sub` is used.'),
    rolesClaim: z
      .string()
      .min(1)
      .default('groups')
      .describe(
        'The claim that lists the groups or roles of a user. It is read from the ID token or, if absent there, from the userinfo endpoint. Use dots for nested fields, as in `realm_access.roles`.',
      ),
    roles: z
      .strictObject({
        admin: claimValues('admin'),
        operator: claimValues('operator'),
        helpdesk: claimValues('helpdesk'),
        viewer: claimValues('viewer'),
      })
      .refine(
        (roles) => Object.values(roles).flat().length > 0,
        'expected at least one value, such as admin: [lic-admins]',
      )
      .describe(
        'The claim values that grant each role. A user who matches several roles gets the first match in this order: `admin`, `operator`, `helpdesk`, `viewer`.',
      ),
    lifetime: durationSchema(lifetimeMsMax).prefault('10h').describe('How long a user stays signed in. At most `7d`.'),
    loginRedirect: z
      .string()
      .refine(isLoginRedirect, 'expected an http URL on loopback, such as http://127.0.0.1:7400/callback')
      .default('http://127.0.0.1/callback')
      .meta({
        type: 'URL',
        description: 'The redirect URI of `lic login`. If the URI has no port, a free port is used.',
      }),
  });

/** The checked key `signIn`. */
export type SignInConfig = z.output<ReturnType<typeof signInSchema>>;

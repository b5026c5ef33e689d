import { dayMs } from '@lic/runtime/internal/durations';
import * as z from 'zod';
import { durationSchema } from './duration.ts';

function isLdapUrl(text: string): boolean {
  if (!URL.canParse(text)) return false;
  const { protocol, hostname, username, password, pathname, search } = new URL(text);
  return /^ldaps?:$/.test(protocol) && hostname !== '' && /^\/?$/.test(username + password + pathname + search);
}

const url = z.string().refine(isLdapUrl, 'expected ldaps://HOST or ldap://HOST, with an optional port');

/** The schema of the key `directory`. `file`: the schema of a path. */
export const directorySchema = (file: z.ZodType<string, string>) =>
  z
    .strictObject({
      url: z
        .union([url.transform((one) => [one]), z.array(url).min(1)], {
          error: 'expected ldaps://HOST or ldap://HOST, with an optional port, or a list of them',
        })
        .meta({
          type: 'URL, or a list of them',
          description:
            'The URL of the directory server, such as `ldaps://dc1.example.com`. If you list several, they are tried in order. `ldap://` always uses StartTLS.',
        }),
      base: z
        .string()
        .includes('=', 'expected a distinguished name, such as dc=example,dc=com')
        .describe('The base DN of all users and groups, such as `dc=example,dc=com`.'),
      bindDn: z.string().min(1).optional().meta({
        default: 'anonymous',
        description:
          'The DN of the account used to read the directory. Active Directory also accepts a user principal name, such as `reader@example.com`.',
      }),
      passwordFile: file.optional().describe('A file with the password of `bindDn`.'),
      ca: file.optional().meta({
        default: "Node's CAs",
        description: "CA certificates (PEM) for verifying the directory server's certificate.",
      }),
      userAttribute: z
        .string()
        .regex(/^[A-Za-z][A-Za-z0-9-]*$/, 'expected the name of an attribute, such as uid')
        .optional()
        .meta({
          default: 'by the server',
          description:
            'The attribute that contains the login name. The default is `sAMAccountName` in Active Directory, and `uid` elsewhere.',
        }),
      every: durationSchema(dayMs).prefault('5m').describe('The interval between syncs. At most `24h`.'),
    })
    .refine(({ bindDn, passwordFile }) => (bindDn === undefined) === (passwordFile === undefined), {
      error: 'expected both bindDn and passwordFile, or neither',
    });

export type DirectoryConfig = z.output<ReturnType<typeof directorySchema>>;

import * as z from 'zod';
import { plugIns } from '../system/plug-ins.ts';

const isEndpoint = (text: string): boolean =>
  /^https?:\/\/[^/?#]+\/?$/.test(text) && URL.canParse(text) && !new URL(text).username;

const raftSchema = z.strictObject({ kind: z.literal('raft') });

const etcdSchema = (file: z.ZodType<string, string>) =>
  z
    .strictObject({
      kind: z.literal('etcd').meta({
        type: '`raft`, `etcd`',
        default: '`raft`',
        description:
          "`raft`: on the servers' own disks. `etcd`: in an etcd cluster, which the other keys describe. A [custom build](../run/custom/custom-command.md) may add other kinds with their own keys.",
      }),
      endpoints: z.array(z.string().refine(isEndpoint, 'expected http://host:port or https://host:port')).min(1).meta({
        type: 'URLs',
        description:
          'Client addresses of all members of the cluster, `http://host:port` or `https://host:port`. The members must have the [JSON gateway](../run/etcd.md#versions-and-the-json-gateway) enabled.',
      }),
      namespace: z
        .string()
        .regex(/^[\w.-]+(\/[\w.-]+)*$/, 'expected letters, digits, ".", "_" and "-", with "/" as a separator')
        .default('lic')
        .describe(
          "Prefix of this triad's keys in etcd. All servers of a triad must use the same prefix. Triads that share an etcd cluster must use different prefixes.",
        ),
      tls: z
        .strictObject({
          ca: file
            .optional()
            .describe("CA certificates (PEM) that signed the cluster's certificates. Default: the public CAs."),
          cert: file.optional().describe("This server's client certificate (PEM), if the cluster requires one."),
          key: file.optional().describe('The private key (PEM) for the client certificate.'),
        })
        .refine(({ cert, key }) => (cert === undefined) === (key === undefined), 'expected cert and key, or neither')
        .optional()
        .describe('For `https` endpoints.'),
      username: z
        .string()
        .min(1)
        .optional()
        .describe('The user name for etcd authentication. Requires `password` or `passwordFile`.'),
      password: z.string().optional().describe("The user's password."),
      passwordFile: file.optional().describe('A file containing the password of the etcd user.'),
    })
    .superRefine(({ endpoints, tls, username, password, passwordFile }, context) => {
      const refuse = (key: string, message: string): void => context.addIssue({ code: 'custom', path: [key], message });
      const passwords = [password, passwordFile].filter((each) => each !== undefined).length;
      if (username !== undefined && passwords !== 1) refuse('username', 'expected password or passwordFile as well');
      if (username === undefined && passwords > 0) refuse('username', 'expected a user name for the password');
      if (tls !== undefined && endpoints.every((endpoint) => endpoint.startsWith('http:')))
        refuse('tls', 'expected https endpoints when tls is set');
    });

/** The key `consensus`; `file` is the schema of a path. */
export function consensusSchema(file: z.ZodType<string, string>) {
  const kinds = Object.keys(plugIns().engines);
  // A plug-in checks its own keys.
  const added = kinds.map((kind) => z.looseObject({ kind: z.literal(kind) }));
  const forms = ['{kind: raft}', ...kinds.map((kind) => `{kind: ${kind}, …}`), 'or {kind: etcd, endpoints: …}'];
  const expected = `expected ${forms.join(', ')}`;
  // The manual and the errors take their keys from the last alternative.
  return z.discriminatedUnion('kind', [raftSchema, ...added, etcdSchema(file)], {
    error: ({ code }) => (code === 'invalid_union' ? `${expected}; this build includes no other engine` : expected),
  });
}

/** Whether the log is in a service that all servers share, and not on their own disks. */
export function hasSharedLog({ consensus }: { readonly consensus?: { readonly kind: string } | undefined }): boolean {
  return (consensus?.kind ?? 'raft') !== 'raft';
}

/** Whether a checked value of `consensus` has the keys of etcd. */
export function isEtcd(consensus: { readonly kind: string }): consensus is EtcdConfig {
  return consensus.kind === 'etcd';
}

/** The value of `consensus` for etcd. */
export type EtcdConfig = z.output<ReturnType<typeof etcdSchema>>;

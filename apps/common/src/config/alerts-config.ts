import { noticeCodes, noticeSeverities } from '@lic/protocol/internal';
import { dayMs } from '@lic/runtime/internal/durations';
import * as z from 'zod';
import { durationSchema } from './duration.ts';

/** The maximum number of webhooks, and of e-mail addresses. */
const receiversMax = 20;

const severity = z
  .enum(noticeSeverities)
  .default('warning')
  .describe('The minimum severity of the alerts that are sent to this receiver.');
const mailbox = z.string().regex(/^[^\s@<>,;"]+@[^\s@<>,;"]+$/, 'expected an address such as licenses@example.com');

const formats = ['json', 'slack', 'teams', 'google-chat', 'pagerduty', 'alertmanager'] as const;
export type WebhookFormatName = (typeof formats)[number];

/** The URL of a webhook, in the configuration or in a file of its own. */
export const webhookUrlSchema = z.url({
  protocol: /^https?$/,
  error: 'expected a URL such as https://chat.example.com/hooks/abc',
});

const webhookSchema = (file: z.ZodType<string, string>) =>
  z
    .strictObject({
      url: webhookUrlSchema.optional().describe('The URL to which each alert is posted as JSON.'),
      urlFile: file
        .refine((path) => !/https?:[\\/]/i.test(path), 'expected the path of a file, not the URL itself')
        .optional()
        .describe('A file with that URL, which is often a secret.'),
      format: z.enum(formats).default('json').describe('The service that receives the alerts.'),
      tokenFile: file.optional().describe('A file with a token, sent as `Authorization: Bearer`.'),
      routingKeyFile: file
        .refine((path) => !/[\\/][a-z\d]{32}$/i.test(path), 'expected the path of a file, not the key itself')
        .optional()
        .describe("A file with PagerDuty's integration key."),
      severity,
    })
    .refine(({ url, urlFile }) => (url === undefined) !== (urlFile === undefined), 'expected either url or urlFile')
    .refine(({ format, routingKeyFile }) => (format === 'pagerduty') === (routingKeyFile !== undefined), {
      path: ['routingKeyFile'],
      error: 'required with `format: pagerduty`, and not allowed with other formats',
    });

const emailSchema = (file: z.ZodType<string, string>) =>
  z
    .strictObject({
      server: z
        .string()
        .refine(
          (text) => /^smtps?:\/\/[^/@?#]+$/.test(text) && URL.canParse(text),
          'expected smtp://HOST:PORT or smtps://HOST:PORT',
        )
        .describe(
          'The mail server. `smtp://HOST` uses port 25 by default. `smtps://HOST` uses implicit TLS and defaults to port 465.',
        ),
      from: mailbox.describe("The sender's address."),
      to: z
        .array(mailbox)
        .min(1)
        .max(receiversMax)
        .describe(`Up to ${receiversMax} addresses. Each receives a separate message.`),
      ehlo: z
        .string()
        .regex(
          /^(?:[A-Za-z\d][A-Za-z\d.-]{0,252}|\[(?:[Ii][Pp][Vv]6:)?[A-Fa-f\d.:]{2,45}\])$/,
          'expected a name such as lic1.example.com',
        )
        .optional()
        .meta({
          default: "the machine's name",
          description:
            "The host name in the SMTP greeting. By default, this machine's name is used if it is fully qualified. Otherwise, the machine's IP address is used or, for a mail server on loopback, the machine's name followed by the domain of the `from` address.",
        }),
      starttls: z.boolean().optional().meta({
        default: '`true`, except on loopback',
        description:
          'Whether an `smtp://` connection must switch to TLS. If `false`, the messages and the password are not encrypted.',
      }),
      username: z.string().min(1).optional().describe('The SMTP user name.'),
      passwordFile: file.optional().describe('A file with the SMTP password.'),
      severity,
    })
    .refine(
      ({ username, passwordFile }) => (username === undefined) === (passwordFile === undefined),
      'expected username and passwordFile together',
    );

/** The key `alerts` of a server's configuration. `file` is the schema of a path. */
export const alertsSchema = (file: z.ZodType<string, string>) =>
  z.strictObject({
    webhooks: z
      .array(webhookSchema(file))
      .max(receiversMax)
      .default([])
      .describe(
        `Up to ${receiversMax} webhooks. Each has \`url\` or \`urlFile\` (a file with the URL), and may have [\`format\`](../run/monitoring.md#formats) (${formats.map((name) => `\`${name}\``).join(', ')}), \`tokenFile\` (a bearer token) and \`severity\` (as below). \`pagerduty\` needs \`routingKeyFile\`.`,
      ),
    email: emailSchema(file).optional().describe('Alerts by e-mail.'),
    ca: file.optional().meta({
      default: 'public CAs',
      description: 'Additional CA certificates (PEM) to trust for webhooks and the mail server.',
    }),
    after: durationSchema(dayMs)
      .prefault('1m')
      .describe(
        'How long a notice must persist before an alert is sent. The alert is resolved once the notice has been absent for the same length of time.',
      ),
    ignore: z
      .array(
        z
          .string()
          .refine((code) => Object.hasOwn(noticeCodes, code), 'expected the code of a notice, such as POOL_FULL'),
      )
      .default([])
      .describe('Codes of [notices](notices.md) for which no alerts are sent.'),
    poolFullFor: durationSchema(30 * dayMs)
      .prefault('30m')
      .describe('How long a pool may be full or nearly full before a notice is raised.'),
    poolNearlyFullPercent: z
      .int()
      .min(1)
      .max(99)
      .default(90)
      .describe(
        'The percentage of its seats in use above which a pool is [nearly full](../run/monitoring.md#pools-that-are-nearly-full), from 1 to 99.',
      ),
    denials: z
      .strictObject({
        count: z
          .int()
          .min(0)
          .default(100)
          .describe('The number of denials allowed within the time window before a notice is raised.'),
        within: durationSchema(dayMs).prefault('10m').describe('The time window in which denials are counted.'),
      })
      .prefault({})
      .describe('A notice is raised when the rate of denials exceeds this threshold.'),
    diskFreeMiB: z
      .int()
      .min(0)
      .default(200)
      .describe(
        'A notice is raised when free space on the disk that holds `data` falls below this value, even if no alert receivers are configured.',
      ),
  });

export type AlertsConfig = z.output<ReturnType<typeof alertsSchema>>;

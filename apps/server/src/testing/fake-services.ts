/**
 * FAKES of Slack, Teams, Google Chat and PagerDuty. They are written from the makers' documentation, and have never been
 * compared with the real services. They know only the fields that lic sends, and refuse all others.
 */
import * as z from 'zod';
import { startHttpServer } from './alert-receivers.ts';

interface Service {
  /** Checks a body, and returns the texts that a reader sees. Markup that the service would act on is `[markup]`. */
  readonly schema: z.ZodType<readonly string[]>;
  readonly bytesMax: number;
  readonly accepted: number;
  /** Teams' workflows answer before they look at the body. */
  readonly refused: number;
}

const withoutEntities = (text: string): string =>
  text.replaceAll('&lt;', '<').replaceAll('&gt;', '>').replaceAll('&amp;', '&');

/** Slack's "Formatting message text", and the references of the text object and the section and context blocks. */
const slackText = (lengthMax: number) =>
  z
    .string()
    .min(1)
    .max(lengthMax)
    .transform((text) => withoutEntities(text.replaceAll(/<[^>]*>|&(?!amp;|lt;|gt;)/g, '[markup]')));
const slackObject = z.strictObject({ type: z.literal('plain_text'), text: slackText(3_000), emoji: z.literal(false) });
const slackBlock = z.union([
  z.strictObject({ type: z.literal('section'), text: slackObject }).transform(({ text }) => [text]),
  z
    .strictObject({ type: z.literal('context'), elements: z.array(slackObject).min(1).max(10) })
    .transform(({ elements }) => elements),
]);
const slack = z
  .strictObject({ text: slackText(4_000), mrkdwn: z.literal(false), blocks: z.array(slackBlock).max(50) })
  .transform(({ text, blocks }) => [text, ...blocks.flat().map((one) => one.text)]);

/** Microsoft's "Create incoming webhooks", and "Text features" and the schema of Adaptive Cards 1.2. */
const textRun = z.strictObject({
  type: z.literal('TextRun'),
  text: z.string().transform((text) => text.replaceAll(/\{\{(?:DATE|TIME)\(.*?\)\}\}/g, '[markup]')),
  color: z.enum(['default', 'dark', 'light', 'accent', 'good', 'warning', 'attention']).optional(),
  weight: z.enum(['default', 'lighter', 'bolder']).optional(),
  size: z.enum(['default', 'small', 'medium', 'large', 'extraLarge']).optional(),
  isSubtle: z.boolean().optional(),
});
const attachment = z.strictObject({
  contentType: z.literal('application/vnd.microsoft.card.adaptive'),
  contentUrl: z.null(),
  content: z.strictObject({
    type: z.literal('AdaptiveCard'),
    version: z.literal('1.2'),
    body: z.array(z.strictObject({ type: z.literal('RichTextBlock'), inlines: z.array(textRun) })),
  }),
});
const teams = z
  .strictObject({ type: z.literal('message'), attachments: z.tuple([attachment]) })
  .transform(({ attachments: [{ content }] }) =>
    content.body.flatMap(({ inlines }) => inlines.map(({ text }) => text)),
  );

/** Google's "Format messages", and the reference of `spaces.messages`. */
const cardHtml = z.string().transform((html) =>
  withoutEntities(
    html
      .replace(/^<b>(.*)<\/b>$/, '$1')
      .replaceAll('<br>', '\n')
      .replaceAll(/<[^>]*>/g, '[markup]'),
  ),
);
const section = z.strictObject({
  widgets: z
    .array(z.strictObject({ textParagraph: z.strictObject({ text: cardHtml }) }))
    .min(1)
    .max(100),
});
const googleChat = z
  .strictObject({
    text: z
      .string()
      .transform((text) => text.replaceAll(/`\w+`|(<[^>]*>|[*_~`])/g, (all, markup) => (markup ? '[markup]' : all))),
    cardsV2: z.tuple([z.strictObject({ cardId: z.string(), card: z.strictObject({ sections: z.tuple([section]) }) })]),
  })
  .transform(({ text, cardsV2: [{ card }] }) => [
    text,
    ...card.sections[0].widgets.map((one) => one.textParagraph.text),
  ]);

/** PagerDuty's "Events API v2 Overview" and "Send an Alert Event". The first text is the action and its key. */
const eventKeys = { routing_key: z.string().length(32), dedup_key: z.string().min(1).max(255) };
const payload = z.strictObject({
  summary: z.string().min(1).max(1_024),
  source: z.string().min(1),
  severity: z.enum(['critical', 'error', 'warning', 'info']),
  timestamp: z.iso.datetime().optional(),
  component: z.string().optional(),
  group: z.string().optional(),
  class: z.string().optional(),
  custom_details: z.record(z.string(), z.string()).default({}),
});
const pagerDuty = z
  .union([
    z.strictObject({ ...eventKeys, event_action: z.literal('trigger'), client: z.string().optional(), payload }),
    z.strictObject({ ...eventKeys, event_action: z.literal('resolve') }),
  ])
  .transform((event) => [
    `${event.event_action} ${event.dedup_key}`,
    ...('payload' in event ? [event.payload.summary, ...Object.values(event.payload.custom_details)] : []),
  ]);

const services = {
  slack: { schema: slack, bytesMax: Infinity, accepted: 200, refused: 400 },
  teams: { schema: teams, bytesMax: 28_000, accepted: 202, refused: 202 },
  'google-chat': { schema: googleChat, bytesMax: 32_000, accepted: 200, refused: 400 },
  pagerduty: { schema: pagerDuty, bytesMax: 512_000, accepted: 202, refused: 400 },
} satisfies Record<string, Service>;

/** Starts a fake on loopback. `shown` has the texts of each message that has arrived. */
export async function startFakeService(name: keyof typeof services) {
  const { schema, bytesMax, accepted, refused }: Service = services[name];
  const shown: (readonly string[])[] = [];
  const server = await startHttpServer((body, { method, url, headers }, response) => {
    const { data, error } = schema.safeParse(JSON.parse(body));
    const isPost = method === 'POST' && headers['content-type'] === 'application/json';
    if (!isPost || (name === 'pagerduty' && url !== '/v2/enqueue')) response.writeHead(404).end();
    else if (Buffer.byteLength(body) > bytesMax) response.writeHead(refused).end('too large');
    else if (data === undefined) response.writeHead(refused).end(error.message);
    else {
      shown.push(data);
      response.writeHead(accepted).end();
    }
  });
  return { ...server, shown };
}

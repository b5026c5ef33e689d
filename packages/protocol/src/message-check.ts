import { inWords } from '@lic/core/internal';
import type * as z from 'zod';
import { compile } from '#compile';

/** Validates a message and returns the result, like zod's `safeParse`. */
export type MessageCheck<Message> = (value: unknown) => z.ZodSafeParseResult<Message>;

/** Checks messages of several types. */
export interface MessagesCheck<Message extends { readonly t: string }> extends MessageCheck<Message> {
  /** Compiles the schema of a type before its first use. */
  prepare(t: Message['t']): void;
}

type Kind = z.ZodObject<{ t: z.ZodLiteral<string> }>;

/**
 * Like `messages.safeParse`, with a compiled schema for each type of message. Each is compiled at its first use:
 * compiling all takes tens of milliseconds, and most processes use few.
 */
export function messageCheck<Messages extends z.ZodDiscriminatedUnion<readonly Kind[], 't'>>(
  messages: Messages,
): MessagesCheck<z.output<Messages>> {
  const compiled = new Map<unknown, Kind>();
  const schemaOf = (t: unknown): Kind | Messages => {
    const known = compiled.get(t);
    if (known !== undefined) return known;
    const kind = messages.def.options.find(({ shape }) => shape.t.value === t);
    if (kind === undefined) return messages;
    // Admin requests are rare, and compiling all their verbs would block a leader for a whole heartbeat round.
    const schema = t === 'admin' ? kind : compile(kind);
    compiled.set(t, schema);
    return schema;
  };
  const check: MessageCheck<z.output<Messages>> = (value) => {
    const t = (value as { readonly t?: unknown } | null)?.t;
    return schemaOf(t).safeParse(value, inWords) as z.ZodSafeParseResult<z.output<Messages>>;
  };
  return Object.assign(check, { prepare: schemaOf });
}

import { readFileSync } from 'node:fs';
import { ed25519Scheme } from '@lic/core';
import { describe, expect, test } from 'vitest';
import { withProof } from './admin-proof.ts';
import { clientMessageSchema } from './client-messages.ts';
import { decodeClientMessage, decodeServerMessage } from './codec.ts';
import { errorCodes } from './codes.ts';
import { protocolLimits } from './limits.ts';
import { heartbeatRefusedSchema } from './server-messages.ts';
import { endReasonSchema, serverStateSchema } from './values.ts';
import { welcomeText } from './welcome-text.ts';

const pages = ['protocol', 'administration-requests'].map((name) =>
  readFileSync(new URL(`../../../docs/reference/${name}.md`, import.meta.url), 'utf8'),
);
const page = pages.join('\n');

/** The lines of all examples of one side. */
const examples = (side: 'client' | 'server'): string[] =>
  [...page.matchAll(/^```json (\w+)\n([\s\S]*?)^```/gm)].flatMap(([, of, lines]) =>
    of === side ? (lines ?? '').trim().split('\n') : [],
  );

/** The rows of the tables with this header. */
const rows = (header: string): string[][] =>
  [...page.matchAll(/(^\|.*\n)+/gm)]
    .flatMap(([table]) => (table.startsWith(header) ? table.trim().split('\n').slice(2) : []))
    .map((line) =>
      line
        .split('|')
        .slice(1, -1)
        .map((cell) => cell.trim()),
    );
/** The names of all properties within a JSON Schema. */
const fieldsIn = (schema: unknown): string[] =>
  typeof schema !== 'object' || schema === null
    ? []
    : Object.entries(schema).flatMap(([key, value]) => [
        ...(key === 'properties' ? Object.keys(value as object) : []),
        ...fieldsIn(value),
      ]);
const typesOf = (schema: {
  readonly options: readonly { readonly shape: { readonly t: { readonly value: string } } }[];
}) => schema.options.map(({ shape }) => shape.t.value);

describe('the pages about the protocol', () => {
  test('shows messages that the codec reads, each kind of the client at least once', () => {
    const sent = examples('client').map((line) => decodeClientMessage(line).t);
    const received = examples('server').map((line) => decodeServerMessage(line).t);
    expect(new Set(sent)).toEqual(new Set(typesOf(clientMessageSchema)));
    expect(received.length).toBeGreaterThan(14);
  });

  test('shows a welcome whose signature is valid', async () => {
    const line = examples('server').find((text) => text.startsWith('{"t":"welcome"')) ?? '';
    const raw = JSON.parse(line) as { server: { key: string }; signature: string };
    const signature = Buffer.from(raw.signature, 'base64url');
    const message = new TextEncoder().encode(welcomeText(raw));
    expect(await ed25519Scheme.verify(raw.server.key, message, signature)).toBe(true);
    const hello = JSON.parse(examples('client')[0] ?? '') as { nonce: string };
    expect(raw).toMatchObject({ nonce: hello.nonce });
  });

  test('shows administrative requests that are signed for the connection of this welcome', async () => {
    const line = examples('server').find((text) => text.startsWith('{"t":"welcome"')) ?? '';
    const { server, challenge } = JSON.parse(line) as { server: { key: string }; challenge: string };
    const signed = examples('client')
      .map((line) => decodeClientMessage(line))
      .filter((message) => message.t === 'admin');
    expect(signed.length).toBeGreaterThan(0);
    for (const { proof: _, ...message } of signed) {
      const made = await withProof(message, 'correct horse battery staple', { server: server.key, challenge });
      expect(signed).toContainEqual(made);
    }
  });

  test.each(['client', 'server'])('names every field of every message of the %s', (side) => {
    const file = new URL(`../schema/${side}-message.json`, import.meta.url);
    const named = new Set([...page.matchAll(/[`".](\w+)[`"]/g)].map(([, name]) => name));
    for (const field of fieldsIn(JSON.parse(readFileSync(file, 'utf8')))) expect(named).toContain(field);
  });

  test('names the answers to every request of a product', () => {
    const requests = rows('| Request |').flatMap(([names = '']) => names.replaceAll('`', '').split(', '));
    expect([...requests, 'status', 'admin'].sort()).toEqual(typesOf(clientMessageSchema).sort());
  });

  test('has every field of a borrow token', () => {
    const file = new URL('../conversations/borrow-tokens.json', import.meta.url);
    const [{ token }] = JSON.parse(readFileSync(file, 'utf8')) as [{ token: string }];
    const fields = rows('| Field | Type | Meaning |').flatMap(([names = '']) => names.replaceAll('`', '').split(', '));
    expect(fields.sort()).toEqual(Object.keys(JSON.parse(token) as object).sort());
  });

  test('has every error with what the table of codes says', () => {
    const documented = Object.fromEntries(
      rows('| code | retryable |').map(([code = '', retryable]) => [
        code.replaceAll('`', ''),
        { retryable: retryable === 'yes' },
      ]),
    );
    expect(documented).toEqual(errorCodes);
  });

  test('has every limit with its value', () => {
    const documented = Object.fromEntries(
      rows('| limit |').map(([name = '', value]) => [name.replaceAll('`', ''), Number(value)]),
    );
    expect(documented).toEqual(protocolLimits);
  });

  test.each([
    ['reasons', endReasonSchema.options],
    ['server states', serverStateSchema.options],
    ['refusals of heartbeats', heartbeatRefusedSchema.shape.code.options],
  ])('names all %s', (_, all) => {
    for (const name of all) expect(page).toContain(`\`${name}\``);
  });
});

import { readFileSync, writeFileSync } from 'node:fs';
import { decodeClientMessage } from '@lic/protocol';
import { decodeServerMessage } from '@lic/protocol/internal';
import { expect, it } from 'vitest';
import { borrowTokenVectors } from './borrow-tokens.ts';
import { conversationNames, recordConversation } from './conversations.ts';
import type { ConversationLine } from './recorder.ts';
import { welcomeVectors } from './welcomes.ts';

// `npm test -- conversations` with this set regenerates the files; otherwise a difference fails.
const isGenerating = process.env.LIC_GENERATE === '1';

/** Random, state-dependent and time-dependent values, which say nothing about the protocol. */
const volatileTexts = new Set([
  'bootId',
  'instance',
  'signature',
  'nonce',
  'session',
  'secret',
  'request',
  'id',
  'grant',
  'consumption',
]);
const volatileNumbers = /^term$|Ms$/;

/** Replaces each volatile value with its type. */
function masked(value: unknown, key = ''): unknown {
  if (Array.isArray(value)) return value.map((item) => masked(item, key));
  if (typeof value === 'object' && value !== null)
    return Object.fromEntries(Object.entries(value).map(([name, inner]) => [name, masked(inner, name)]));
  const isVolatile = typeof value === 'number' ? volatileNumbers.test(key) : volatileTexts.has(key);
  return isVolatile ? typeof value : value;
}

const recordings = new Map<string, ReturnType<typeof recordConversation>>();

/** Two tests need the same conversation, which is played only once. */
const recorded: typeof recordConversation = (name) => {
  const lines = recordings.get(name) ?? recordConversation(name);
  recordings.set(name, lines);
  return lines;
};

it.each(conversationNames)('the published conversation "%s" matches the current servers', async (name) => {
  const file = new URL(`../../../../protocol/conversations/${name}.jsonl`, import.meta.url);
  const lines = await recorded(name);
  if (isGenerating) writeFileSync(file, lines.map((line) => `${JSON.stringify(line)}\n`).join(''));
  const published = readFileSync(file, 'utf8')
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line) as ConversationLine);
  expect(published.map((line) => masked(line))).toEqual(lines.map((line) => masked(line)));
  for (const line of published) {
    if ('client' in line) decodeClientMessage(JSON.stringify(line.client));
    if ('server' in line) decodeServerMessage(JSON.stringify(line.server));
  }
});

it('the published welcomes cover the cases that a client must distinguish', async () => {
  const file = new URL('../../../../protocol/conversations/welcomes.json', import.meta.url);
  const vectors = await welcomeVectors(await recorded('seat'));
  if (isGenerating) writeFileSync(file, `${JSON.stringify(vectors, null, 2)}\n`);
  const published = JSON.parse(readFileSync(file, 'utf8')) as unknown;
  expect(masked(published)).toEqual(masked(JSON.parse(JSON.stringify(vectors))));
});

it('the published borrow tokens are those of the current format', async () => {
  const file = new URL('../../../../protocol/conversations/borrow-tokens.json', import.meta.url);
  const vectors = await borrowTokenVectors();
  if (isGenerating) writeFileSync(file, `${JSON.stringify(vectors, null, 2)}\n`);
  expect(JSON.parse(readFileSync(file, 'utf8'))).toEqual(vectors);
});

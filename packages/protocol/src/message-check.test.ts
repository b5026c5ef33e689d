import { readdirSync, readFileSync } from 'node:fs';
import { inWords } from '@lic/core/internal';
import fc from 'fast-check';
import { describe, expect, test, vi } from 'vitest';
import type * as z from 'zod';
import { clientMessageSchema } from './client-messages.ts';
import { messageCheck } from './message-check.ts';
import { serverMessageSchema } from './server-messages.ts';

const directory = new URL('../conversations/', import.meta.url);
const lines = readdirSync(directory)
  .filter((name) => name.endsWith('.jsonl'))
  .flatMap((name) => readFileSync(new URL(name, directory), 'utf8').trim().split('\n'))
  .map((line) => JSON.parse(line) as { readonly client?: object; readonly server?: object });

/** Sets one known or unknown field of a message to a random value, or removes it. */
function corrupt(message: object, at: number, value: unknown): object {
  const copy = structuredClone(message);
  const objects: object[] = [copy];
  for (const one of objects)
    objects.push(...Object.values(one).filter((inner) => typeof inner === 'object' && inner !== null));
  const chosen = objects[at % objects.length] as Record<string, unknown>;
  const key = [...Object.keys(chosen), 'added'][at % (Object.keys(chosen).length + 1)] as string;
  if (value === undefined) delete chosen[key];
  else chosen[key] = value;
  return copy;
}

const outcome = (result: z.ZodSafeParseResult<unknown>): unknown =>
  result.success ? result.data : result.error.issues;

describe('a message that is checked by its kind', () => {
  test.each([
    ['client', clientMessageSchema],
    ['server', serverMessageSchema],
  ] as const)('of a %s comes to what the whole schema says, right or wrong', { tags: 'slow' }, (side, schema) => {
    const check = messageCheck<typeof clientMessageSchema | typeof serverMessageSchema>(schema);
    const messages = lines.flatMap((line) => line[side] ?? []);
    for (const message of messages) expect(check(message)).toStrictEqual({ success: true, data: message });
    const value = fc.option(fc.jsonValue(), { nil: undefined });
    fc.assert(
      fc.property(fc.constantFrom(...messages), fc.nat(10_000), value, (message, at, spoiled) => {
        const wrong = corrupt(message, at, spoiled);
        expect(outcome(check(wrong))).toStrictEqual(outcome(schema.safeParse(wrong, inWords)));
      }),
      { numRuns: 1_000 },
    );
    for (const none of [null, 17, 'hello', [], {}])
      expect(outcome(check(none))).toStrictEqual(outcome(schema.safeParse(none, inWords)));
  });
});

test('the first message of a prepared type waits for no compilation', () => {
  const hello = lines.find(({ client }) => client !== undefined)?.client;
  const [prepared, unprepared] = [messageCheck(clientMessageSchema), messageCheck(clientMessageSchema)];
  prepared.prepare('hello');
  using compile = vi.spyOn(globalThis, 'Function');
  expect(prepared(hello).success).toBe(true);
  expect(compile).not.toHaveBeenCalled();
  unprepared(hello);
  expect(compile).toHaveBeenCalled();
});

test("a server's first admin request generates no code for the other verbs", () => {
  const check = messageCheck(clientMessageSchema);
  using compile = vi.spyOn(globalThis, 'Function');
  expect(check({ t: 'admin', id: 1, request: { verb: 'admins' } }).success).toBe(true);
  expect(compile.mock.calls.join().includes('adminAdd')).toBe(false);
});

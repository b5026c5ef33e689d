// The file `.attempt` of a customer's laptop. Scenarios write it, so that they need not wait for a pause to grow.
import { readFile, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { keyIdOf } from '@lic/core';
import { minuteMs } from '@lic/runtime/internal/durations';
import { vendor } from '@lic/support/fake-server';
import * as z from 'zod';
import type { Customer } from './customer.ts';

export const longestPauseMs = 5 * minuteMs;

const recordSchema = z.object({ issuedAtMs: z.number() });
const attemptSchema = z.object({ pauseMs: z.number().optional() });

async function pathsOf({ laptop, hosting }: Customer): Promise<{ record: string; attempt: string }> {
  const [record] = await laptop.files(/^hosted-.*\.json$/);
  if (record === undefined) throw new Error('The client has saved no record.');
  const name = `activated-${hosting.licenseId}.${keyIdOf(vendor.publicKey)}.attempt`;
  return { record, attempt: join(dirname(record), name) };
}

const jsonIn = async (path: string): Promise<unknown> => JSON.parse(await readFile(path, 'utf8'));

/** Writes an attempt that has failed `agoMs` ago, in a long outage, and has left a pause. */
export async function rememberOutage(customer: Customer, agoMs: number, pauseMs = longestPauseMs): Promise<void> {
  const paths = await pathsOf(customer);
  const { issuedAtMs } = recordSchema.parse(await jsonIn(paths.record));
  const error = { code: 'ACTIVATION_UNAVAILABLE', message: 'The network was down.' };
  const attempt = { atMs: Date.now() - agoMs, pauseMs, issuedAtMs, ...error };
  await writeFile(paths.attempt, JSON.stringify(attempt));
}

/** The pause that the last attempt has left. */
export async function pauseMsOf(customer: Customer): Promise<number | undefined> {
  const { attempt } = await pathsOf(customer);
  return attemptSchema.parse(await jsonIn(attempt)).pauseMs;
}

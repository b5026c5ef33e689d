import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { sha256Hex } from '@lic/core';
import { runtime } from '@lic/runtime';
import { withoutScheme } from '@lic/runtime/internal/addresses';
import * as z from 'zod';
import { makeDirectory } from '../files/make-directory.ts';
import { replaceFile } from '../files/replace-file.ts';
import { readStateFiles, stateDirectory } from './state-files.ts';

const savedSchema = z.object({
  secret: z.string(),
  name: z.string(),
  until: z.iso.datetime(),
  /** The addresses of the triad's servers, as the user and the servers name them. */
  addresses: z.array(z.string()),
});

/** The result of `lic login` at one triad. */
export type SavedSignIn = z.infer<typeof savedSchema>;

/** Each triad has a file of its own, so that commands for different triads never write the same one. */
const directory = (): string => stateDirectory('sign-ins');

/** The same for all ways to write the address of one port. */
const portOf = (address: string): string =>
  withoutScheme(address)
    .toLowerCase()
    .replace(/^localhost:/, '127.0.0.1:');

const hasExpired = ({ until }: SavedSignIn): boolean => Date.parse(until) <= runtime.now();

function isFor(saved: SavedSignIn, addresses: readonly string[]): boolean {
  return saved.addresses.some((one) => addresses.map(portOf).includes(portOf(one)));
}

/** The user's sign-in at the triad that has one of these addresses, unless it has expired. */
export async function findSignIn(addresses: readonly string[]): Promise<SavedSignIn | undefined> {
  return (await readAll()).find((saved) => isFor(saved, addresses) && !hasExpired(saved));
}

/** Saves a sign-in in a private file, in place of any earlier one at that triad. */
export async function saveSignIn(signIn: SavedSignIn): Promise<void> {
  await makeDirectory(directory());
  await forgetSignIn(signIn.addresses);
  const name = `${sha256Hex(signIn.addresses.join()).slice(0, 16)}.json`;
  await replaceFile(join(directory(), name), `${JSON.stringify(signIn)}\n`, 'private');
}

/** Deletes the sign-in at the triad that has one of these addresses, and all that have expired. */
export async function forgetSignIn(addresses: readonly string[]): Promise<void> {
  for (const saved of await readAll())
    if (isFor(saved, addresses) || hasExpired(saved)) await rm(saved.path, { force: true });
}

const readAll = () => readStateFiles('sign-ins', savedSchema);

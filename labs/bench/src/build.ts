import { existsSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { connectTo, createClient } from '@lic/client';
import { fileLogStore } from '@lic/consensus';
import { createLedger, encodeCommand } from '@lic/core/internal/ledger';
import { lic } from '@lic/support/lic-process';
import { inRepository, labProgram } from '@lic/support/repository';
import { type Scheme, TriadUnderTest } from '@lic/support/triad-under-test';
import { tcp } from '@lic/transport-tcp';
import { ws } from '@lic/transport-ws';

/** The code of this checkout. */
export const ownBuild = {
  /** The path of `lic`. */
  command: lic,
  /** The program that measures the ledger's costs at one size. */
  ledgerScript: labProgram('bench', 'ledger'),
  /** The checkout. */
  directory: inRepository('.'),
  createClient,
  connectTo,
  tcp,
  ws,
  createLedger,
  encodeCommand,
  fileLogStore,
} as const;

/** The code that is measured. The previous release has all of it too. */
export type Build = typeof ownBuild;

/** The URL of a built file of a package in another checkout. */
export function builtModule(directory: string, name: string, file = 'index'): string {
  return pathToFileURL(resolve(directory, 'packages', name, 'dist', `${file}.js`)).href;
}

/** Loads the code of another checkout. Throws if the checkout is not built. */
export async function loadBuild(directory: string): Promise<Build> {
  const server = resolve(directory, 'apps/server');
  const ledgerScript = resolve(directory, 'labs/bench/dist/ledger.js');
  if (!existsSync(ledgerScript)) throw new Error(`${directory} is not a built checkout: run "npm run build" there`);
  const load = (name: string, file?: string): Promise<Build> => import(builtModule(directory, name, file));
  const { createClient, connectTo } = await load('client');
  // In older checkouts the ledger has no entry point of its own, and its names are either public or internal.
  const { createLedger, encodeCommand } = existsSync(new URL(builtModule(directory, 'core', 'ledger/index')))
    ? await load('core', 'ledger/index')
    : { ...(await load('core')), ...(await load('core', 'internal')) };
  return {
    command: join(server, 'bin/lic.js'),
    ledgerScript,
    directory,
    createClient,
    connectTo,
    tcp: (await load('transport-tcp')).tcp,
    ws: (await load('transport-ws', 'node')).ws,
    createLedger,
    encodeCommand,
    fileLogStore: (await load('consensus')).fileLogStore,
  };
}

/** Options of {@link startTriad}. */
export interface TriadOptions {
  /** As in the terms of a license. Default: 1 000 seats of `compare`. */
  readonly features?: readonly object[];
  readonly scheme?: Scheme;
  readonly env?: NodeJS.ProcessEnv;
  /** Further configuration, as for `lic triad --set`. */
  readonly settings?: readonly string[];
}

/** Starts three servers of a build, with the default timing. Failback is off, so that it can't disturb a measurement. */
export function startTriad(
  build = ownBuild,
  { features, scheme, env, settings = [] }: TriadOptions = {},
): Promise<TriadUnderTest> {
  const seats = features ?? [{ name: 'compare', version: '12.0', count: 1_000 }];
  return TriadUnderTest.start(seats, ['failback=sticky', 'profile=lan', ...settings], scheme, env, build.command);
}

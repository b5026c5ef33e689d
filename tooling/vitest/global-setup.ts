import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { bundleCommand } from '../bundle-command.mjs';

let folder: string | undefined;

/** Bundles the `lic` command from the sources, once for all tests that start it. */
export async function setup(): Promise<void> {
  folder = await mkdtemp(join(tmpdir(), 'lic-command-'));
  await bundleCommand(folder);
  process.env.LIC_COMMAND = join(folder, 'bin/lic.js');
}

export async function teardown(): Promise<void> {
  if (folder !== undefined) await rm(folder, { recursive: true });
}

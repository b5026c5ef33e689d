import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { bundleCommand } from '../bundling/bundle-command.mjs';
import { cacheDirectory } from '../ci/cache.mjs';

let directory: string | undefined;

/** Bundles the `lic` command from the sources, once for all tests that start it. */
export async function setup(): Promise<void> {
  hideExtraCaCertificates();
  // Tests and their programs must find the same cache under another home or working directory.
  process.env.LIC_CACHE = cacheDirectory;
  // Many container images set it. Each of hundreds of Python processes would then compile the client again.
  delete process.env.PYTHONDONTWRITEBYTECODE;
  directory = await mkdtemp(join(tmpdir(), 'lic-command-'));
  await bundleCommand(directory);
  process.env.LIC_COMMAND = join(directory, 'bin/lic.js');
}

/**
 * Node parses `NODE_EXTRA_CA_CERTS` at every start, which can double the cost of a start. Tests start thousands of
 * processes, and only installations and the build of a release need the certificates, for npm's registry.
 */
function hideExtraCaCertificates(): void {
  const { NODE_EXTRA_CA_CERTS: path } = process.env;
  if (path === undefined) return;
  process.env.LIC_REGISTRY_CA_CERTS = path;
  delete process.env.NODE_EXTRA_CA_CERTS;
}

export async function teardown(): Promise<void> {
  if (directory !== undefined) await rm(directory, { recursive: true });
}

import { usageDirectory } from '@lic/common/src/config/data-paths.ts';
import type { ServerConfig } from '@lic/common/src/config/server-config.ts';
import { readIdentity, readVendorKey } from '@lic/common/src/keys/key-files.ts';
import { nodeFileSystem } from '@lic/consensus';
import { silentLogger } from '@lic/interfaces';
import { createServer, type Server } from '@lic/server-app';
import { until } from '@lic/support/waiting';
import { licenseFiles } from '../daemon/license-file.ts';
import { LiveSettings } from '../daemon/live-settings.ts';
import { logOptions } from '../daemon/log-options.ts';

/**
 * Starts the only server of a license as a release would whose highest ledger version is `versionMax`, and waits until
 * that version is active. Disposal stops the server.
 */
export async function startWithLedgerVersion(
  config: ServerConfig,
  versionMax: number,
): Promise<AsyncDisposable & { readonly server: Server }> {
  const { transports, adminToken } = await LiveSettings.read(config);
  const server = createServer({
    logger: silentLogger,
    transports,
    adminToken,
    ...(await logOptions(config)),
    ...licenseFiles(config.license),
    identity: await readIdentity(config.identity),
    vendorKey: await Promise.all(config.vendorKey.map(readVendorKey)),
    usage: { fileSystem: nodeFileSystem(), folder: usageDirectory(config.data) },
    listen: config.listen,
    isNew: true,
    ledgerVersions: { min: 1, max: versionMax },
  });
  await server.start();
  await until(`ledger version ${versionMax}`, async () => {
    const { state, ledger } = server.inspect();
    return (state === 'in-control' && ledger.summary().ledgerVersion === versionMax) || undefined;
  });
  return { server, [Symbol.asyncDispose]: () => server.stop() };
}

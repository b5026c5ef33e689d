import { requestedAddress } from '@lic/common/src/config/server-addresses.ts';
import { loadOrMakeIdentity } from '@lic/common/src/keys/key-files.ts';
import { print, printError } from '@lic/common/src/output/print.ts';
import { prepareDirectory } from '@lic/common/src/system/services/standard-place.ts';
import { hostFactHashes } from '@lic/core/internal';
import { explainHost, removableHashes } from './explain-host.ts';

/** `lic identity [-o DIR]`: generates or shows this server's identity. */
export async function identity(options: {
  readonly out: string;
  readonly address?: string;
  readonly explain?: boolean;
  readonly json?: boolean;
}): Promise<number> {
  const address = requestedAddress(options.address);
  prepareDirectory(options.out);
  const { path, publicKey, hostId, hostFacts, isNew } = await loadOrMakeIdentity(options.out);
  const { unreadable } = hostFacts;
  if (unreadable !== undefined) printError(`Warning: This machine has no host id: ${unreadable}.`);
  if (options.json === true) {
    const facts =
      options.explain === true ? { facts: hostFactHashes(hostFacts), removable: removableHashes(hostFacts) } : {};
    print(JSON.stringify({ key: publicKey, hostId: hostId ?? null, address, ...facts, changed: isNew }));
    return 0;
  }
  print(`${isNew ? 'Generated' : 'Found'} ${path}. Send these lines to the vendor:`);
  print(`  key     ${publicKey}`);
  print(`  hostId  ${hostId ?? "(this machine has no usable identifier, so a license can't be bound to it)"}`);
  print(`  address ${address}`);
  if (options.explain === true) explainHost(hostFacts);
  return 0;
}

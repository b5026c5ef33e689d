import { hostFactHashes } from '@lic/core/internal';
import { loadOrMakeIdentity } from '../../keys/key-files.ts';
import { print, printError } from '../../output/print.ts';
import { requestedAddress } from '../../site/setup/server-addresses.ts';
import { prepareDirectory } from '../../system/services/standard-place.ts';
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

import type { StatusReport } from '@lic/protocol';

/** A server with the address of the license, and those of the configuration. */
interface Server {
  readonly name: string;
  readonly address: string;
  readonly addresses: readonly string[];
}

/** The address to give users for each server. It is the license's where the configured one leads to a replaced machine. */
export function usersAddresses(
  servers: readonly Server[],
  { noticeDetails }: Pick<StatusReport, 'noticeDetails'>,
): string[] {
  const isOutdated = (name: string): boolean =>
    noticeDetails.some(({ id }) => id.startsWith(`ADDRESS_OUTDATED/${name}@`));
  return servers.flatMap(({ name, address, addresses }) => (isOutdated(name) ? [address] : addresses.slice(0, 1)));
}

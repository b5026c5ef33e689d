import { networkOf } from '@lic/overload/internal';

/** The option of a server that says whether it is hosted. */
export interface HostOption {
  readonly host?: object | undefined;
}

/**
 * The key of a client in the limits of one address. A hosted server faces the internet, where one subscriber has a whole
 * IPv6 /64. In a triad's network, all machines of a site may be in one /64, so each address counts by itself.
 */
export function limitKeyOf({ host }: HostOption, address: string): string {
  return host === undefined ? address : networkOf(address);
}

/** The expected form of an address, for errors. */
export const addressExpected = 'expected tcp://host:port, tls://, ws:// or wss://, an IPv6 host in brackets';

const pattern = /^(?:tcp|tls|ws|wss):\/\/(?:\[[0-9a-f:.]+(?:%[\w.-]+)?\]|[\w.-]+):(\d{1,5})$/i;
const portMax = 65_535;

/** Whether a server can listen on this address. Port 0 selects a free port. */
export function isBindable(address: string): boolean {
  const [, port] = pattern.exec(address) ?? [];
  return port !== undefined && Number(port) <= portMax;
}

/** The host of an address that can be bound, without brackets and zone. */
export function hostIn(address: string): string {
  return address.replace(/^\w+:\/\/\[?/, '').replace(/(?:%[^\]]*)?\]?:\d+$/, '');
}

/** Whether a client can connect to this address. */
export function isDialable(address: string): boolean {
  return isBindable(address) && !/:0+$/.test(address);
}

/** The port of an address that can be bound. */
export function portIn(address: string): number {
  return Number(address.slice(address.lastIndexOf(':') + 1));
}

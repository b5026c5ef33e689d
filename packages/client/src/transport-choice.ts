import { LicError, type Logger, type Runtime, type Transport, type TransportFactory } from '@lic/interfaces';
import { invalid, mustBe } from './arguments.ts';

/** The transports of a client, by URL scheme. */
export interface TransportChoice {
  readonly schemes: readonly string[];
  /** Throws `ADDRESS_INVALID` if no transport serves the address. */
  transportFor(address: string): Transport;
}

/** Creates the transports. If several serve a scheme, the first is used. */
export function chooseTransports(
  factories: readonly TransportFactory[],
  context: { runtime: Runtime; logger: Logger },
): TransportChoice {
  if (!isListOfFunctions(factories)) throw mustBe('transports', 'a list such as [tcp()]', factories);
  const byScheme = new Map<string, Transport>();
  for (const factory of factories) {
    const transport = factory(context);
    if (transport?.schemes === undefined)
      throw invalid('transports', '"transports" has a function that was not called: write [tcp()], not [tcp].');
    for (const scheme of transport.schemes) if (!byScheme.has(scheme)) byScheme.set(scheme, transport);
  }
  const schemes = [...byScheme.keys()];
  return {
    schemes,
    transportFor(address) {
      const transport = byScheme.get(address.slice(0, Math.max(0, address.indexOf('://'))));
      if (transport !== undefined) return transport;
      throw new LicError(
        'ADDRESS_INVALID',
        `No transport serves the address "${address}": the given ones serve ${schemes.join(' and ')}. Use an address with one of these schemes, or pass the transport for this one.`,
        { details: { address, schemes } },
      );
    },
  };
}

function isListOfFunctions(value: unknown): boolean {
  return Array.isArray(value) && value.length > 0 && value.every((one) => typeof one === 'function');
}

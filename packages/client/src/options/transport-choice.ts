import { LicError, type Logger, type Runtime, type Transport, type TransportFactory } from '@lic/interfaces';
import { invalid, mustBe } from './arguments.ts';
import { withOrigin } from './servers-origin.ts';

/** The transports of a client, by URL scheme. */
export interface TransportChoice {
  readonly schemes: readonly string[];
  readonly transports: readonly Transport[];
  /** Returns the transport for an address. If there is none, throws `ADDRESS_INVALID`, which mentions `origin`. */
  transportFor(address: string, origin?: string): Transport;
  /** Looks up the address's name in the background, if its transport can. */
  prefetch(address: string): void;
}

/** Creates the transports. If several serve a scheme, the first is used. */
export function chooseTransports(
  factories: readonly TransportFactory[],
  context: { runtime: Runtime; logger: Logger },
): TransportChoice {
  if (!isListOfFunctions(factories)) throw mustBe('transports', 'a list such as [tls()]', factories);
  const byScheme = new Map<string, Transport>();
  const withTls = new Map<string, string>();
  for (const factory of factories) {
    const transport = factory(context);
    if (transport?.schemes === undefined)
      throw invalid('transports', '"transports" has a function that was not called: write [tls()], not [tls].');
    for (const scheme of transport.schemes) if (!byScheme.has(scheme)) byScheme.set(scheme, transport);
    for (const [plain, secure] of Object.entries(transport.withTls ?? {})) withTls.set(plain, secure);
  }
  const schemes = [...byScheme.keys()];
  return {
    schemes,
    transports: [...new Set(byScheme.values())],
    prefetch: (address) => byScheme.get(schemeOf(address))?.prefetch?.(address),
    transportFor(address, origin) {
      const scheme = schemeOf(address);
      const transport = byScheme.get(scheme);
      if (transport !== undefined) return transport;
      const secure = withTls.get(scheme);
      const message =
        secure === undefined
          ? `No transport supports the address "${address}": the configured ones support ${schemes.join(' and ')}. Use one of these schemes, or pass a transport that supports the address.`
          : `This product requires TLS, so it does not connect to "${address}". Use ${secure}${address.slice(scheme.length)} instead. If that server listens without TLS, ask its administrator to switch it to TLS.`;
      const code = 'ADDRESS_INVALID';
      throw new LicError(code, withOrigin({ code, message }, origin), { details: { address, schemes } });
    },
  };
}

const schemeOf = (address: string): string => address.slice(0, Math.max(0, address.indexOf('://')));

function isListOfFunctions(value: unknown): boolean {
  return Array.isArray(value) && value.length > 0 && value.every((one) => typeof one === 'function');
}

import { schemeOf, withoutScheme } from '@lic/runtime/internal/addresses';
import { ClientError } from '../errors/errors.ts';

const defaultPorts: Readonly<Record<string, number>> = { tls: 7411, tcp: 7411, wss: 7412, ws: 7412 };
const portMax = 65_535;

const endpointPattern = /^(?:(\d*)@)?(\w[\w.-]*|\[[\da-f:.]+\])(?::(\d+))?\/?$/i;
/** Matches list separators, including a colon before `port@`, as in FlexNet's lists on Unix. */
const separator = /[\s,;]+|:(?=\d*@)/;

/**
 * Parses a list of servers as administrators write it, and returns addresses for `createClient`.
 *
 * A server is `host`, `host:port` or `port@host`, optionally with a scheme. The default is TLS on port 7411, and port
 * 7412 for WebSockets. Commas, semicolons and white space separate servers, and `#` begins a comment.
 *
 * An address may have the scheme of a custom transport. `createClient` refuses it if it has no such transport.
 *
 * @param text The list, for example from a field in the product's settings.
 * @param source Where the text is from, for the error message.
 * @throws `ADDRESS_INVALID` if an entry is not a server address.
 */
export function parseServers(text: string, source = 'the list of servers'): readonly string[] {
  const entries = text
    .replace(/#.*/g, '')
    .split(separator)
    .filter((entry) => entry !== '');
  return [...new Set(entries.map((entry) => addressOf(entry, source)))];
}

function addressOf(entry: string, source: string): string {
  const scheme = schemeOf(entry) ?? 'tls';
  const endpoint = withoutScheme(entry);
  const [, portBefore, host, portAfter] = endpointPattern.exec(endpoint) ?? [];
  const port = Number(portBefore || portAfter || defaultPorts[scheme]);
  // A number alone is a port whose host is missing.
  const isHost = host !== undefined && !/^\d+$/.test(host);
  if (isHost && !(portBefore && portAfter) && port >= 1 && port <= portMax) return `${scheme}://${host}:${port}`;
  // A custom transport may have a syntax of its own, such as a path.
  if (!Object.hasOwn(defaultPorts, scheme) && endpoint !== '') return `${scheme}://${endpoint}`;
  throw new ClientError(
    'ADDRESS_INVALID',
    `${JSON.stringify(entry.slice(0, 80))} in ${source} is not a server address. Use host, host:port or port@host. Put IPv6 addresses in brackets, and prefix tcp:// for a server without TLS.`,
    { source },
  );
}

import { invalidUrl, type Parameters, parameterNames } from './parameters.ts';

// No "@" may follow the hosts. It would mean that a password has a "/" or "?", so that its start was taken for a host.
const urlPattern = new RegExp(
  [
    '^postgres(?:ql)?://',
    '(?:(?<user>[^:/?]*)(?::(?<password>[^/?]*))?@)?',
    '(?<authority>[^@/?]*)',
    '(?:/(?<dbname>[^@?]*))?',
    '(?:\\?(?<query>[^@]*))?$',
  ].join(''),
  'i',
);

/** A host's name, or an IPv6 address in brackets, and an optional port. */
const hostPattern = /^(?:\[(?<address>.*)\]|(?<name>[^:]*))(?::(?<port>.*))?$/s;

/** A parameter as the URL has it, still percent-encoded. */
type Pair = readonly [name: string, value: string | undefined];

/**
 * Reads the parameters of a URL as libpq does: the query overrides the parts before it.
 *
 * @throws `USAGE`, without quoting the URL.
 */
export function parseUrl(url: string): Parameters {
  const parts = urlPattern.exec(url)?.groups;
  if (parts === undefined) throw invalidUrl('is not of the form postgres://USER:PASSWORD@HOST:PORT,HOST:PORT/DATABASE');
  const { user, password, authority = '', dbname, query = '' } = parts;
  const pairs = [...Object.entries({ user, password, dbname }), ...pairsOfHosts(authority), ...pairsOfQuery(query)];

  const parameters: Parameters = {};
  for (const [given, value = ''] of pairs) {
    const name = parameterNames.find((known) => known === given);
    // After a wrong separator, a password is a part of another value, which messages may show.
    const hidesPassword = name !== 'password' && /password=/i.test(value);
    if (name === undefined || hidesPassword) {
      throw invalidUrl(`has a misplaced parameter, or one other than ${parameterNames.join(', ')}`);
    }
    if (value !== '') parameters[name] = decode(value);
  }
  return parameters;
}

/** Turns `HOST:PORT,HOST:PORT` into a list of hosts and a list of ports. */
function pairsOfHosts(authority: string): Pair[] {
  const hosts = authority.split(',').map((text) => {
    const { address, name, port } = hostPattern.exec(text)?.groups ?? {};
    return { name: address ?? name, port };
  });
  const pairs: Pair[] = [['host', hosts.map(({ name }) => name).join(',')]];
  // Without any port in the URL, PGPORT applies.
  if (hosts.some(({ port }) => port)) pairs.push(['port', hosts.map(({ port }) => port).join(',')]);
  return pairs;
}

function pairsOfQuery(query: string): Pair[] {
  const texts = query.split('&').filter((text) => text !== '');
  return texts.map((text) => {
    const equalsAt = text.indexOf('=');
    return equalsAt === -1 ? [text, undefined] : [text.slice(0, equalsAt), text.slice(equalsAt + 1)];
  });
}

function decode(value: string): string {
  try {
    return decodeURIComponent(value);
  } catch {
    throw invalidUrl('has a "%" that is not percent-encoded');
  }
}

import { LicError } from '@lic/interfaces';
import { invalidUrl, type ParameterName, type Parameters, parameterNames } from './parameters.ts';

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
type Pair = readonly [name: ParameterName, value: string | undefined];

/**
 * Reads the parameters of a URL as libpq does: the query overrides the parts before it. White space around the URL
 * is ignored, such as the line feed of a file from which a variable was filled.
 *
 * @throws `USAGE`, without quoting the URL.
 */
export function parseUrl(url: string): Parameters {
  const parts = urlPattern.exec(url.trim())?.groups;
  if (parts === undefined) throw invalidUrl('is not of the form postgres://USER:PASSWORD@HOST:PORT,HOST:PORT/DATABASE');
  const { user, password, authority = '', dbname, query = '' } = parts;
  const pairs: Pair[] = [
    ['user', user],
    ['password', password],
    ['dbname', dbname],
    ...pairsOfHosts(authority),
    ...pairsOfQuery(query),
  ];

  const parameters: Parameters = {};
  for (const [name, value = ''] of pairs) {
    // After a wrong separator, a password is a part of another value, which messages may show.
    if (name !== 'password' && /password=/i.test(value))
      throw invalidUrl(`has a password inside its ${name}. Begin the parameters with "?", and separate them with "&"`);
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
  return texts.map((text, index) => {
    const [given, ...rest] = text.split('=');
    const name = parameterNames.find((known) => known === given);
    if (name === undefined) throw unknownParameter(text, texts.slice(0, index));
    return [name, rest.join('=')];
  });
}

/** What follows a password may be the rest of one that has a "&", so the error then gives only the position. */
function unknownParameter(text: string, earlier: readonly string[]): LicError {
  const position = `number ${earlier.length + 1} after the "?"`;
  const name = /^([\w-]{1,40})=/.exec(text)?.[1];
  if (name === undefined || earlier.some((one) => /password=/i.test(one)))
    return invalidUrl(`has an unsupported parameter: ${position}`);
  const advice = /ssl|tls/i.test(name) ? 'Remove it, and enable TLS with sslmode' : 'Remove it, or correct its name';
  return new LicError('USAGE', `The database URL has an unsupported parameter: ${name}, ${position}. ${advice}.`);
}

function decode(value: string): string {
  try {
    return decodeURIComponent(value);
  } catch {
    throw invalidUrl('has a "%" that is not percent-encoded');
  }
}

import { LicError } from '@lic/interfaces';
import postgres from 'postgres';
import { type Host, openHost, type Statement, type Value } from './host.ts';
import { withDefaultTls } from './tls.ts';

/** The connections to whichever host of the URL is the primary. */
export interface Connections {
  /** A template tag that runs one statement as a durable transaction. If it rejects, the outcome is unknown. */
  run<Row extends object>(strings: TemplateStringsArray, ...values: Value[]): Promise<Row[]>;
  close(): Promise<void>;
}

/** With an unencoded `@`, `/`, `?` or `#`, a part of the password would count as a host, and so appear in errors. */
const urlPattern = /^(?<base>postgres(?:ql)?:\/\/(?:[^@/?#]*@)?(?<hosts>[^@/?]*)[^@?]*)(?<query>\?[^@]*)?$/;

const defaultPort = 5432;
const probe = statementOf`select 1`;
const probeTimeoutMs = 5_000;

/** Throws `OPTION_INVALID` for an invalid URL. */
export function openConnections(url: string, timeoutMs: number): Connections {
  const { driverUrl, searchPath } = parseUrl(url);
  const hosts = addressesOf(driverUrl).map((address) =>
    openHost({ url: withDefaultTls(driverUrl, address.host), ...address, searchPath }),
  );
  let lastPrimary: Host | undefined;
  let search: Promise<Host> | undefined;

  return {
    async run<Row extends object>(strings: TemplateStringsArray, ...values: Value[]) {
      search ??= findPrimary(hosts, lastPrimary);
      const ownSearch = search;
      try {
        lastPrimary = await ownSearch;
        return await lastPrimary.run<Row>({ strings, values }, timeoutMs);
      } catch (error) {
        // A pooler outlives its server, so any error may mean that there was a failover.
        if (search === ownSearch) search = undefined;
        throw error;
      }
    },

    async close() {
      await Promise.all(hosts.map((host) => host.close()));
    },
  };
}

/** Asks all hosts simultaneously. Of several primaries, it takes the one in use, or else the first in the URL. */
async function findPrimary(hosts: readonly Host[], lastPrimary: Host | undefined): Promise<Host> {
  const [only, ...others] = hosts;
  if (only !== undefined && others.length === 0) return only;
  const candidates = lastPrimary === undefined ? hosts : [...new Set([lastPrimary, ...hosts])];
  const probes = candidates.map((host) => ({ host, settled: Promise.allSettled([host.run(probe, probeTimeoutMs)]) }));
  const errors: unknown[] = [];
  for (const { host, settled } of probes) {
    const [result] = await settled;
    if (result.status === 'fulfilled') return host;
    errors.push(result.reason);
  }
  throw new AggregateError(errors);
}

function statementOf(strings: TemplateStringsArray, ...values: Value[]): Statement {
  return { strings, values };
}

/** Takes `search_path` out of the URL, because PgBouncer refuses it as a parameter of a connection. */
function parseUrl(url: string): { driverUrl: string; searchPath: string } {
  const { base, hosts, query } = urlPattern.exec(url)?.groups ?? {};
  if (!hosts?.split(',').every((host) => URL.canParse(`postgres://${host}`))) throw invalidUrl();
  const parameters = new URLSearchParams(query);
  const searchPath = parameters.get('search_path') ?? '';
  parameters.delete('search_path');
  return { driverUrl: `${base}?${parameters}`, searchPath };
}

/** The hosts that the driver would try, which may also come from the URL's parameters or from the environment. */
function addressesOf(url: string): { host: string; port: number }[] {
  try {
    const { host: names, port: ports } = postgres(url, { min: 0 }).options;
    return names.map((host, at) => ({ host, port: ports[at] ?? defaultPort }));
  } catch (error) {
    // The driver's other errors may quote the password.
    if (!(error instanceof Error && 'syscall' in error)) throw invalidUrl();
    throw new LicError('OPTION_INVALID', `The consensus setting "url" names an unreadable file: ${error.message}.`);
  }
}

function invalidUrl(): LicError {
  const form = 'postgres://USER:PASSWORD@HOST:PORT[,HOST:PORT]/DATABASE, with special characters percent-encoded';
  return new LicError('OPTION_INVALID', `The consensus setting "url" must have the form ${form}.`);
}

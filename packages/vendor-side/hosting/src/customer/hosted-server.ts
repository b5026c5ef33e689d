import { ed25519Scheme } from '@lic/core';
import { ledgerVersions } from '@lic/core/internal/ledger';
import type { ApiBackend } from '@lic/protocol/api';
import { createServer, type Server, type ServerHost } from '@lic/server-app';
import type { CustomerReports } from '../reports/hosted-reports.ts';
import type { CustomerServerOptions } from './customer-server-contract.ts';
import { type InProcessTransport, inProcessAddress } from './in-process-transport.ts';
import { hostedAdvice } from './renewal-notices.ts';

/** The default lease is five minutes, so that a short outage of the process or the internet stops nobody. */
const settings = { leaseMs: 300_000, drift: 0.2, marginMs: 1_000, allowShortLeases: false };
/** There are no peers. A long round makes periodic work rare. */
const timing = { roundMs: 1_000, electionTimeoutMinMs: 5_000, electionTimeoutMaxMs: 10_000 };

interface HostedServerParts {
  readonly host: ServerHost;
  readonly transport: InProcessTransport;
  readonly reports: CustomerReports | undefined;
  /** The present license file, and the keys that may have signed it. */
  readonly file: () => Pick<CustomerServerOptions, 'license' | 'vendorKeys'>;
  readonly isNew: boolean;
  /** Called before the server serves. */
  readonly onBackend: (backend: ApiBackend) => void;
}

/** Configures an ordinary single server for a hosted customer. */
export function createHostedServer(options: CustomerServerOptions, parts: HostedServerParts): Server {
  const { runtime, logger, storage, identity, version, ledgerVersionMax } = options;
  const { host, transport, reports, file, isNew, onBackend } = parts;
  return createServer({
    runtime,
    logger,
    host,
    transports: [() => transport],
    listen: [inProcessAddress],
    origins: options.origins,
    // The process answers HTTP for all customers, and needs only the backend.
    http: ({ backend }) => {
      onBackend(backend);
      return (exchange) => exchange.abort();
    },
    consensus: storage.consensus(),
    usage: { ...storage.usage, reader: reports?.reader },
    scheme: ed25519Scheme,
    identity,
    get vendorKey() {
      return file().vendorKeys;
    },
    readLicense: async () => file().license,
    // Nobody ever learns this token, so only administrators in the ledger have a role.
    adminToken: Buffer.from(runtime.random(32)).toString('base64url'),
    isNew,
    retriesStart: false,
    adviceFor: (notice) => hostedAdvice(notice, options.renewUrl?.()),
    timing,
    settings,
    ledgerVersions: {
      min: ledgerVersions.min,
      get max() {
        return options.presentLedgerVersionMax?.() ?? ledgerVersionMax ?? ledgerVersions.max;
      },
    },
    ...(version !== undefined && { version }),
  });
}

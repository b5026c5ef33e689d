import {
  type HttpExchange,
  type HttpHandler,
  isLicError,
  LicError,
  type Logger,
  type RequestedHost,
  type Runtime,
} from '@lic/interfaces';
import { KeyedCounter, MemoryLimit } from '@lic/overload';
import { networkOf } from '@lic/overload/internal';
import type { ApiAccess, ApiBackend, HttpApiFactory } from '@lic/protocol/api';
import { type PageRight, rightOfPage } from '@lic/protocol/internal/api';
import { BearerKeys, FailedAttempts } from '@lic/server-app/internal';
import { labelOfTlsName } from '@lic/vendor/internal/hosting';
import type { CustomerServer } from '../customer/customer-server-contract.ts';
import type { HostedCustomer } from './hosted-customer.ts';
import { hostingLimits } from './hosting-limits.ts';
import { refusalError } from './refusals.ts';

interface ConsolesParts {
  readonly runtime: Runtime;
  readonly logger: Logger;
  readonly origins?: readonly string[] | undefined;
  readonly isStopping: () => boolean;
  readonly customerOf: (label: string) => HostedCustomer;
  /** Runs the work when the customer's turn to wake has come. */
  readonly inTurn: (label: string, work: (customer: HostedCustomer) => Promise<void>) => Promise<void>;
}

interface Visitor {
  readonly address: string;
  readonly secret: string;
  readonly request: object | undefined;
}

const needsSecret = (): Promise<never> =>
  Promise.reject(new LicError('UNAUTHORIZED', "An administrator's secret is required to view hosted seats."));

/** What a caller without a secret gets. It is the same for every label, and needs neither the storage nor the office. */
const anonymous: ApiAccess = {
  caller: { name: null, role: null, seesNames: false, server: 'hosted', hosted: {} },
  isValid: () => true,
  status: needsSecret,
  run: needsSecret,
};

/** Serves the console and the HTTP API of all customers. The label in a connection's TLS name selects the customer. */
export function serveConsoles(http: HttpApiFactory, parts: ConsolesParts): HttpHandler {
  const handle = http({ runtime: parts.runtime, logger: parts.logger, backend: new ConsolesBackend(parts) });
  return (exchange) => {
    const label = labelOfTlsName(exchange.tlsName ?? '');
    // A browser reuses a connection for other names of a wildcard certificate, but a balancer has routed it by the first.
    if (label !== labelOfTlsName(exchange.headers['host'] ?? '')) refuse(exchange, misdirected);
    else if (label === undefined) refuse(exchange, noLabel);
    else handle(closingWhenUnserved(exchange));
  };
}

/** The backend of all customers' servers. It wakes one only for a secret whose key is an administrator's. */
class ConsolesBackend implements ApiBackend {
  readonly #parts: ConsolesParts;
  readonly #keys: BearerKeys;
  readonly #attempts: FailedAttempts;
  /** The label of each open request of an administrator, and their number for each label. */
  readonly #labels = new WeakMap<object, string>();
  readonly #open = new KeyedCounter();
  readonly #unread = new MemoryLimit<{ abort(): void }>(
    hostingLimits.consoles.unreadBytesMax,
    (reader) => reader.abort(),
    'largest',
  );

  constructor(parts: ConsolesParts) {
    this.#parts = parts;
    // Whether a key has a role depends on the label, and is known only after a read.
    this.#keys = new BearerKeys(parts.runtime, () => false);
    this.#attempts = new FailedAttempts(parts, networkOf);
  }

  health(): Promise<never> {
    return Promise.reject(new LicError('NOT_FOUND', 'Health checks are not available for hosted seats.'));
  }

  addresses(): readonly string[] {
    return [];
  }

  /** Each console has a host of its own, so the page of another customer is a stranger. */
  rightOfPage(origin: string | undefined, requested?: RequestedHost): PageRight {
    return rightOfPage({ origin, requested }, { origins: this.#parts.origins });
  }

  howToAllow(origin: string): string {
    return `The vendor can allow it with this option of \`lic hosting serve\`: --origin ${JSON.stringify(origin)}`;
  }

  countUnread(bytes: number, abort: () => void): () => void {
    const reader = { abort };
    this.#unread.add(reader, bytes);
    return () => this.#unread.hold(reader, 0);
  }

  async access(address: string, secret: string | undefined, tlsName = '', request?: object): Promise<ApiAccess> {
    const label = labelOfTlsName(tlsName);
    if (secret === undefined || label === undefined) return anonymous;
    const { runtime } = this.#parts;
    const enter = (): Promise<ApiAccess> => this.#enter(label, { address, secret, request });
    const first = await enter();
    const endsAtMs = runtime.monotonic() + hostingLimits.consoles.streamMsMax;
    let latest = first;
    return {
      ...first,
      // An event stream keeps the server awake, so it must end even if its reader has forgotten it.
      isValid: () => first.isValid() && runtime.monotonic() < endsAtMs,
      async run(adminRequest) {
        // The server may have fallen asleep during a slow upload or download.
        if (!latest.isValid()) latest = await enter();
        return latest.run(adminRequest);
      },
    };
  }

  release(request: object): void {
    const label = this.#labels.get(request);
    if (label === undefined) return;
    this.#labels.delete(request);
    this.#open.add(label, -1);
  }

  #count(label: string, request: object): void {
    if (this.#labels.has(request)) return;
    const { openPerCustomerMax } = hostingLimits.consoles;
    if (this.#open.get(label) >= openPerCustomerMax) {
      const message = `Hosted seats allow at most ${openPerCustomerMax} requests and event streams at a time. Close some browser tabs that show the console.`;
      throw new LicError('BUSY', message, { retryable: true });
    }
    this.#labels.set(request, label);
    this.#open.add(label, 1);
  }

  async #enter(label: string, { address, secret, request }: Visitor): Promise<ApiAccess> {
    const key = await this.#keys.keyOf(secret, networkOf(address));
    if (!(await this.#isAdministrator(label, key))) {
      await this.#attempts.fail({ address, what: 'HTTP' });
      // Only the office knows a new secret. An answer that says whether it was asked would tell labels apart.
      throw new LicError(
        'UNAUTHORIZED',
        'Invalid administrator secret for these hosted seats. If the secret is new, try again in a few minutes.',
      );
    }
    this.#keys.remember(secret, key);
    // Only administrators count, or a stranger who knows the label could lock them out.
    if (request !== undefined) this.#count(label, request);

    const { customer, server } = await this.#wake(label);
    const access = await server.access(address, secret);
    return { ...access, server, isValid: () => customer.hasConsole && access.isValid() };
  }

  async #isAdministrator(label: string, key: string): Promise<boolean> {
    const { logger, isStopping, customerOf } = this.#parts;
    const onFailure = (error: unknown): never => {
      if (isLicError(error, 'UNAUTHORIZED')) throw error;
      // The caller may be a stranger, and the storage's errors name files and hosts.
      logger.error("the administrators' keys could not be read", { customer: label, err: error });
      throw refusalError('unready');
    };
    const isAdministrator = !isStopping() && (await customerOf(label).isAdministrator(key).catch(onFailure));
    // A process that stops knows no administrator, and a page must not drop its secret for that.
    if (isStopping()) throw refusalError('stopping');
    return isAdministrator;
  }

  #wake(label: string): Promise<{ readonly customer: HostedCustomer; readonly server: CustomerServer }> {
    return new Promise((resolve, reject) => {
      void this.#parts.inTurn(label, async (customer) => {
        const server = await customer.wakeForConsole();
        if (isLicError(server)) reject(server);
        else resolve({ customer, server });
      });
    });
  }
}

/**
 * Closes the connection after an event stream, and after an answer that no server could give. The balancer may have
 * moved the customer, and further requests on this connection would take it back from the other process.
 */
function closingWhenUnserved(exchange: HttpExchange): HttpExchange {
  return {
    ...exchange,
    begin(status, headers) {
      const isLast = status === 503 || headers['content-type'] === 'text/event-stream';
      exchange.begin(status, isLast ? { ...headers, connection: 'close' } : headers);
    },
  };
}

const misdirected = {
  status: 421,
  text: 'This connection was opened for a different host name. Open a new connection.\n',
};
const noLabel = {
  status: 404,
  text: 'There is no console at this host name. Open the address that your vendor sent you.\n',
};

function refuse(exchange: HttpExchange, { status, text }: { readonly status: number; readonly text: string }): void {
  const bytes = new TextEncoder().encode(text);
  exchange.begin(status, {
    'content-type': 'text/plain; charset=utf-8',
    'content-length': String(bytes.length),
    'cache-control': 'no-store',
  });
  void exchange.write(bytes);
  exchange.end();
}

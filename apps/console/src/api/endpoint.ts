import type { ActPage, History, Licenses, QueuePage, Usage, UserHistory } from '@lic/http-api';
import type { Failure, Me } from '@lic/http-api/internal';
import { LicError } from '@lic/interfaces';
import type { ControlRequest } from '@lic/protocol';
import type { Estimate, Site, UsageCurve } from '@lic/protocol/api';
import type { SignInRequest } from '@lic/protocol/internal';
import type {
  DenialPage,
  GrantPage,
  GroupPage,
  LicenseFiles,
  PoolPage,
  UserPage,
  VerbResult,
} from '@lic/protocol/internal/api';
import { isLoopbackUrl } from '@lic/runtime/internal/addresses';
import { createParser, type EventSourceMessage } from 'eventsource-parser';
import type { OutcomeOf } from './admin-results.ts';

/** The response type of each path of the API. */
export interface Answers {
  readonly me: Me;
  readonly site: Site;
  readonly licenses: Licenses;
  readonly 'licenses/files': LicenseFiles;
  readonly pools: PoolPage;
  readonly grants: GrantPage;
  readonly queue: QueuePage;
  readonly denials: DenialPage;
  readonly users: UserPage;
  readonly 'usage/user': UserHistory;
  readonly history: History;
  readonly usage: Usage;
  readonly groups: GroupPage;
  readonly rules: VerbResult<'rules'>;
  readonly 'usage/curve': UsageCurve;
  readonly 'usage/estimate': Estimate;
  readonly acts: ActPage;
}

/** URL parameters. Empty values are omitted, and a list repeats its name. */
export type Query = Readonly<Record<string, string | number | readonly string[] | undefined>>;

/** The server derives the key of a sign-in from the token. */
type WithoutKey<Request> = Request extends unknown ? Omit<Request, 'key'> : never;
type PageRequest = ControlRequest | WithoutKey<SignInRequest>;

export type Fetch = (url: string, init: RequestInit) => Promise<Response>;

/** A query with its question mark; empty if it has no parameters. */
export function queryText(query: Query): string {
  const pairs = Object.entries(query).flatMap(([name, value = '']) =>
    value === '' ? [] : [value].flat().map((one) => [name, String(one)]),
  );
  return pairs.length === 0 ? '' : `?${new URLSearchParams(pairs)}`;
}

/** Whether the connection to this address is confidential: it has TLS, or stays on this machine. */
export function isPrivate(address: string): boolean {
  const url = new URL(address);
  return url.protocol === 'https:' || isLoopbackUrl(url);
}

/** The HTTP API of one server. Requests fail with the server's `LicError`, or with `NO_ANSWER`. */
export class Endpoint {
  /** Ends with a slash. */
  readonly address: string;
  readonly #fetch: Fetch;
  readonly #headers: Readonly<Record<string, string>>;

  /** The token is sent only if the address {@link isPrivate}. */
  constructor(fetch: Fetch, address: string, token?: string) {
    this.address = address;
    this.#fetch = fetch;
    this.#headers = token !== undefined && isPrivate(address) ? { authorization: `Bearer ${token}` } : {};
  }

  get hasToken(): boolean {
    return 'authorization' in this.#headers;
  }

  async get<Path extends keyof Answers>(path: Path, query: Query, signal?: AbortSignal): Promise<Answers[Path]> {
    return bodyOf(await this.#request(path + queryText(query), { signal }));
  }

  async usageCsv(query: Query): Promise<Blob> {
    return (await this.#request(`usage.csv${queryText(query)}`, {})).blob();
  }

  async admin<Verb extends PageRequest['verb']>(
    { verb, ...fields }: PageRequest & { readonly verb: Verb },
    signal?: AbortSignal,
  ): Promise<OutcomeOf<Verb>> {
    const body = new Blob([JSON.stringify(fields)], { type: 'application/json' });
    return bodyOf(await this.#request(`admin/${verb}`, { method: 'POST', body, signal }));
  }

  /**
   * Yields the events of each chunk of the stream; a keep-alive comment yields an empty list. This uses `fetch` because
   * `EventSource` can't send a token.
   */
  async *events(signal: AbortSignal): AsyncGenerator<readonly EventSourceMessage[]> {
    const { body } = await this.#request('events', { signal });
    if (body === null) return;
    const events: EventSourceMessage[] = [];
    const parser = createParser({ onEvent: (event) => events.push(event) });
    const decoder = new TextDecoder();
    const reader = body.getReader();
    for (let part = await reader.read(); !part.done; part = await reader.read()) {
      parser.feed(decoder.decode(part.value, { stream: true }));
      yield events.splice(0);
    }
  }

  async #request(path: string, init: RequestInit): Promise<Response> {
    const url = `${this.address}api/v1/${path}`;
    const response = await this.#fetch(url, { ...init, headers: this.#headers, credentials: 'omit' }).catch(
      (cause: unknown) => {
        throw new LicError('NO_ANSWER', 'The server did not respond.', { cause, retryable: true });
      },
    );
    if (response.ok) return response;
    // An error from a proxy may have any format.
    const failure = await bodyOf<Failure>(response).catch((): Partial<Failure> => ({}));
    const {
      code = 'NO_ANSWER',
      message = `The server responded with HTTP status ${response.status}.`,
      ...options
    } = failure;
    throw new LicError(code, message, options);
  }
}

/**
 * Servers build their answers from the schemas that these types come from. Checking them again would triple the size of
 * the page.
 */
function bodyOf<Body>(response: Response): Promise<Body> {
  return response.json() as Promise<Body>;
}

import type { Compare, RawKeyValue, Transaction } from '../gateway/transaction.ts';
import type { GatewayRequest } from './fake-member.ts';

const decode = (key: string): string => Buffer.from(key, 'base64').toString();

interface KeyRange {
  readonly key: string;
  readonly range_end?: string;
}

/** Answers transactions and requests for leases from memory. Leases never expire, and reads have no limit. */
export class FakeKeys {
  readonly #values = new Map<string, RawKeyValue>();
  #revision = 1;

  answer({ path, body }: GatewayRequest): object {
    if (path === '/v3/kv/txn') return this.#transact(body as Transaction);
    const lease = { header: { revision: String(this.#revision) }, ID: '7', TTL: '3600' };
    return path === '/v3/lease/keepalive' ? { result: lease } : lease;
  }

  #transact({ compare, success, failure = [] }: Transaction): object {
    const succeeded = compare.every((condition) => this.#holds(condition));
    const operations = succeeded ? success : failure;
    if (operations.some((operation) => !('request_range' in operation))) this.#revision += 1;
    const revision = String(this.#revision);
    const responses = operations.map(({ request_put, request_range, request_delete_range }) => {
      if (request_range) return { response_range: { kvs: this.#within(request_range as KeyRange) } };
      if (request_put) {
        const written = request_put as RawKeyValue;
        const before = this.#values.get(written.key);
        this.#values.set(written.key, { create_revision: revision, ...before, ...written, mod_revision: revision });
      } else for (const { key } of this.#within(request_delete_range as KeyRange)) this.#values.delete(key);
      return {};
    });
    return { header: { revision }, succeeded, responses };
  }

  #holds(condition: Compare): boolean {
    const field = condition['target'] === 'CREATE' ? 'create_revision' : 'mod_revision';
    const difference = Number(this.#values.get(condition.key)?.[field] ?? 0) - Number(condition[field]);
    return condition['result'] === 'EQUAL' ? difference === 0 : difference > 0;
  }

  #within({ key: from, range_end: end }: KeyRange): RawKeyValue[] {
    return [...this.#values.values()].filter(({ key }) =>
      end === undefined ? key === from : decode(key) >= decode(from) && decode(key) < decode(end),
    );
  }
}

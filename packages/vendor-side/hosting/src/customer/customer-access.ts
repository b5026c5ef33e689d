import { isLicError, LicError, type Runtime } from '@lic/interfaces';
import type { ClientMessage } from '@lic/protocol';
import type { ApiAccess } from '@lic/protocol/api';
import { sleep } from '@lic/runtime/internal/async';
import type { CustomerRules } from './customer-rules.ts';
import type { DailyUsage } from './daily-usage.ts';

interface CustomerAccessParts {
  readonly runtime: Runtime;
  readonly rules: Pick<CustomerRules, 'refusalOf' | 'delayAfter'>;
  readonly dailyUsage: Pick<DailyUsage, 'refusalOf'>;
  readonly isServing: () => boolean;
  /** Keeps the server from sleeping during the work. */
  readonly whileAwake: <Result>(work: () => Promise<Result>) => Promise<Result>;
  /** Removes the paths of the vendor's storage from a text in JSON. */
  readonly withoutPath: (json: string) => string;
}

/** Subjects an administrator who uses HTTP to the rules that the customer's connections have. */
export function customerAccess(access: ApiAccess, parts: CustomerAccessParts): ApiAccess {
  const { runtime, rules, isServing, whileAwake, withoutPath } = parts;

  function masked<Value>(value: Value): Value {
    const json = JSON.stringify(value);
    const shown = withoutPath(json);
    return shown === json ? value : (JSON.parse(shown) as Value);
  }

  async function serve<Result>(message: ClientMessage, work: () => Promise<Result>): Promise<Result> {
    const delayMs = rules.delayAfter(message);
    const refusal = rules.refusalOf(message) ?? parts.dailyUsage.refusalOf(message);
    if (refusal !== undefined)
      throw new LicError(refusal.code, refusal.message, { ...refusal, retryable: refusal.code === 'BUSY' });
    // The next request may come on another connection, so this one waits instead.
    if (delayMs > 0) await sleep(runtime, delayMs);
    if (!isServing())
      throw new LicError('NOT_READY', 'The server for your hosted seats has stopped. Try again.', { retryable: true });
    try {
      return masked(await work());
    } catch (error) {
      if (!isLicError(error)) throw error;
      const { code, message: text, retryable, details } = error;
      throw new LicError(code, masked(text), { retryable, details: masked(details) });
    }
  }

  // The rules only ask whether a message has a proof. This caller's bearer token was checked already.
  const sent = { id: 1, proof: { key: 'checked', signature: 'checked' } };
  return {
    caller: access.caller,
    isValid: () => isServing() && access.isValid(),
    noteForbidden: (verb) => access.noteForbidden?.(verb),
    status: () => whileAwake(() => serve({ t: 'status', ...sent }, () => access.status())),
    run: (request) => whileAwake(() => serve({ t: 'admin', ...sent, request }, () => access.run(request))),
  };
}

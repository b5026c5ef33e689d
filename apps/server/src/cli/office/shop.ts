import { Office, Shop, type WaitingOrder } from '@lic/vendor';
import { signerOf } from '../../keys/vendor-signer.ts';
import { plain, print, printError } from '../../output/print.ts';
import { usageError } from '../../system/usage-error.ts';
import type { OfficeOptions } from './office.ts';

/** `lic office shop-token`. Standard output has only the token. */
export async function shopToken({ office }: OfficeOptions): Promise<number> {
  print(await new Shop(new Office(office)).newToken());
  printError("Give this token to your shop. It can't be shown again, and any earlier token no longer works.");
  return 0;
}

/** Options of `lic office orders`. */
export interface OrdersOptions extends OfficeOptions {
  readonly accept?: string;
  readonly dismiss?: string;
  readonly key?: string;
  readonly signer?: string;
  readonly json?: boolean;
}

/** `lic office orders [CUSTOMER]`. */
export async function orders(customer: string | undefined, options: OrdersOptions): Promise<number> {
  const { accept, dismiss, key, json = false } = options;
  const office = new Office(options.office);
  const signing = key === undefined ? {} : { signer: await signerOf({ key, signer: options.signer }) };
  const shop = new Shop(office, (order, confirmation) => office.issue(order, { ...confirmation, ...signing }));
  const reference = accept ?? dismiss;
  if (reference === undefined) {
    const waiting = await shop.waiting(customer);
    print(json ? JSON.stringify({ ok: true, waiting }) : describe(waiting));
    return 0;
  }
  if (customer === undefined) throw usageError("--accept and --dismiss need the customer's name.");
  const answer = await (accept === undefined ? shop.dismiss(customer, reference) : shop.accept(customer, reference));
  if (json) print(JSON.stringify({ ok: true, ...answer }));
  else print(`The order is ${answer.state}.${answer.key === undefined ? '' : ` Its key is ${answer.key}`}`);
  return 0;
}

function describe(waiting: readonly WaitingOrder[]): string {
  if (waiting.length === 0) return 'No order waits.';
  const lines = waiting.flatMap(({ at, order: { customer, reference, type, ...terms }, reasons }) => [
    `${customer} ${reference}: ${type} ${JSON.stringify(terms)}, since ${at.slice(0, 10)}`,
    ...reasons.map((reason) => `  ${reason}`),
  ]);
  const advice = 'To decide: lic office orders CUSTOMER --accept REFERENCE, or --dismiss REFERENCE';
  return [...lines.map((line) => plain(line)), '', advice].join('\n');
}

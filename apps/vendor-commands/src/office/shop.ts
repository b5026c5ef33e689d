import { Questions } from '@lic/common/src/command-line/questions.ts';
import { signerOf } from '@lic/common/src/keys/vendor-signer.ts';
import { plain, print, printError } from '@lic/common/src/output/print.ts';
import { usageError } from '@lic/common/src/system/usage-error.ts';
import {
  type CallResult,
  causeInWords,
  doubtLines,
  importReportWords,
  isKnownCause,
  isRecordedPeriod,
  needsQuestion,
} from '@lic/vendor/internal';
import type { OfficeOptions, SecretOptions } from './open-office.ts';
import { printAdminAccess } from './sales.ts';
import { openStaffApi } from './staff-api.ts';

/** `lic office shop-token`. Standard output has only the token. */
export async function shopToken({
  office,
  mayReduce,
}: OfficeOptions & { readonly mayReduce?: boolean }): Promise<number> {
  await using api = await openStaffApi({ office });
  const { token, warnings } = await api.call('shopToken', { mayReduce });
  print(token);
  for (const warning of warnings) printError(plain(`Warning: ${warning}`));
  printError("Give this token to your shop. It can't be shown again, and any earlier token no longer works.");
  return 0;
}

type WaitingOrder = CallResult<'orders'>['waiting'][number];

/** Options of `lic office orders`. */
export interface OrdersOptions extends SecretOptions {
  readonly accept?: string;
  readonly digest?: string;
  readonly continue?: string;
  readonly new?: boolean;
  readonly dismiss?: string;
  readonly key?: string;
  readonly signer?: string;
  readonly yes?: boolean;
  readonly json?: boolean;
}

/** `lic office orders [CUSTOMER]`. Exits with 1 if an order is damaged, and with 2 if the clerk declines to accept it. */
export async function orders(customer: string | undefined, options: OrdersOptions): Promise<number> {
  const { accept, digest, dismiss, key, json = false } = options;
  if (digest !== undefined && accept === undefined) throw usageError('--digest requires --accept.');
  const hasChoice = options.new === true || options.continue !== undefined;
  if (hasChoice && accept === undefined) throw usageError('--continue and --new require --accept.');
  await using api = await openStaffApi(options);
  const signer = key === undefined ? undefined : await signerOf({ key, signer: options.signer });
  const reference = accept ?? dismiss;
  if (reference === undefined) {
    const { waiting, invoices, serverRequests, damaged = [] } = await api.call('orders', { customer });
    const parts = [describeInvoices(invoices), describe(waiting, serverRequests, api.isRemote ? '' : ' -k vendor.key')];
    if (json) print(JSON.stringify({ ok: damaged.length === 0, waiting, invoices, serverRequests }));
    else print(parts.filter((part) => part !== '').join('\n') || 'There are no pending orders.');
    for (const message of damaged) printError(plain(`Warning: ${message}`));
    return damaged.length === 0 ? 0 : 1;
  }
  if (customer === undefined) throw usageError("--accept and --dismiss require the customer's name.");
  const listed = await api.call('orders', { customer });
  const isOrder = listed.waiting.some((one) => one.order.reference === reference);
  if (!isOrder && listed.invoices?.some((one) => one.reference === reference)) {
    if (accept !== undefined)
      throw usageError(`${reference} is an invoice report, not an order, so there is nothing to accept.`);
    await api.call('dismissInvoice', { customer, reference });
    print(json ? JSON.stringify({ ok: true }) : 'The invoice was dismissed.');
    return 0;
  }
  // A shop chooses its references freely, so one may look like that of a request.
  if (!isOrder && /^servers-[\da-f]{16}$/.test(reference)) {
    const isCallOff = listed.serverRequests?.some((one) => one.reference === reference && one.move === 'accepted');
    const { file, files, isMove }: Partial<CallResult<'acceptServers'>> = await api.call(
      accept === undefined ? 'declineServers' : 'acceptServers',
      { customer, reference },
      signer,
    );
    if (json) print(JSON.stringify({ ok: true, file, files, isMove }));
    else if (isMove === true)
      print(
        `The move was accepted. The hosted server will stop granting seats, and its data will be backed up. Your office service will then issue ${file}.`,
      );
    else if (isCallOff === true) print('The move was cancelled. The hosted server will reopen within ten minutes.');
    else if (file === undefined) print('The request was declined.');
    else if (files === undefined)
      print(`Issued ${file}. You don't need to send it: the customer's servers will download it.`);
    else
      print(
        `Issued ${files.join(' and ')}, one for each server. You don't need to send these files: the customer's servers will download them in order.`,
      );
    return 0;
  }
  const named = listed.waiting.find((one) => one.order.reference === reference);
  if (accept !== undefined && named !== undefined && !(await mayAccept(named, options))) {
    printError('Nothing was recorded.');
    return 2;
  }
  const as = options.new === true ? customer : options.continue;
  const answer = await (accept === undefined
    ? api.call('dismissOrder', { customer, reference })
    : api.call('acceptOrder', { customer, reference, digest, as }, signer));
  const isReduction = listed.waiting.some((one) => one.order.reference === reference && isRecordedPeriod(one));
  if (json) print(JSON.stringify({ ok: true, ...answer }));
  else if (isReduction && accept === undefined) print('The reduction is ignored. The period stays recorded.');
  else print(`The order is ${answer.state}.${answer.key === undefined ? '' : ` Its key is ${answer.key}`}`);
  if (!json) printAdminAccess(answer);
  if (!json && answer.continues !== undefined) {
    const next =
      answer.state === 'waiting'
        ? `To see why the order is waiting: lic office orders ${answer.continues}`
        : "You don't need to send anything.";
    print(`${customer} is now linked to the existing customer ${answer.continues}, whose key is unchanged. ${next}`);
  }
  return 0;
}

/** Asks a person before an order takes something away or hands a customer over. A script has decided by naming the order. */
async function mayAccept(order: WaitingOrder, { digest, yes, json }: OrdersOptions): Promise<boolean> {
  const isDecided = digest !== undefined || yes === true || json === true || !process.stdin.isTTY;
  if (isDecided || order.isBlocked === true || !needsQuestion(order)) return true;
  const { customer, reference, type } = order.order;
  for (const line of [`${customer} ${reference}: ${type}`, ...reasonLines(order), ...lossLines(order.losses)])
    print(plain(line));
  using questions = new Questions(process.stdin);
  return await questions.confirm('Accept the order?');
}

function describeInvoices(invoices: CallResult<'orders'>['invoices'] = []): string {
  const lines = invoices.flatMap(({ at, customer, reference, licensee = customer, reason, kind }) => {
    const dismissal = `lic office orders ${customer} --dismiss ${reference}`;
    if (kind === undefined)
      return [
        `${customer} ${reference}: a paid invoice of ${licensee} that the shop could not process, listed since ${at.slice(0, 10)}`,
        `  Reason from the shop: ${reason}`,
        `  The invoice is removed from this list when its order arrives. To dismiss it: ${dismissal}`,
      ];
    const { title, advice } = importReportWords[kind];
    return [
      `${customer} ${reference}: an invoice of ${licensee}, since ${at.slice(0, 10)}`,
      `  ${title}. ${reason}`,
      `  ${advice}`,
      `  To dismiss it: ${dismissal}`,
    ];
  });
  return lines.map((line) => plain(line)).join('\n');
}

function describe(
  waiting: readonly WaitingOrder[],
  requests: CallResult<'orders'>['serverRequests'] = [],
  keyOption = '',
): string {
  const ofServers = requests
    .flatMap((request) => [
      `${request.customer} ${request.reference}: ${request.summary}, since ${request.at.slice(0, 10)}`,
      ...request.servers.map(({ address, key }) => `  ${address} has the identity key ${key}`),
      ...request.reasons.map((reason) => `  ${reason}`),
      `  ${adviceOn(request, keyOption)}`,
    ])
    .map((line) => plain(line));
  if (waiting.length === 0) return ofServers.join('\n');
  const lines = waiting.flatMap(
    ({ at, order: { customer, reference, type, ...terms }, reasons, causes, digest, doubt, losses }) => [
      `${customer} ${reference}: ${type} ${JSON.stringify(terms)}, since ${at.slice(0, 10)}, digest ${digest}`,
      ...reasonLines({ reasons, causes }),
      ...lossLines(losses),
      ...doubtLines(doubt).map((line) => `    ${line}`),
      ...(doubt === undefined
        ? []
        : [
            `  To choose: lic office orders ${customer} --accept ${reference} --continue CUSTOMER${keyOption}, or --new`,
          ]),
    ],
  );
  const advice = 'To decide: lic office orders CUSTOMER --accept REFERENCE --digest DIGEST, or --dismiss REFERENCE';
  return [...ofServers, ...lines.map((line) => plain(line)), '', advice].join('\n');
}

function adviceOn(request: NonNullable<CallResult<'orders'>['serverRequests']>[number], keyOption: string): string {
  const { customer, reference, isBlocked, move } = request;
  const command = `lic office orders ${customer}`;
  if (move === 'accepted') return `An admin can cancel it: ${command} --dismiss ${reference}`;
  if (isBlocked === true) return `An admin can decline it: ${command} --dismiss ${reference}`;
  // The service signs the file of a move, so accepting one needs no key.
  const key = move === undefined ? keyOption : '';
  return `An admin must decide: ${command} --accept ${reference}${key}, or --dismiss ${reference}`;
}

/** The stored sentences are the fallback, because they keep the wording of earlier releases. */
function reasonLines({ reasons, causes }: Pick<WaitingOrder, 'reasons' | 'causes'>): string[] {
  const sentences = causes?.every(isKnownCause) ? causes.map((cause) => causeInWords(cause, 'command')) : reasons;
  return sentences.map((sentence) => `  ${sentence}`);
}

function lossLines(losses: WaitingOrder['losses']): string[] {
  if (losses === undefined) return [];
  if (losses.length === 0) return ['  Accepting removes nothing.'];
  const texts = losses.map((loss) =>
    isKnownCause(loss) ? causeInWords(loss, 'command') : `${loss.code} (update lic to see the details)`,
  );
  return ['  Accepting removes:', ...texts.map((text) => `    ${text}`)];
}

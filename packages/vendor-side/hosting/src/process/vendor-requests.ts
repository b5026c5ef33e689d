import { LicError, type Runtime } from '@lic/interfaces';
import type { DescribedSalvage } from '../customer/salvage.ts';
import { type Mailbox, type Mailboxes, sendRequest } from '../storage/requests.ts';
import { type ProcessTime, salvageSchema, timeSchema, type VendorRequest } from './maintenance.ts';
import { type PoolPage, poolPageSchema } from './unknown-pools.ts';

/** What `lic hosting time` asks for. With a label, a reset concerns only that customer. */
interface TimeRequest {
  readonly verb: 'time' | 'timeAccept' | 'timeReset';
  readonly label?: string | undefined;
}

/** The times of one hosting process after a request, and whom a correction has reached. */
export interface HostingTime extends ProcessTime {
  /** The number of processes that have carried the request out. */
  readonly processes: number;
  /** The number of processes that a correction has not reached, because they have lately stopped or are cut off. */
  readonly silentProcesses: number;
}

/** Asks a running process to recover one customer. */
export async function requestRecovery(
  mailboxes: Mailboxes,
  label: string,
  runtime: Runtime,
): Promise<DescribedSalvage> {
  return salvageSchema.parse(await askOne(mailboxes, { verb: 'recover', label }, runtime));
}

/** Asks a running process to erase the data of a customer whose sale has ended. */
export async function requestErasure(mailboxes: Mailboxes, label: string, runtime: Runtime): Promise<void> {
  await askOne(mailboxes, { verb: 'erase', label }, runtime);
}

/** Asks a running process to close a pool that the office does not know. */
export async function requestClosing(mailboxes: Mailboxes, label: string, runtime: Runtime): Promise<void> {
  await askOne(mailboxes, { verb: 'close', label }, runtime);
}

/** Asks a running process to take a closing back. */
export async function requestReopening(mailboxes: Mailboxes, label: string, runtime: Runtime): Promise<void> {
  await askOne(mailboxes, { verb: 'reopen', label }, runtime);
}

/** Asks a running process for all pools that do not follow the office. */
export async function requestPools(mailboxes: Mailboxes, runtime: Runtime): Promise<Omit<PoolPage, 'after'>> {
  const all: PoolPage = { pools: [], checked: 0 };
  let after: string | undefined;
  do {
    const page = poolPageSchema.parse(await askOne(mailboxes, { verb: 'pools', after }, runtime));
    all.pools.push(...page.pools);
    all.checked += page.checked;
    after = page.after;
  } while (after !== undefined);
  return all;
}

/** Asks a running process for its license time. A correction of the processes' own time goes to all of them. */
export async function requestTime(mailboxes: Mailboxes, request: TimeRequest, runtime: Runtime): Promise<HostingTime> {
  const { verb, label } = request;
  let reach = { processes: 1, silentProcesses: 0 };
  if (verb === 'timeAccept') reach = await askAll(mailboxes, { verb: 'clockAccept' }, runtime);
  // All clocks come first, since a process with the later time would put it into a corrected log again.
  if (verb === 'timeReset' && label === undefined) reach = await askAll(mailboxes, { verb: 'clockReset' }, runtime);
  const answer = await askOne(mailboxes, { verb: verb === 'timeReset' ? verb : 'time', label }, runtime);
  return { ...timeSchema.parse(answer), ...reach };
}

async function askOne(mailboxes: Mailboxes, request: VendorRequest, runtime: Runtime): Promise<unknown> {
  for (const mailbox of await mailboxes.list('label' in request ? request.label : undefined)) {
    const answer = await sendRequest(mailbox, request, runtime);
    if (answer !== undefined) return answer.result;
  }
  throw new LicError(
    'NOT_READY',
    `No hosting process is running on ${mailboxes.name}. Start one with \`lic hosting serve\` first.`,
  );
}

async function askAll(mailboxes: Mailboxes, request: VendorRequest, runtime: Runtime) {
  const ask = (mailbox: Mailbox) => sendRequest(mailbox, request, runtime);
  // One failure must not leave the other requests behind.
  const outcomes = await Promise.allSettled((await mailboxes.list(undefined)).map(ask));
  let processes = 0;
  for (const outcome of outcomes) {
    if (outcome.status === 'rejected') throw outcome.reason;
    if (outcome.value !== undefined) processes++;
  }
  return { processes, silentProcesses: outcomes.length - processes };
}

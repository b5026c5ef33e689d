import { errorMessage, LicError, type Runtime } from '@lic/interfaces';
import { clockRules } from '@lic/server-app/internal';
import { labelSchema } from '@lic/vendor/internal/hosting';
import * as z from 'zod';
import { requireRecovery } from '../customer/opening.ts';
import type { ProcessClock } from '../customer/process-clock.ts';
import { type DescribedSalvage, salvageCustomer } from '../customer/salvage.ts';
import type { CustomerLog } from '../storage/customer-log.ts';
import type { HostingStorage } from '../storage/hosting-storage.ts';
import { replayLog } from '../storage/replay-log.ts';
import { recordName } from './customer-pulls.ts';
import { hasMovedOut } from './customer-record.ts';
import { markServed, wasServed } from './served-mark.ts';
import { closePool, listPools, type PoolPage, type PoolParts, reopenPool, stateIfUnknown } from './unknown-pools.ts';
import type { VendorWork } from './vendor-work.ts';

const timeRequestSchema = z.object({
  verb: z.enum(['time', 'timeReset']),
  label: labelSchema.optional(),
});
const requestSchema = z.discriminatedUnion('verb', [
  z.object({ verb: z.enum(['recover', 'erase', 'close', 'reopen']), label: labelSchema }),
  z.object({ verb: z.literal('pools'), after: z.string().optional() }),
  // These correct only the process's own time. Each process of a storage gets one before any customer is corrected.
  z.object({ verb: z.enum(['clockAccept', 'clockReset']) }),
  timeRequestSchema,
]);
export type VendorRequest = z.infer<typeof requestSchema>;
type TimeRequest = z.infer<typeof timeRequestSchema>;

export const salvageSchema = z.object({
  damage: z.string().nullable(),
  lastIndex: z.int(),
  keptAt: z.string().nullable(),
  lines: z.array(z.string()).optional(),
});
export const timeSchema = z.object({
  /** The machine's clock. */
  clock: z.string(),
  /** The process's license time. */
  licenseTime: z.string(),
  pendingLeapMs: z.number().nullable(),
  /** The license time in the log of the customer that the request has named. */
  customerTime: z.string().optional(),
  /** The labels of the customers whose time was set back. */
  corrected: z.array(z.string()),
  failed: z.array(z.object({ label: z.string(), reason: z.string() })),
});

/** The times of a hosting process after a request. */
export type ProcessTime = z.infer<typeof timeSchema>;

interface MaintenanceParts extends PoolParts {
  /** The machine's own clocks. */
  readonly runtime: Runtime;
  readonly clock: ProcessClock;
  /** Its result is valid only until the next `await`, since a customer that falls asleep is replaced. */
  readonly customerOf: (label: string) => VendorWork;
}

/** Carries out a request of the vendor in the process, while the other customers are served. */
export async function maintain(
  parts: MaintenanceParts,
  input: unknown,
): Promise<DescribedSalvage | ProcessTime | PoolPage | null> {
  const request = requestSchema.safeParse(input).data;
  if (request === undefined)
    throw new LicError(
      'BAD_COMMAND',
      'The hosting process does not support this request. Use the same version of lic as that process.',
    );
  switch (request.verb) {
    case 'recover':
      await requireLog(parts.storage, request.label);
      return recover(parts, request.label);
    case 'erase':
      await erase(parts, request.label);
      return null;
    case 'pools':
      return listPools(parts, request.after);
    case 'close':
      await closePool(parts, request.label);
      return null;
    case 'reopen':
      await reopenPool(parts, request.label);
      return null;
    case 'clockAccept':
    case 'clockReset':
      parts.logger.warn('the vendor is correcting license time', { verb: request.verb });
      await (request.verb === 'clockAccept' ? parts.clock.accept() : parts.clock.reset());
      return null;
    case 'time':
    case 'timeReset':
      if (request.label !== undefined) await requireLog(parts.storage, request.label);
      return time(parts, request);
  }
}

async function requireLog(storage: HostingStorage, label: string): Promise<void> {
  if (await storage.customer(label).hasLog()) return;
  throw new LicError('UNKNOWN_CUSTOMER', `${storage.name} has no log for a customer with the label ${label}.`);
}

async function erase(parts: MaintenanceParts, label: string): Promise<void> {
  const { storage, customerOf, logger } = parts;
  const stored = storage.customer(label);
  const hasLog = await stored.hasLog();
  // An erasure that was interrupted may have left anything, so the mark is reason enough to repeat it.
  const isKnown = hasLog || (await wasServed(storage, label)) || (await stored.read(recordName)) !== undefined;
  if (!isKnown) throw new LicError('UNKNOWN_CUSTOMER', `${storage.name} has no customer with the label ${label}.`);

  await assertErasable(parts, label);

  // With this mark, a server that starts after a renewal waits for the leases of the erased log.
  if (hasLog) await markServed(storage, label);
  await customerOf(label).erase();
  logger.warn('the vendor erased a customer', { customer: label });
}

async function assertErasable(parts: MaintenanceParts, label: string): Promise<void> {
  const state = await stateIfUnknown(parts, label);
  if (state === 'closed' || state === 'movedOut') return;
  if (state !== undefined) {
    const message = `Nothing was erased, because the office has no record of ${label}. Run \`lic hosting close\` for that customer first.`;
    throw new LicError('SALE_NOT_ENDED', message);
  }

  const sale = await parts.customerOf(label).pullSale();
  if (sale === undefined) {
    const message = `Nothing was erased, because the office did not return a current status for ${label}. See the process's log for details.`;
    throw new LicError('NOT_READY', message);
  }
  if (!sale.hasEnded && !hasMovedOut({ sale }))
    throw new LicError(
      'SALE_NOT_ENDED',
      `Nothing was erased, because ${label} still has an active license for hosted seats.`,
    );
}

async function recover({ customerOf, clock, logger }: MaintenanceParts, label: string): Promise<DescribedSalvage> {
  // The customer's files may have been put back from before a move.
  await customerOf(label).distrustRecord();
  return customerOf(label).whileStopped(async (storage) => {
    // This comes first, so that no crash leaves a shortened log that grants immediately.
    await requireRecovery(storage, clock.runtime.now());
    const salvage = await salvageCustomer(storage, clock.runtime);
    const { damage, lastIndex, keptAt } = salvage;
    logger.warn('the vendor recovered a customer', { customer: label, damage, lastIndex, keptAt });
    return salvage;
  });
}

async function time(parts: MaintenanceParts, { verb, label }: TimeRequest): Promise<ProcessTime> {
  const { runtime, clock, logger, customerOf } = parts;
  if (verb === 'timeReset') logger.warn("the vendor is setting back customers' license time", { customer: label });
  const outcome = verb === 'timeReset' ? await reset(parts, label) : { corrected: [], failed: [] };
  const answer =
    label === undefined
      ? undefined
      : await customerOf(label).withServer((server) => server.administer({ verb: 'time' }));
  return {
    clock: new Date(runtime.now()).toISOString(),
    licenseTime: new Date(clock.runtime.now()).toISOString(),
    pendingLeapMs: clock.pendingLeapMs,
    customerTime: z.string().optional().parse(answer?.result.licenseTime),
    ...outcome,
  };
}

/** Sets one customer, or all of them, back to the process's time. */
async function reset(parts: MaintenanceParts, only: string | undefined) {
  const { storage } = parts;
  const outcome: Pick<ProcessTime, 'corrected' | 'failed'> = { corrected: [], failed: [] };
  for await (const label of only === undefined ? storage.labels() : [only]) {
    try {
      if (await setBackIfAhead(parts, label)) outcome.corrected.push(label);
    } catch (error) {
      outcome.failed.push({ label, reason: errorMessage(error) });
    }
  }
  return outcome;
}

async function setBackIfAhead({ customerOf, clock, storage }: MaintenanceParts, label: string): Promise<boolean> {
  if (!(await storage.customer(label).hasLog())) return false;
  // Reading the log spares the other customers a start, which those whose sale has ended may be refused.
  const timeMs = await customerOf(label).whileStopped(({ log }) => loggedTimeMs(log));
  if (timeMs <= clock.runtime.now() + clockRules.toleranceMs) return false;
  await customerOf(label).withServer((server) => server.administer({ verb: 'timeReset', yes: true }));
  return true;
}

async function loggedTimeMs(log: CustomerLog): Promise<number> {
  const { contents, writer } = await log.open();
  try {
    return (await replayLog(contents)).summary().licenseTimeMs;
  } finally {
    await writer.close();
  }
}

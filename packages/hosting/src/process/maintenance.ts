import { labelSchema } from '@lic/core/internal';
import { errorMessage, LicError, type Logger, type Runtime } from '@lic/interfaces';
import * as z from 'zod';
import { requireRecovery } from '../customer/opening.ts';
import type { ProcessClock } from '../customer/process-clock.ts';
import { loggedTimeMs, setTimeBack } from '../customer/time-correction.ts';
import type { Salvage } from '../storage/customer-log.ts';
import { sendRequest } from '../storage/directory/requests.ts';
import type { HostingStorage } from '../storage/hosting-storage.ts';
import type { HostedCustomer } from './hosted-customer.ts';

const requestSchema = z.discriminatedUnion('verb', [
  z.object({ verb: z.literal('recover'), label: labelSchema }),
  z.object({ verb: z.enum(['time', 'timeAccept', 'timeReset']), label: labelSchema.optional() }),
]);
type TimeRequest = Exclude<z.infer<typeof requestSchema>, { readonly verb: 'recover' }>;

const salvageSchema = z.object({ damage: z.string().nullable(), lastIndex: z.int(), keptAt: z.string().nullable() });
const timeSchema = z.object({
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
export type HostingTime = z.infer<typeof timeSchema>;

interface MaintenanceParts {
  /** The machine's own clocks. */
  readonly runtime: Runtime;
  readonly logger: Logger;
  readonly storage: HostingStorage;
  readonly clock: ProcessClock;
  /** Its result is valid only until the next `await`, since a customer that falls asleep is replaced. */
  readonly customerOf: (label: string) => Pick<HostedCustomer, 'whileStopped' | 'withServer'>;
}

/** Asks the process that has a directory to recover one customer. */
export async function requestRecovery(directory: string, label: string, runtime: Runtime): Promise<Salvage> {
  return salvageSchema.parse(await sendRequest(directory, { verb: 'recover', label }, runtime));
}

/** Asks the process that has a directory for its license time, or to correct it. */
export async function requestTime(directory: string, request: TimeRequest, runtime: Runtime): Promise<HostingTime> {
  return timeSchema.parse(await sendRequest(directory, request, runtime));
}

/** Carries out a request of the vendor in the process, while the other customers are served. */
export async function maintain(parts: MaintenanceParts, input: unknown): Promise<Salvage | HostingTime> {
  const request = requestSchema.safeParse(input).data;
  if (request === undefined)
    throw new LicError('BAD_COMMAND', 'The hosting process does not know this request. Use the same version of lic.');
  const { label } = request;
  if (label !== undefined && !(await parts.storage.customer(label).hasLog()))
    throw new LicError('UNKNOWN_CUSTOMER', `${parts.storage.name} has no log of a customer with the label ${label}.`);
  return request.verb === 'recover' ? recover(parts, request.label) : time(parts, request);
}

function recover({ customerOf, clock, logger }: MaintenanceParts, label: string): Promise<Salvage> {
  return customerOf(label).whileStopped(async (storage) => {
    // This comes first, so that no crash leaves a shortened log that grants at once.
    await requireRecovery(storage, clock.runtime.now());
    const salvage = await storage.salvageLog();
    logger.warn('the vendor has recovered a customer', { customer: label, ...salvage });
    return salvage;
  });
}

async function time(parts: MaintenanceParts, { verb, label }: TimeRequest): Promise<HostingTime> {
  const { runtime, clock, logger, customerOf } = parts;
  if (verb !== 'time') logger.warn('the vendor corrects license time', { verb, customer: label });
  if (verb === 'timeAccept') await clock.accept();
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

/** Sets one customer back to the process's time, or the process and all customers to the machine's clock. */
async function reset(parts: MaintenanceParts, only: string | undefined) {
  const { clock, storage } = parts;
  if (only === undefined) await clock.reset();
  const outcome: Pick<HostingTime, 'corrected' | 'failed'> = { corrected: [], failed: [] };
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
  // A server that runs is stopped in any case, because it remembers the later time.
  const timeMs = await customerOf(label).whileStopped(({ log }) => loggedTimeMs(log));
  if (timeMs <= clock.runtime.now()) return false;
  // After a crash, only a start writes the rest of the usage record from the log.
  await customerOf(label).withServer(async () => {});
  await customerOf(label).whileStopped((stopped) => setTimeBack(stopped, clock.runtime.now()));
  return true;
}

import type { CustomerHistory } from '../journal/journal.ts';
import type { Concern } from './concern.ts';
import { hasStep, type Step } from './steps.ts';

/** An order, and the copy of the office in which it is planned. */
interface Ordered {
  /** Whether a service may run on another copy of the office. */
  readonly mayBeClone?: boolean | undefined;
  readonly history: CustomerHistory | undefined;
  readonly steps: readonly Step[];
}

/** Remarks on an order for a customer with a license key, whose sale the service may be changing in its own copy. */
export function cloneRemarks({ mayBeClone, history, steps }: Ordered): { notes: string[]; concerns: Concern[] } {
  if (mayBeClone !== true || history?.activity?.some(({ type }) => type === 'key') !== true)
    return { notes: [], concerns: [] };
  const { customer } = history;
  const note = `${customer} has a license key, and no service runs on this copy of the office. If one runs on another, order there, so that the sale can't fork: set LIC_OFFICE to the URL of its --staff-listen.`;
  const message = `A service on another copy of the office may have given the key of ${customer} to other servers already, or may do so before it has this order. The customer would then have two pools.`;
  return { notes: [note], concerns: hasStep(steps, 'activate') ? [{ kind: 'other', message }] : [] };
}

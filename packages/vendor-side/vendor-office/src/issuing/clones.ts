import type { Cause } from '../causes/cause.ts';
import type { CustomerHistory } from '../journal/journal.ts';
import { type Concern, concern } from './concern.ts';
import { hasStep, type Step } from './steps.ts';

/** An order, and the copy of the office in which it is planned. */
interface Ordered {
  /** Whether a service may run on another copy of the office. */
  readonly mayBeClone?: boolean | undefined;
  readonly history: CustomerHistory | undefined;
  readonly steps: readonly Step[];
}

/** Remarks on an order for a customer with a license key, whose sale the service may be changing in its own copy. */
export function cloneRemarks({ mayBeClone, history, steps }: Ordered): { notes: Cause[]; concerns: Concern[] } {
  if (mayBeClone !== true || history?.activity?.some(({ type }) => type === 'key') !== true)
    return { notes: [], concerns: [] };
  const { customer } = history;
  const concerns = hasStep(steps, 'activate') ? [concern('other', { code: 'activatedInClone', customer })] : [];
  return { notes: [{ code: 'orderInClone', customer }], concerns };
}

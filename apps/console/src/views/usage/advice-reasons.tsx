import type { FeatureUse } from '@lic/protocol/api';
import { adviceDetails } from '@lic/protocol/internal/api';
import { isPrinting } from '../../page/printing.ts';
import type { Parent } from '../../parts/blocks.tsx';
import { Message } from '../../parts/texts.tsx';
import { dayOf } from '../../text/times.ts';
import { moneyText } from './wording.ts';

/** The code of ISO 4217 for an unknown currency. */
const noCurrency = 'XXX';

interface AdviceReasonsProps extends Parent {
  readonly row: FeatureUse;
  readonly currency: string | undefined;
}

/** The reasons for the advice on a feature. They open on request, and on paper. The children are always shown. */
export function AdviceReasons({ row: { advice, lastUsedAt }, currency, children }: AdviceReasonsProps) {
  if (advice === undefined) return null;
  const details = adviceDetails(advice, {
    lastUsedOn: lastUsedAt && dayOf(new Date(lastUsedAt)),
    money: (cents) => moneyText(cents, currency ?? noCurrency),
  });
  return (
    <details class="reason" open={isPrinting.value}>
      <summary>
        {children} <span class="why">Why?</span>
      </summary>
      <ul>
        {details.map((text) => (
          <li key={text}>
            <Message text={text} />
          </li>
        ))}
      </ul>
    </details>
  );
}

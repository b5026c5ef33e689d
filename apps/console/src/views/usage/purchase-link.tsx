import type { FeatureUse } from '@lic/protocol/api';
import { RenewLink, renewUrl } from '../../parts/renew-link.tsx';

/** Leads a hosted customer from the advice to buy or to renew to the vendor's page. */
export function PurchaseLink({ advice }: { readonly advice: FeatureUse['advice'] }) {
  const advised = [advice?.action, advice?.decision];
  const isRenewal = advised.includes('renew');
  if (renewUrl() === undefined || !(isRenewal || advised.includes('buy'))) return null;
  return (
    <small class="below">
      <RenewLink>{isRenewal ? 'Renew now' : 'Buy more'}</RenewLink>
    </small>
  );
}

import { Card } from '../../parts/blocks.tsx';
import { RenewLink, renewUrl } from '../../parts/renew-link.tsx';

/** Says how a hosted customer gets more time or more seats. */
export function HostedRenewal() {
  const url = renewUrl();
  return (
    <Card title="Renewal">
      <p>
        {url === undefined ? (
          'Ask the vendor to renew, or for more seats.'
        ) : (
          <>
            Renew or buy more seats at <RenewLink>{url.replace(/^https?:\/\//, '')}</RenewLink>.
          </>
        )}{' '}
        A purchase counts as soon as somebody needs it, and shows here within ten minutes. The license key stays the
        same.
      </p>
    </Card>
  );
}

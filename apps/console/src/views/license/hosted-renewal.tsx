import { Card } from '../../parts/blocks.tsx';
import { RenewLink, renewUrl } from '../../parts/renew-link.tsx';

/** Says how a hosted customer gets more time or more seats. */
export function HostedRenewal() {
  const url = renewUrl();
  return (
    <Card title="Renewal">
      <p>
        {url === undefined ? (
          'Contact the vendor to renew or to buy more seats.'
        ) : (
          <>
            Renew or buy more seats at <RenewLink>{url.replace(/^https?:\/\//, '')}</RenewLink>.
          </>
        )}{' '}
        Purchased seats are available as soon as someone needs them, and appear here within ten minutes. The license key
        stays the same.
      </p>
    </Card>
  );
}

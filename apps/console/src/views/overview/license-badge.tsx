import type { StatusEvent } from '@lic/http-api/internal';
import { linkTo } from '../../page/route.ts';
import { Badge } from '../../parts/blocks.tsx';
import { Icon } from '../../parts/icon.tsx';
import { licenseVerdictOn } from './verdict.ts';

/** Stands beside the badge of the service while a notice about the license needs an administrator. */
export function LicenseBadge({ status }: { readonly status: StatusEvent }) {
  const verdict = licenseVerdictOn(status);
  if (verdict === undefined || verdict.tone === 'info') return null;
  return (
    <a href={linkTo('overview')} class="license-badge" title={verdict.title}>
      <Badge tone={verdict.tone}>
        <Icon name="license" />
        <span>{verdict.title}</span>
      </Badge>
    </a>
  );
}

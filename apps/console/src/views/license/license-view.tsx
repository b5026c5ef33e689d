import type { StatusEvent } from '@lic/http-api/internal';
import { type Pool, poolKey, poolOrders } from '../../api/pools.ts';
import { isHosted } from '../../page/connection.ts';
import { useSorted } from '../../page/use-sorted.ts';
import { Card } from '../../parts/blocks.tsx';
import { isHelpdesk, Restricted } from '../../parts/permissions.tsx';
import { type Column, Table } from '../../parts/table.tsx';
import { Name } from '../../parts/texts.tsx';
import { ViewLink } from '../../parts/view-link.tsx';
import { featureColumn, timeLeftColumn, timelineText } from '../seats/pool-table.tsx';
import { HostedRenewal } from './hosted-renewal.tsx';
import { LicenseFiles } from './license-files.tsx';
import { LicenseTerms } from './license-terms.tsx';
import { NewLicense } from './new-license.tsx';

const columns: readonly Column<Pool>[] = [
  featureColumn,
  { title: 'Licensed (dates in UTC)', kind: 'prose', cell: (pool) => <Name text={timelineText(pool)} /> },
  timeLeftColumn,
];

export function LicenseView({ status: { pools } }: { readonly status: StatusEvent }) {
  const byEnd = useSorted(pools, poolOrders.end);
  return (
    <>
      <Card title="Active licenses" aside={<ViewLink view="policy">View policy</ViewLink>}>
        <LicenseFiles />
      </Card>
      <Card title="Features over time">
        <Table
          label="Licensed features"
          rows={byEnd}
          columns={columns}
          keyOf={poolKey}
          limit={8}
          empty="No active licenses yet."
        />
      </Card>
      {isHosted() && <HostedRenewal />}
      {!isHelpdesk() && !isHosted() && <FileCards />}
    </>
  );
}

function FileCards() {
  return (
    <>
      <Card title="Terms" note="As stated in the license files">
        <Restricted needs="viewer" to="see the terms">
          <LicenseTerms />
        </Restricted>
      </Card>
      <Card title="Add a license" note="You can preview the change before applying it">
        <Restricted needs="admin" to="preview and load a license">
          <NewLicense />
        </Restricted>
      </Card>
    </>
  );
}

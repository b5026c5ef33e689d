import type { StatusEvent } from '@lic/http-api';
import { type Pool, poolKey, poolOrders } from '../../api/pools.ts';
import { isHosted } from '../../page/connection.ts';
import { useSorted } from '../../page/use-sorted.ts';
import { Card } from '../../parts/blocks.tsx';
import { isHelpdesk, Restricted } from '../../parts/permissions.tsx';
import { type Column, Table } from '../../parts/table.tsx';
import { Name } from '../../parts/texts.tsx';
import { featureColumn, timeLeftColumn, timelineText } from '../seats/pool-table.tsx';
import { HostedRenewal } from './hosted-renewal.tsx';
import { LicenseFiles } from './license-files.tsx';
import { LicenseTerms } from './license-terms.tsx';
import { NewLicense } from './new-license.tsx';
import { Policy } from './policy.tsx';

const columns: readonly Column<Pool>[] = [
  featureColumn,
  { title: 'Licensed (days in UTC)', kind: 'prose', cell: (pool) => <Name text={timelineText(pool)} /> },
  timeLeftColumn,
];

export function LicenseView({ status: { pools } }: { readonly status: StatusEvent }) {
  const byEnd = useSorted(pools, poolOrders.end);
  return (
    <>
      <Card title="License in force">
        <LicenseFiles />
      </Card>
      <Card title="Features over time">
        <Table
          label="Licensed features"
          rows={byEnd}
          columns={columns}
          keyOf={poolKey}
          limit={8}
          empty="No license is in force yet."
        />
      </Card>
      {isHosted() && <HostedRenewal />}
      {!isHelpdesk() && !isHosted() && <FileCards />}
      {!isHelpdesk() && <PolicyCard />}
    </>
  );
}

function FileCards() {
  return (
    <>
      <Card title="Terms" note="As the license files state them">
        <Restricted needs="viewer" to="see the terms">
          <LicenseTerms />
        </Restricted>
      </Card>
      <Card title="New license" note="A preview comes before any change">
        <Restricted needs="admin" to="preview and load a license">
          <NewLicense />
        </Restricted>
      </Card>
    </>
  );
}

function PolicyCard() {
  return (
    <Card title="Policy" note="Who may have seats, and how many">
      <Restricted needs="viewer" to="see the policy">
        <Policy />
      </Restricted>
    </Card>
  );
}

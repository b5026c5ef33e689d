import type { StatusEvent } from '@lic/http-api';
import { plain } from '@lic/interfaces';
import { coveredBy, poolKey } from '../../api/pools.ts';
import { linkTo, route } from '../../page/route.ts';
import { Card } from '../../parts/blocks.tsx';
import { PoolTable } from '../seats/pool-table.tsx';
import { HolderLists } from './holder-lists.tsx';
import { NamedUsers } from './named-users.tsx';

export function HoldersView({ status }: { readonly status: StatusEvent }) {
  const { feature } = route.value.parameters;
  if (feature === undefined) {
    const named = status.pools.filter((pool) => pool.named !== undefined);
    return (
      <>
        <HolderLists />
        {named.length > 0 && (
          <Card title="Features with named users" note="Choose one to see or change its users">
            <PoolTable pools={named} limit={5} />
          </Card>
        )}
      </>
    );
  }
  const pools = status.pools.filter((pool) => pool.feature === feature || coveredBy(pool).includes(feature));
  const links = (
    <div class="row links">
      <a href={linkTo('usage', { feature })}>Its usage</a>
      <a href={linkTo('holders')}>Holders of all features</a>
    </div>
  );
  return (
    <>
      <Card title={plain(feature)} aside={links}>
        <PoolTable pools={pools} />
      </Card>
      {pools.map((pool) => (
        <NamedUsers key={poolKey(pool)} pool={pool} />
      ))}
      <HolderLists feature={feature} />
    </>
  );
}

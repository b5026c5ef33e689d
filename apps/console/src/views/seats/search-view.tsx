import type { StatusEvent } from '@lic/http-api';
import { useMemo } from 'preact/hooks';
import { findPools } from '../../api/pools.ts';
import { route } from '../../page/route.ts';
import { Card } from '../../parts/blocks.tsx';
import { HolderLists } from '../holders/holder-lists.tsx';
import { PoolTable } from './pool-table.tsx';

/** Features are found in the page, which has all of them; users and hosts by the server. */
export function SearchView({ status: { pools } }: { readonly status: StatusEvent }) {
  const { q = '' } = route.value.parameters;
  const found = useMemo(() => findPools(pools, q), [pools, q]);
  return (
    <>
      <Card title="Features">
        {found.length > 0 ? <PoolTable pools={found} filter={q} limit={5} /> : <p class="muted">Nothing was found.</p>}
      </Card>
      <HolderLists q={q} />
    </>
  );
}

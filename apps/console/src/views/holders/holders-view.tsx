import type { StatusEvent } from '@lic/http-api/internal';
import { poolKey } from '../../api/pools.ts';
import { route } from '../../page/route.ts';
import { HolderLists } from './holder-lists.tsx';
import { NamedUsers } from './named-users.tsx';

export function HoldersView({ status: { pools } }: { readonly status: StatusEvent }) {
  const { feature } = route.value.parameters;
  return (
    <>
      <HolderLists />
      {pools
        .filter((pool) => pool.feature === feature)
        .map((pool) => (
          <NamedUsers key={poolKey(pool)} pool={pool} />
        ))}
    </>
  );
}

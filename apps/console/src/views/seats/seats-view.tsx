import type { StatusEvent } from '@lic/http-api/internal';
import { poolOrders } from '../../api/pools.ts';
import { route, setParameters } from '../../page/route.ts';
import { useSorted } from '../../page/use-sorted.ts';
import { Card } from '../../parts/blocks.tsx';
import { Choice } from '../../parts/choice.tsx';
import { countText } from '../../text/numbers.ts';
import { PoolTable } from './pool-table.tsx';

const orders = [
  ['name', 'By name'],
  ['demand', 'Busiest first'],
  ['end', 'Expiring first'],
] as const;

export function SeatsView({ status: { pools } }: { readonly status: StatusEvent }) {
  const [order] = orders.find(([name]) => name === route.value.parameters['order']) ?? orders[0];
  const sorted = useSorted(pools, poolOrders[order]);
  return (
    <Card
      title={countText(pools.length, 'feature')}
      note="Select a feature to see who is using it"
      aside={<Choice label="Order" options={orders} chosen={order} onChoose={(order) => setParameters({ order })} />}
    >
      <PoolTable key={order} pools={sorted} />
    </Card>
  );
}

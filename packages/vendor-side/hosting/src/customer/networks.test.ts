import { limits } from '@lic/overload';
import { expect, it, onTestFinished } from 'vitest';
import { TestClient, TestCustomer } from './customer.test.fixture.ts';

async function setUp() {
  const customer = new TestCustomer();
  await customer.sell([{ name: 'cad', version: '1', count: 5 }]);
  await customer.wake();
  let clients = 0;
  const connect = async (address: string): Promise<TestClient> => {
    const client = new TestClient(customer.runtime, 'ann', 100 + clients++);
    customer.server.accept({ ...client.connection, remote: { address: `tls://[${address}]:1` } });
    await customer.until(client.greet());
    return client;
  };
  return { customer, connect };
}

it('a /64 has one quota for returns of unknown borrows', { tags: 'slow' }, async () => {
  const { customer, connect } = await setUp();
  const usual = { ...limits.borrows };
  Object.assign(limits.borrows, { unknownPerAddressMax: 3 });
  onTestFinished(() => void Object.assign(limits.borrows, usual));
  let borrows = 0;
  const giveBack = (client: TestClient) =>
    customer.until(client.send({ t: 'return', borrow: String(borrows++).padStart(22, 'a') }));
  const first = await connect('2001:db8:0:1::1');
  while (borrows < limits.borrows.unknownPerAddressMax) await giveBack(first);
  expect(await giveBack(await connect('2001:db8:0:1::2'))).toMatchObject({ code: 'BUSY' });
  expect(await giveBack(await connect('2001:db8:0:2::1'))).toMatchObject({ t: 'returned' });
});

it('a policy tells the addresses of a /64 apart', { tags: 'slow' }, async () => {
  const { customer, connect } = await setUp();
  const ask = await customer.administrator();
  const text = "policy: 1\nfeatures:\n  cad:\n    exclude: [{ address: '2001:db8:0:1::1' }]\n";
  expect(await ask({ verb: 'policyApply', text })).toMatchObject({ t: 'adminAnswer' });
  const checkOut = async (address: string) =>
    customer.until((await connect(address)).request({ t: 'checkout', feature: 'cad', count: 1 }));
  expect(await checkOut('2001:db8:0:1::1')).toMatchObject({ t: 'denied' });
  expect(await checkOut('2001:db8:0:1::2')).toMatchObject({ t: 'granted' });
});

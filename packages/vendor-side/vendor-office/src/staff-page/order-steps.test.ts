import { silentLogger } from '@lic/interfaces';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { OfficeService } from '../service/office-service.ts';
import { runCall } from '../staff/calls.ts';
import { memoryOffice } from '../testing/memory-office.ts';
import { PageBrowser } from '../testing/page-browser.ts';
import { type SampleOffice, vendorKey } from '../testing/sample-office.ts';

let sample: SampleOffice;
let service: OfficeService;
const browser = new PageBrowser((exchange) => service.handleStaff(exchange));

beforeAll(async () => {
  sample = await memoryOffice({ hosting: { addresses: ['tls://seats.example.com:7443'] } });
  const { office } = sample;
  service = await OfficeService.open(office, {
    signers: [vendorKey.privateKeyPem],
    version: '1',
    logger: silentLogger,
  });
  const { token } = await runCall(
    'addStaff',
    { name: 'ann', role: 'admin' },
    { office, clerk: { name: 'root', role: 'admin' }, order: (...args) => office.issue(...args) },
  );
  await browser.open('/sign-in', { token });
});

afterAll(async () => {
  await service.close();
  await sample[Symbol.asyncDispose]();
});

it.each([
  ['desktop', { machines: 1 }, 'already sent remain valid'],
  ['hosted', { hosted: true }, 'will disconnect its clients'],
])('shows that a cancellation leaves nothing, and when the seats end: %s', async (customer, first, end) => {
  await sample.issue({ customer, products: { compare: 1 }, for: '1y', sale: true, ...first });
  const { text, hidden } = await browser.open('/order', { step: 'preview', customer, kind: 'cancel' });
  expect(text).toContain('Products compare × 1 until 2027-01-10 nothing');
  expect(text).toContain('1 seat until 2027-01-10 nothing');
  expect((await browser.open('/order', { ...hidden, step: 'confirm' })).text).toContain(end);
});

import { listServerRequests } from '../hosting/moving/moves.ts';
import type { Office } from '../office/office.ts';
import { ShopFiles } from '../shop/shop-files.ts';
import { UnusableInvoices } from '../shop/unusable-invoices.ts';

/** How many orders, invoices and requests for servers wait for a clerk. */
export type WaitingCount = Readonly<Record<'orders' | 'invoices' | 'serverRequests' | 'total', number>>;

/** Counts what waits. It reads only the journals of customers who have asked for servers, so each view can afford it. */
export async function countWaiting(office: Office): Promise<WaitingCount> {
  const orders = await new ShopFiles(office.store).count();
  const invoices = await new UnusableInvoices(office.store).count();
  const serverRequests = (await listServerRequests(office)).length;
  return { orders, invoices, serverRequests, total: orders + invoices + serverRequests };
}

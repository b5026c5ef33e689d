import { describePostgres } from '@lic/support/testing/describe-postgres';
import { callOffBody, moveBody, ServerRequestHandler } from '@lic/vendor/internal';
import {
  administratorOf,
  HostingRequestHandler,
  MoveRequestHandler,
  Moves,
  serverKeyPair,
} from '@lic/vendor/internal/testing/vitest';
import { expect, it } from 'vitest';
import { servedOffice } from './testing/served-office.ts';

describePostgres('a move out of hosted seats in PostgreSQL', (cluster) => {
  it('is signed by one service or called off at another, never both', async () => {
    const hosting = { addresses: ['tls://127.0.0.1:7443'] };
    const serve = await servedOffice(await cluster().createDatabase(), { hosting, serverCounts: [1, 3] });
    const { activations: first } = await serve();
    const { activations: second } = await serve();
    const signing = new MoveRequestHandler(first, new ServerRequestHandler(first));
    const callingOff = new MoveRequestHandler(second, new ServerRequestHandler(second));
    const moves = new Moves(second.office);
    const secret = (await first.context.startup.secret()).hostingSecret(1);

    for (const [seed, order] of ['together', 'signFirst'].entries()) {
      const customer = `team-${seed}`;
      const sale = { customer, products: { compare: 5 }, for: '1y', hosted: true };
      const sold = await first.sales.sell(sale);
      const { key } = sold;
      const administrator = await administratorOf(sold);
      const server = await serverKeyPair(seed);
      const machine = { servers: ['tls://a.example.com:7411'], rank: 1, hostId: `host:m${'1'.repeat(16)}` };
      const bodyWith = (backupOf?: string) =>
        moveBody({ licSetup: 1, key, ...machine, run: 'r'.repeat(16), backupOf }, { server, administrator });
      await signing.move(await bodyWith());
      const [request] = await moves.list(customer);
      await moves.accept(customer, `${request?.reference}`, {});
      const { moveId, hosted } = await signing.move(await bodyWith());
      const { label = '' } = await first.sales.sale(customer);
      const pull = () =>
        new HostingRequestHandler(second.context).pull(
          { label, identity: `${hosted?.serverKey}`, closedFor: moveId },
          secret,
        );
      await pull();

      const callOff = await callOffBody({ key, atMs: first.office.store.runtime.now() }, administrator);
      const signature = signing.move(await bodyWith(moveId));
      if (order === 'signFirst') await signature;
      const [signed, calledOff] = await Promise.allSettled([signature, callingOff.callOff(callOff)]);
      const isSigned = signed.status === 'fulfilled';
      expect(isSigned ? calledOff : signed).toMatchObject({
        reason: { code: isSigned ? 'MOVE_SIGNED' : 'NEEDS_CLERK' },
      });
      expect((await pull()).move).toEqual(isSigned ? { id: moveId, isSigned } : undefined);
    }
  });
});

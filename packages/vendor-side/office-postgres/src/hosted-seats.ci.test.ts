import { silentLogger } from '@lic/interfaces';
import { describePostgres } from '@lic/support/testing/describe-postgres';
import {
  FigureWriter,
  HostedKeys,
  HostingRequestHandler,
  readSeatUse,
  requestOf,
} from '@lic/vendor/internal/testing/vitest';
import { expect, it } from 'vitest';
import { marksFolder } from './marks.ts';
import { servedOffice } from './testing/served-office.ts';

describePostgres('hosted seats in PostgreSQL', (cluster) => {
  it('are activated at one service and pulled from both, with one first start', async () => {
    const hosting = { addresses: ['tls://127.0.0.1:7443'] };
    const serve = await servedOffice(await cluster().createDatabase(), { hosting });
    const first = await serve();
    const second = await serve();
    const { sales, context } = first.activations;
    const { key } = await sales.sell({ customer: 'team', products: { compare: 5 }, for: '1y', hosted: true });
    const record = await new HostedKeys(context).activate(requestOf(key, 'pc'));

    const { label = '', servers } = await sales.sale('team');
    const secret = (await context.startup.secret()).hostingSecret(1);
    const body = { label, identity: `${servers[0]?.key}` };
    const answers = await Promise.all([
      new HostingRequestHandler(context).pull({ ...body, startId: 'a'.repeat(22) }, secret),
      new HostingRequestHandler(second.activations.context).pull({ ...body, startId: 'b'.repeat(22) }, secret),
    ]);
    for (const answer of answers) {
      expect(answer).toMatchObject({ accessIds: [record?.access?.id], hasEnded: false });
      expect(answer.license).toContain('compare');
    }
    expect(answers.filter(({ isFirstStart }) => isFirstStart)).toHaveLength(1);
  });

  it('keep the newest figures of several services, and leave no mark for them', async () => {
    const serve = await servedOffice(await cluster().createDatabase());
    const { store } = (await serve()).activations.office;
    const other = (await serve()).activations.office.store;
    const marks = await store.list(marksFolder);
    const label = 'a'.repeat(20);
    await Promise.all(
      [4, 3, 2, 1].map((inUse) => {
        const writer = new FigureWriter(inUse % 2 === 0 ? store : other, silentLogger);
        writer.offer(label, { atMs: inUse, features: [{ feature: 'compare', licensed: 5, inUse, days: [] }] });
        return writer.idle();
      }),
    );
    expect((await readSeatUse(other, label))?.features).toMatchObject([{ inUse: 4 }]);
    expect(await store.list(marksFolder)).toEqual(marks);
  });
});

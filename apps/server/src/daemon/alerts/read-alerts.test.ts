import { alertsSchema } from '@lic/common/src/config/alerts-config.ts';
import { expect, it } from 'vitest';
import * as z from 'zod';
import { readAlerts } from './read-alerts.ts';

const schema = alertsSchema(z.string());

it('passes on the threshold of a nearly full pool, which is 90% by default', async () => {
  expect(await readAlerts(schema.parse({}))).toMatchObject({ poolNearlyFullPercent: 90 });
  const changed = { poolNearlyFullPercent: 75, ignore: ['POOL_NEARLY_FULL'] };
  expect(await readAlerts(schema.parse(changed))).toMatchObject(changed);
});

it.each([0, 0.9, 100, '90%'])('refuses the threshold %j', (poolNearlyFullPercent) => {
  expect(schema.safeParse({ poolNearlyFullPercent }).error?.issues[0]?.path).toEqual(['poolNearlyFullPercent']);
});

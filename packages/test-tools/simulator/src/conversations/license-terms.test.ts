import { licenseSchema } from '@lic/core/internal';
import { expect, it } from 'vitest';
import * as z from 'zod';
import { nameServers } from '../cluster/cluster-license.ts';
import { licenseWithAllTerms, objectsIn } from './license-terms.ts';

const keysOf = ([path, object]: readonly [string, object]) => Object.keys(object).map((key) => `${path}.${key}`);

// So a new term gets into the vectors, and then fails in each client until that client knows it.
it('the license of the vectors has every term of the schema', async () => {
  const declared = objectsIn(z.toJSONSchema(licenseSchema, { io: 'input' }))
    .filter(([path]) => path.endsWith('.properties'))
    .flatMap(keysOf)
    .map((path) => path.replaceAll(/\.(properties|items)\b/g, ''));
  const used = objectsIn(JSON.parse(await licenseWithAllTerms(await nameServers(3)))).flatMap(keysOf);
  const onlyWithoutServers = ['license.hostId', 'license.features.days'];
  expect(new Set([...used, ...onlyWithoutServers])).toEqual(new Set(declared));
});

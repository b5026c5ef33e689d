// Damages each kind of input field by field, and searches the messages for the schema library's wording.
import { readdir, readFile, writeFile } from 'node:fs/promises';
import { gunzipSync, gzipSync } from 'node:zlib';
import { parseConfig } from '@lic/common/src/config/config-issues.ts';
import { configSchema } from '@lic/common/src/config/config-keys.ts';
import { parseYaml } from '@lic/common/src/files/parse-yaml.ts';
import { parseLicense } from '@lic/core';
import { inWords, licenseFeatureSchema, licenseSchema, statementSchema } from '@lic/core/internal';
import { parsePolicy } from '@lic/core/internal/policy-text';
import { errorMessage } from '@lic/interfaces';
import { readRequest } from '@lic/jobs/src/agent/requests.ts';
import { readSlurmConfig } from '@lic/jobs/src/slurm/slurm-config.ts';
import { decodeClientMessage } from '@lic/protocol';
import { adminRequestSchema, decodeAdminRequest } from '@lic/protocol/internal';
import { readBackup } from '@lic/server/src/backup/read-backup.ts';
import { checkFeatures } from '@lic/server/src/test-server/remote-control.ts';
import { termsDraft } from '@lic/setup/src/triad/terms-draft.ts';
import { generatedInput } from '@lic/testkit';
import { Office, type Order, parseRequest, type Revocation } from '@lic/vendor';
import fc from 'fast-check';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { damagedCopies, eachField } from '../testing/damaged-values.ts';
import { compare, InProcessTriad } from '../testing/in-process-triad.ts';
import { lic } from '../testing/lic.ts';

/** zod's messages, parts of regular expressions, crashes, and what `inWords` says if it has no words for a schema. */
const notWords =
  /Invalid (?:input|key|string|option|ISO|URL|discr|element|time)|Too (?:big|small)|Unrecognized key|must match|\/\^.*\$\/|expected (?:string|array|object|record|number|int|boolean)\b|[<>]=\d+ |Cannot read|is not a function|another form|expected a value|(?:expected|not) undefined/;

const wrong = [
  ...[undefined, null, true, -1, 1.5, 1e12, '', '03.11.2027', '2027-13-45', 'v 12', 'x'.repeat(300), [], {}],
  ...fc.sample(fc.jsonValue({ maxDepth: 1 }), generatedInput(process.env, 2)),
];

/** Gives `read` the JSON of each damaged sample. */
async function expectWords(samples: readonly unknown[], read: (text: string) => unknown): Promise<void> {
  const texts = new Set(samples.flatMap((one) => damagedCopies(one, wrong)).map((one) => JSON.stringify(one ?? null)));
  const messages: string[] = [];
  for (const text of texts) {
    try {
      await read(text);
    } catch (error) {
      messages.push(errorMessage(error));
    }
  }
  const lines = [...new Set(messages.flatMap((message) => message.split('\n')))];
  expect(lines.filter((line) => notWords.test(line)).slice(0, 10)).toEqual([]);
  expect(messages.length).toBeGreaterThan(texts.size / 2);
  expect(lines.join()).toContain('expected');
}

let triad: InProcessTriad;
const at = (...names: readonly string[]): string => triad.folder.at(...names);
const newOffice = (name: string) => Office.create(at(name), { vendor: 'acme' });
const hostId = 'host:m0123456789abcdef';
const order = { customer: 'example', hostId, products: { studio: 1 }, for: '1y' };

beforeAll(async () => {
  triad = await InProcessTriad.start([compare]);
});
afterAll(() => triad[Symbol.asyncDispose]());

describe('generated input is refused in words:', () => {
  it('a catalog', async () => {
    const office = await newOffice('catalogs');
    const example = parseYaml(await readFile(at('catalogs', 'catalog.yaml'), 'utf8'));
    const others = eachField(licenseFeatureSchema).map((one) => ({ products: { studio: { features: [one] } } }));
    await expectWords([example, { serverCounts: [1] }, ...others], async (text) => {
      await writeFile(at('catalogs', 'catalog.yaml'), text);
      await office.plan(order);
    });
  });

  it('a request', async () => {
    await triad.lic('request', '-o', at('request.json'));
    await expectWords([JSON.parse(await readFile(at('request.json'), 'utf8'))], (text) => parseRequest(text));
  });

  it('an order and a revocation', async () => {
    const office = await newOffice('orders');
    const plan = (text: string) => office.plan(JSON.parse(text) as Order);
    // The refusal of an unknown key lists all fields.
    const refusal = await plan('{"customer":"a","other":1}').then(() => '', errorMessage);
    const fields = /expected one of (.*)/.exec(refusal)?.[1]?.split(', ') ?? [];
    expect(fields).toEqual(expect.arrayContaining(['customer', 'note']));
    await expectWords([order, ...fields.map((field) => ({ [field]: '' }))], plan);
    await expectWords([{ customer: 'a', licenses: ['a'], serverKeys: ['a'], reason: 'a' }], (text) =>
      office.revoke(JSON.parse(text) as Revocation),
    );
  });

  it('a journal', async () => {
    const office = await newOffice('journals');
    await office.issue(order, { signer: await readFile(at('vendor', 'vendor.key'), 'utf8'), confirmed: true });
    const names = await readdir(at('journals'), { recursive: true });
    const path = at('journals', names.find((name) => name.endsWith('example.jsonl')) ?? '');
    const entries = (await readFile(path, 'utf8')).trim().split('\n');
    await expectWords(
      entries.map((line): unknown => JSON.parse(line)),
      async (text) => {
        await writeFile(path, text);
        await office.customer('example');
      },
    );
  });

  it('a statement', async () => {
    const office = await newOffice('statements');
    await triad.lic('statement', '--month', new Date().toISOString().slice(0, 7), '-o', at('statement.json'));
    const statement = JSON.parse(await readFile(at('statement.json'), 'utf8')) as object;
    // A message lists only the first problems, so the other fields must be valid.
    await expectWords(eachField(statementSchema()), (text) =>
      office.checkStatement(JSON.stringify({ ...statement, ...(JSON.parse(text) as object) })),
    );
  });

  it('a license, the terms of a triad, and the features of a test server', async () => {
    await expectWords(eachField(licenseSchema), parseLicense);
    await expectWords([{ servers: [{ rank: 1, name: 'a' }] }], (text) => termsDraft(text, 'terms.json'));
    await expectWords(eachField(licenseFeatureSchema), (text) => checkFeatures([JSON.parse(text)]));
  });

  it("a server's configuration", async () => {
    const schema = configSchema();
    await expectWords(eachField(schema), (text) => parseConfig(schema, text, 'config.yaml'));
  });

  it.each([
    ['a policy', 'policy', /```yaml\n(.*?)```/s],
    ['prices', 'usage', /^(prices:.*?)```/ms],
  ])('%s', async (_, name, block) => {
    const page = await readFile(new URL(`../../../../docs/run/seats/${name}.md`, import.meta.url), 'utf8');
    await expectWords([{ policy: 1, ...(parseYaml(block.exec(page)![1]!) as object) }], parsePolicy);
  });

  it("Slurm's file, and a job's request to the agent", async () => {
    const terms = { version: '1', releasedAt: '2026-01-01' };
    const acme = {
      servers: ['tls://a:1'],
      vendorKey: 'a',
      ca: 'a',
      tokenFile: 'a',
      licenses: { a: { feature: 'a', ...terms } },
    };
    await expectWords([{ directory: 'a', wait: '1s', interval: '1s', vendors: { acme } }], async (text) => {
      await writeFile(at('slurm.yaml'), text);
      await readSlurmConfig(at('slurm.yaml'));
    });
    await expectWords(
      [{ v: 1, t: 'checkout', features: ['a'], counts: [{ count: 1 }], waitMs: 1, ...terms }],
      readRequest,
    );
  });

  it('a backup', async () => {
    await triad.lic('backup', at('backup.gz'));
    const [head = '', chunk = '', ...rest] = gunzipSync(await readFile(at('backup.gz')))
      .toString()
      .split('\n');
    await expectWords([JSON.parse(head), JSON.parse(chunk)], async (text) => {
      const start = text.startsWith('{"ledger"') ? [head, text] : [text, chunk];
      await writeFile(at('damaged.gz'), gzipSync([...start, ...rest].join('\n')));
      await readBackup(at('damaged.gz'));
    });
  });

  it('the fields of each administrative verb', async () => {
    const requests = eachField(adminRequestSchema);
    await expectWords(requests, (text) => decodeClientMessage(`{"t":"admin","id":1,"request":${text}}`));
    await expectWords([{ name: 'a' }], (text) => decodeAdminRequest('adminAdd', text, 10_000));
    // A server names only the first problem, which is often a field that the sample lacks.
    await expectWords(requests, (text) => {
      const { error } = adminRequestSchema.safeParse(JSON.parse(text), inWords);
      if (error !== undefined) throw new Error(error.issues.map(({ message }) => message).join('\n'));
    });
  });
});

it.each([
  [['admin', 'add', 'Ann Lee'], 'letters'],
  [['transfer', 'x'.repeat(300)], 'characters'],
  [['admin', 'remove', ''], 'characters'],
])('a command says what a server expects of an option (%#)', async (args, words) => {
  const { stderr } = await triad.lic(...args);
  expect(stderr).toContain(words);
  expect(stderr).not.toMatch(notWords);
});

it('lic issue says what a version, a date and the name of a product look like', async () => {
  await newOffice('typed');
  const features = [{ name: 'compare', version: 'v12', supportedUntil: '03.11.2027' }];
  await writeFile(
    at('typed', 'catalog.yaml'),
    JSON.stringify({ vendor: 'acme', products: { studio: { features }, 'Studio Pro': {} } }),
  );
  const { stderr } = await lic(
    'issue',
    'example',
    '--office',
    at('typed'),
    '--trial',
    '30d',
    '--product',
    'studio=1',
    '--dry-run',
  );
  expect(stderr).toContain('features[0].version: expected 1 to 8 numbers between dots, for example "12.0", got "v12"');
  expect(stderr).toContain('features[0].supportedUntil: expected a date such as 2026-12-31, or an instant');
  expect(stderr).toContain('products["Studio Pro"]: expected as a name 1 to 64 letters, digits');
});
